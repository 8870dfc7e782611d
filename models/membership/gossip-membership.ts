/**
 * Gossip-based membership with heartbeats (van Renesse, Minsky and Hayden, "A gossip-style failure detection service",
 * 1998).
 *
 * Each round, every member increments its heartbeat counter and exchanges the highest counters it knows with one random
 * member, by push, pull or both. A counter reaches n members in O(log n) rounds even if single links fail, so a member
 * appears silent only if no path carries its heartbeat. When the failure detector suspects a member whose counter has
 * stopped, the observer accuses it. The accusation is gossiped with that counter value, and a higher value refutes it.
 *
 * A member is declared dead when `witnesses` members accuse it at the same time. With one witness, as in the paper,
 * each member decides alone: one that hears nothing (because of one-way links or a long pause) declares the whole group
 * dead and acts as if it were alone. With two, trouble at a single member cannot get others declared dead.
 *
 * Guarantees: no member is declared dead without that many accusers. Every member suspects a crashed peer once its
 * detector fires, however many messages are lost. A member that was declared dead returns with its next heartbeat.
 *
 * Counters are ordered by incarnation first. After a crash, a member counts from 0, finds its old counter in the gossip
 * and continues with a higher incarnation. Entries of dead members are kept, whereas the paper drops them after twice
 * the timeout. As in Cassandra, members occasionally gossip to a dead member, so that the two sides of a healed
 * partition find each other. With `facts`, members also gossip application state such as load and schema version
 * (gossip-facts.ts).
 */
import {
  byName,
  checkOptions,
  defineModel,
  parsePeriod,
  reject,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type OptionFields,
} from '../../sim/internal.ts';
import { checkDirection, type Direction } from './direction.ts';
import { suspects, type FailureDetector } from './failure-detector.ts';
import { checkFacts, adoptFacts, type FactKind } from './gossip-facts.ts';
import type { GossipEntry, GossipMember, GossipProtocol, GossipRef, GossipState } from './gossip-state.ts';

export interface GossipMembershipOptions<D> {
  /** All members of the group. */
  readonly nodes: readonly GossipRef[];
  /**
   * The failure detector, such as `fixedTimeout()` or `phiAccrual()`. It should tolerate silence for a few rounds
   * longer than gossip takes to spread.
   */
  readonly detector: FailureDetector<D>;
  /**
   * The duration of one round.
   * @defaultValue `'1s'`
   */
  readonly period?: Duration;
  /**
   * The direction of each exchange.
   * @defaultValue `'push-pull'`
   */
  readonly direction?: Direction;
  /**
   * The number of members that must suspect a member before it is declared dead, at least 1.
   * @defaultValue `2`
   */
  readonly witnesses?: number;
  /**
   * Whether members start their rounds at random offsets instead of simultaneously.
   * @defaultValue `true`
   */
  readonly stagger?: boolean;
  /**
   * The application state to gossip with heartbeats, by name, such as `{ load: 'own', schema: 'highest' }`.
   * @defaultValue None.
   */
  readonly facts?: Readonly<Record<string, FactKind>>;
}

const GOSSIP_MEMBERSHIP_OPTIONS: OptionFields<GossipMembershipOptions<never>> = {
  nodes: 'a list of nodes',
  detector: 'a detector, such as phiAccrual()',
  period: true,
  direction: true,
  witnesses: true,
  stagger: true,
  facts: true,
};

type GossipContext<D> = Context<GossipState<D>>;

/** A shared empty list, because most members have no accusers. */
const NOBODY: readonly string[] = Object.freeze([]);

/**
 * Creates a member of a group that detects failures by gossip about heartbeats. Its counters are `declared-dead` and
 * `accusations`.
 * @throws ConfigError if an option is invalid.
 */
