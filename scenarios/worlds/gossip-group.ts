/**
 * Six members gossip their heartbeats. Variants differ in how many members must suspect a node before it is declared
 * dead.
 */
import {
  choice,
  crash,
  loss,
  ms,
  partitionOneWay,
  s,
  sometimes,
  span,
  swimInvariants,
  type AccuracyClaim,
  type AccuracyWatch,
  type Check,
  type Fault,
  type MemberOpinion,
  type Micros,
  type NodeView,
  type RunView,
  type SwimView,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  fixedTimeout,
  gossipMembership,
  phiAccrual,
  type Direction,
  type FailureDetector,
  type GossipProtocol,
  type GossipRef,
  type GossipState,
} from '../../models/index.ts';
import { healingNemesis } from './tolerated-faults.ts';
import { majorityAgrees } from './membership-agreement.ts';

/** The parameters shared by all variants. */
export const gossipGroupParams = {
  direction: choice<Direction>('push-pull', ['push', 'pull', 'push-pull'], 'direction of gossip in each round'),
  detector: choice<'timeout' | 'phi'>('timeout', ['timeout', 'phi'], 'failure detector: fixed timeout or phi accrual'),
  faultFor: span('4s', 'how long n1 receives no messages'),
};

export interface GossipGroup {
  readonly members: readonly GossipRef[];
}

export interface GossipGroupOptions {
  readonly world: WorldBuilder;
  readonly witnesses: number;
  readonly direction: Direction;
  readonly detector: 'timeout' | 'phi';
}

const SIZE = 6;
const PERIOD = ms(150);
/** The timeout is ten rounds. With 5 % message loss, gossip among six members needs three or four. */
const TIMEOUT = 10 * PERIOD;

/** Adds n1…n6. */
export function gossipGroup({ world, witnesses, direction, detector }: GossipGroupOptions): GossipGroup {
  const members = world.refs<GossipProtocol>('n', SIZE);
  const place = <D>(judging: FailureDetector<D>): void => {
    const actor = gossipMembership({ nodes: members, period: PERIOD, direction, witnesses, detector: judging });
    for (const member of members) world.node(member, { actor });
  };
  if (detector === 'timeout') place(fixedTimeout({ timeout: TIMEOUT }));
  else place(phiAccrual({ threshold: 10, window: 100, firstGap: PERIOD, acceptablePause: TIMEOUT / 2 }));
  return { members };
}

/** Blocks all messages to n1 but not from it, drops 5 % of all messages, and crashes n4. */
export function gossipGroupFaults({ members: [n1, , , n4] }: GossipGroup, faultFor: Micros): Fault[] {
  if (n1 === undefined || n4 === undefined) return [];
  return [
    partitionOneWay({ from: '*', to: [n1], at: s(2), for: faultFor }),
    loss({ from: '*', to: '*', at: s(2), for: faultFor, probability: 0.05 }),
    crash({ node: n4, at: s(6.5), for: s(3) }),
  ];
}

type State = GossipState<unknown>;

/** An upper bound on the heartbeat count within one incarnation. */
const BEATS = 1e9;

/**
 * Yields a member's opinions of the others. The heartbeat count serves as SWIM's incarnation number: only its owner
 * increases it, and the higher value wins.
 */
function* opinions(members: State['members']): Generator<[string, MemberOpinion]> {
  for (const [id, { status, incarnation, heartbeat }] of members)
    yield [id, { status, incarnation: incarnation * BEATS + heartbeat }];
}

const viewOf = ({ round, incarnation, heartbeat, members, revision }: State): SwimView => ({
  incarnation: incarnation * BEATS + heartbeat,
  period: round,
  // Every round also counts as a revision, because it changes the member's own heartbeat.
  revision: revision * BEATS + heartbeat,
  members: opinions(members),
});

export function gossipGroupChecks({ members }: GossipGroup): readonly Check[] {
  const roles = ['member'];
  return [
    ...swimInvariants<State>({
      view: viewOf,
      // The detector needs ten periods, and ten more each time that gossip brings a higher final heartbeat.
      noticedWithin: { periods: 40 },
      accuracy: missedByTwo(s(4)),
      roles,
    }),
    majorityAgrees<State>(members, (state, id) => state.members.get(id)?.status === 'alive'),
    sometimes(
      'a member is suspected',
      (view) => members.some((member) => [...(view.state<State>(member)?.members.values() ?? [])].some(isMissed)),
      { roles },
    ),
  ];
}

const isMissed = ({ status }: { readonly status: string }): boolean => status !== 'alive';

/**
 * Claims that, under any faults, a node is declared dead only if the failure detectors of two other members have
 * recently suspected it.
 */
const missedByTwo = (recentWindow: Micros): AccuracyClaim => ({
  name: 'no live node is declared dead on the evidence of one member',
  promise: 'a single faulty member that suspects the others cannot get any of them declared dead',
  begin: (view) => new Misses(view, recentWindow),
});

/** Tracks which members have suspected which, and when they last did. */
class Misses implements AccuracyWatch {
  private readonly view: RunView;
  private readonly recentWindow: Micros;
  /** The time of the last suspicion, by suspect and then by accuser. */
  private readonly missed = new Map<string, Map<string, Micros>>();

  constructor(view: RunView, recentWindow: Micros) {
    this.view = view;
    this.recentWindow = recentWindow;
  }

  handled({ id, status, state }: NodeView): void {
    if (status !== 'up') return;
    for (const member of (state as State).members.values()) {
      if (!member.accusers.includes(id)) continue;
      const misses = this.missed.get(member.id) ?? new Map<string, Micros>();
      this.missed.set(member.id, misses.set(id, this.view.now));
    }
  }

  mistake(_observer: string, member: string): string | undefined {
    const since = this.view.now - this.recentWindow;
    // A paused member still holds its suspicion.
    const isStill = (id: string): boolean | undefined =>
      this.view.state<State>(id)?.members.get(member)?.accusers.includes(id);
    const missing = [...(this.missed.get(member) ?? [])].flatMap(([id, at]) =>
      at >= since || isStill(id) ? [id] : [],
    );
    if (missing.length >= 2) return undefined;
    return `it is up, and ${missing.length === 0 ? 'no member has suspected it' : `only ${missing.join()} suspects it`}`;
  }
}

export const gossipGroupNemesis = healingNemesis({ quietAfter: s(5), maxDuration: s(4) });