export function gossipMembership<D>(options: GossipMembershipOptions<D>): Actor<GossipState<D>, GossipProtocol> {
  checkOptions(options, GOSSIP_MEMBERSHIP_OPTIONS, 'gossipMembership');
  const group = new Group(options);
  return defineModel<GossipState<D>, GossipProtocol>({
    role: 'member',
    init: (ctx) => group.boot(ctx),
    start(_state, ctx) {
      ctx.setTimer('round', group.stagger ? ctx.random.between(1, group.period) : group.period);
    },
    on: {
      gossip(state, { from, entries, answer }, ctx) {
        group.merge(state, entries, ctx);
        if (answer) group.tell(state, from, false, ctx);
      },
      say: (state, { name, value }) => group.say(state, name, value),
    },
    timers: {
      round(state, ctx) {
        ctx.setTimer('round', group.period);
        group.round(state, ctx);
      },
    },
  });
}

/** The behaviour of a member. It holds only configuration and no mutable state. */
class Group<D> {
  readonly period: number;
  readonly stagger: boolean;
  private readonly nodes: readonly GossipRef[];
  private readonly detector: FailureDetector<D>;
  private readonly direction: Direction;
  private readonly witnesses: number;
  private readonly facts: Readonly<Record<string, FactKind>> | undefined;

  constructor(options: GossipMembershipOptions<D>) {
    const { nodes, detector, direction = 'push-pull', witnesses = 2, stagger = true } = options;
    this.period = parsePeriod(options.period ?? '1s', 'gossipMembership.period');
    checkDirection(direction, 'gossipMembership.direction');
    wholeNumber(witnesses, 'gossipMembership.witnesses');
    this.nodes = nodes;
    this.detector = detector;
    this.direction = direction;
    this.witnesses = witnesses;
    this.stagger = stagger;
    if (options.facts !== undefined) checkFacts(options.facts);
    this.facts = options.facts;
  }

  boot(ctx: GossipContext<D>): GossipState<D> {
    const now = ctx.clock.monotonic;
    const members = new Map<string, GossipMember<D>>();
    for (const { id, index } of this.nodes)
      if (id !== ctx.self.id) members.set(id, this.member({ id, index, incarnation: 0, heartbeat: 0 }, now));
    const facts = this.facts === undefined ? {} : { facts: byName<number>() };
    return { round: 0, incarnation: 0, heartbeat: 0, members, revision: 0, ...facts };
  }

  /** Sets one of this member's facts. The others receive it with the next heartbeat. */
  say(state: GossipState<D>, name: string, value: number): Record<never, never> {
    if (this.facts === undefined || !Object.hasOwn(this.facts, name))
      throw reject('no-such-fact', `${name} is not among gossipMembership.facts`);
    state.facts = byName({ ...state.facts, [name]: value });
    return {};
  }

  round(state: GossipState<D>, ctx: GossipContext<D>): void {
    state.round++;
    state.heartbeat++;
    const now = ctx.clock.monotonic;
    const present: GossipRef[] = [];
    const dead: GossipRef[] = [];
    for (const member of state.members.values()) {
      if (!member.accusers.includes(ctx.self.id) && suspects(this.detector, member.watch, now)) {
        member.accusers.push(ctx.self.id);
        ctx.count('accusations');
        this.evaluate(state, member, ctx);
      }
      const { id, index } = member;
      (member.status === 'dead' ? dead : present).push({ id, index });
    }
    if (present.length > 0) this.exchange(state, ctx.random.pick(present), ctx);
    // Cassandra's probability: the fewer live members there are, the more often a dead one is contacted.
    if (dead.length > 0 && ctx.random.chance(dead.length / (present.length + dead.length)))
      this.exchange(state, ctx.random.pick(dead), ctx);
  }

  private exchange(state: GossipState<D>, to: GossipRef, ctx: GossipContext<D>): void {
    if (this.direction === 'pull') ctx.send(to, 'gossip', { from: ctx.self as GossipRef, entries: [], answer: true });
    else this.tell(state, to, this.direction === 'push-pull', ctx);
  }

  tell(state: GossipState<D>, to: GossipRef, answer: boolean, ctx: GossipContext<D>): void {
    const { incarnation, heartbeat, facts } = state;
    const entries: GossipEntry[] = [
      { id: ctx.self.id, index: ctx.self.index, incarnation, heartbeat, accusers: NOBODY, ...payload(facts) },
    ];
    for (const member of state.members.values()) {
      entries.push({
        id: member.id,
        index: member.index,
        incarnation: member.incarnation,
        heartbeat: member.heartbeat,
        accusers: member.accusers.length === 0 ? NOBODY : [...member.accusers],
        ...payload(member.facts),
      });
    }
    ctx.send(to, 'gossip', { from: ctx.self as GossipRef, entries, answer });
  }

  merge(state: GossipState<D>, entries: readonly GossipEntry[], ctx: GossipContext<D>): void {
    const now = ctx.clock.monotonic;
    for (const entry of entries) {
      const member = state.members.get(entry.id);
      if (entry.id === ctx.self.id) outlive(state, entry);
      else if (member === undefined) this.meet(state, entry, now);
      else if (isLater(entry, member)) {
        // Reset the detector for a restarted member, because its downtime says nothing about its heartbeat intervals.
        if (entry.incarnation > member.incarnation) member.watch = this.detector.watch(now);
        else this.detector.heard(member.watch, now);
        member.incarnation = entry.incarnation;
        member.heartbeat = entry.heartbeat;
        if (this.facts !== undefined) this.learn(state, member, entry);
        if (member.accusers.length > 0 || entry.accusers.length > 0) {
          member.accusers = [...entry.accusers];
          this.evaluate(state, member, ctx);
        }
      } else if (entry.accusers.length > 0 && !isLater(member, entry)) {
        const others = entry.accusers.filter((id) => !member.accusers.includes(id));
        member.accusers.push(...others);
        if (others.length > 0) this.evaluate(state, member, ctx);
      }
    }
  }

  private learn(state: GossipState<D>, member: GossipMember<D>, { facts }: GossipEntry): void {
    Object.assign(member, payload(facts));
    state.facts = adoptFacts(state.facts ?? {}, facts, this.facts ?? {});
  }

  private meet(state: GossipState<D>, entry: GossipEntry, now: number): void {
    state.members.set(entry.id, this.member(entry, now));
    state.revision++;
  }

  private member({ id, index, incarnation, heartbeat }: Omit<GossipEntry, 'accusers'>, now: number): GossipMember<D> {
    const watch = this.detector.watch(now);
    return { id, index, status: 'alive', incarnation, heartbeat, accusers: [], watch };
  }

  private evaluate(state: GossipState<D>, member: GossipMember<D>, ctx: GossipContext<D>): void {
    const count = member.accusers.length;
    const status = count === 0 ? 'alive' : count < this.witnesses ? 'suspect' : 'dead';
    // A higher heartbeat counts as a change even if the status stays the same.
    state.revision++;
    if (status === 'dead' && member.status !== 'dead') {
      ctx.count('declared-dead');
      ctx.note(`declares ${member.id} dead: suspected by ${member.accusers.join(' and ')}`);
    }
    member.status = status;
  }
}

/** Copies the facts, so that messages share no objects with node state. */
const payload = (facts: GossipEntry['facts']): Pick<GossipEntry, 'facts'> =>
  facts === undefined ? {} : { facts: byName({ ...facts }) };

const isLater = (a: Pick<GossipEntry, 'incarnation' | 'heartbeat'>, b: typeof a): boolean =>
  a.incarnation > b.incarnation || (a.incarnation === b.incarnation && a.heartbeat > b.heartbeat);

/**
 * An entry about this member that is newer than its own state comes from before a crash, so the member moves to a
 * higher incarnation.
 */
function outlive<D>(state: GossipState<D>, entry: GossipEntry): void {
  if (!isLater(entry, state)) return;
  state.incarnation = entry.incarnation + 1;
  state.heartbeat = 0;
  state.revision++;
}
