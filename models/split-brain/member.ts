/**
 * A member of a group that replicates sets and handles network partitions with a split brain resolver.
 *
 * Every member sends heartbeats to all others, and considers a silent member unreachable. The members of the view that
 * can all reach each other form a *side*. When a side is smaller than the view and has been stable for `stableAfter`,
 * the resolver decides whether it continues as a new view or leaves. A member that learns of a view that excludes it
 * rejoins as a new member.
 *
 * A write is acknowledged once every member of the view has stored it durably in that view, so an undecided side
 * acknowledges nothing. With a safe strategy (`resolver.ts`), at most one side acknowledges writes, regardless of
 * clocks and message delays. With `auto-down`, both do, and one of them yields when the partition heals.
 * Simplifications: elements are only added, and views are small enough to be sent whole.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineModel,
  reject,
  type Actor,
  type Flow,
  byName,
} from '../../sim/internal.ts';
import type { Command, ReadReply, UpdateReply } from '../replication/command.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { addElement, cutDamagedTail, readMember, synced, writeMeta, written } from './member-disk.ts';
import {
  MEMBER_OPTIONS,
  memberSettings,
  nodeNamed,
  type MemberOptions,
  type MemberSettings,
} from './member-settings.ts';
import {
  promised,
  type Beat,
  type Copy,
  type Heard,
  type Installation,
  type MemberContext,
  type MemberProtocol,
  type MemberState,
  type View,
} from './member-state.ts';
import { attemptsOf, heardNow, survivesAll, mutuallyReachable, splitsOf } from './sides.ts';
import { agree, changeView, install } from './view-change.ts';

/**
 * Creates a cluster member that replicates sets and uses a split brain resolver to decide whether its side of a
 * partition survives.
 * @throws ConfigError if an option is invalid.
 */
export function clusterMember(options: MemberOptions): Actor<MemberState, MemberProtocol> {
  checkOptions(options, MEMBER_OPTIONS, 'clusterMember');
  const settings = memberSettings(options);
  return defineModel<MemberState, MemberProtocol>({
    role: 'member',
    vocabulary: { changing: ['joining'] },
    init: () => {
      const members = settings.nodes.map(({ id }) => id);
      return { ...emptyState(), role: 'member', view: { epoch: 1, members }, side: members };
    },
    recover: (disk, ctx) => {
      const found = readMember(disk);
      if (found === undefined) return emptyState();
      return { ...emptyState(), ...found, role: 'member', side: found.view.members, sideSince: ctx.clock.monotonic };
    },
    start(state, ctx) {
      cutDamagedTail(ctx);
      if (state.serial === 0 && state.role === 'member') {
        unlessDiskFull(() => writeMeta(state, state, ctx));
        ctx.spawn(synced(ctx));
      }
      ctx.setTimer('beat', settings.heartbeat);
    },
    timers: { beat: (state, ctx) => tick(state, settings, ctx) },
    on: {
      beat: (state, beat, ctx) => receive(state, beat, settings, ctx),
      read: (state, { key }, ctx): ReadReply => {
        mustBeIn(state, state.view.epoch, ctx);
        return { value: Object.keys(state.sets[key] ?? {}) };
      },
    },
    flows: {
      update: (command, ctx) => update(command, settings, ctx),
      copy: keep,
      propose: (proposal, ctx) => agree(proposal, settings, ctx),
      install,
      current: tell,
    },
    phase: ({ role }) => role,
  });
}

const emptyState = (): MemberState => ({
  role: 'joining',
  view: { epoch: 0, members: [] },
  attempts: [],
  sets: byName(),
  touchedAt: byName(),
  peers: byName(),
  side: [],
  sideSince: 0,
  waitsSince: null,
  changing: false,
  serial: 0,
  firstCopy: 0,
});

function tick(state: MemberState, settings: MemberSettings, ctx: MemberContext): void {
  ctx.setTimer('beat', settings.heartbeat);
  if (state.role === 'stopped') return;
  const now = ctx.clock.monotonic;
  const hears = heardNow(state, ctx.self.id, now, settings);
  for (const node of settings.nodes) {
    if (node.id !== ctx.self.id) {
      ctx.send(node, 'beat', {
        from: ctx.self.id,
        role: state.role,
        view: copyOf(state.view),
        attempts: copyOf(state.attempts) as readonly View[],
        hears: [...hears],
      });
    }
  }
  if (state.role !== 'joining') decide(state, hears, settings, ctx);
}

function receive(state: MemberState, beat: Beat, settings: MemberSettings, ctx: MemberContext): void {
  const { from, role, view, attempts, hears } = beat;
  const now = ctx.clock.monotonic;
  const last = state.peers[from];
  const since = last === undefined ? 0 : now - last.at > settings.timeout ? now : last.since;
  const payload = { view: copyOf(view), attempts: copyOf(attempts) as readonly View[], hears: [...hears] };
  state.peers[from] = { at: now, since, role, ...payload };
  if (state.role === 'stopped' || state.role === 'joining' || role !== 'member') return;
  if (view.members.includes(ctx.self.id)) {
    // This member agreed to that view but missed its installation.
    if (view.epoch > state.view.epoch && view.epoch === promised(state)) ctx.spawn(catchUp(view, from, settings, ctx));
  } else if (outranks(view, state.view)) {
    ctx.note(`is not in view ${view.epoch}: joins again`);
    state.role = 'joining';
  }
}

function* catchUp({ epoch }: View, from: string, settings: MemberSettings, ctx: MemberContext): Flow {
  try {
    const asked = ctx.call(nodeNamed(settings, from), 'current', { epoch }, { timeout: settings.attempt });
    yield* install(yield* asked, ctx);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
}

/**
 * Returns whether `a` wins over a conflicting view `b`: by higher epoch, then larger size, then lower name of the first
 * member.
 */
function outranks(a: View, b: View): boolean {
  if (a.epoch !== b.epoch) return a.epoch > b.epoch;
  if (a.members.length !== b.members.length) return a.members.length > b.members.length;
  return (a.members[0] ?? '') < (b.members[0] ?? '');
}

/** Updates this member's side, and starts a view change if one is needed and this member is the side's oldest. */
function decide(state: MemberState, hears: readonly string[], settings: MemberSettings, ctx: MemberContext): void {
  const { view, peers } = state;
  const now = ctx.clock.monotonic;
  const self = ctx.self.id;
  const inView = view.members.filter((name) => name === self || (hears.includes(name) && isInView(peers[name], view)));
  const joiners = hears.filter((name) => name !== self && peers[name]?.role === 'joining');
  const hearsOf = (name: string): readonly string[] => (name === self ? hears : (peers[name]?.hears ?? []));
  const side = mutuallyReachable([...inView, ...joiners], hearsOf);
  if (side.join() !== state.side.join()) {
    state.side = side;
    state.sideSince = now;
  }
  const kept = inView.filter((name) => side.includes(name));
  const joining = joiners.filter((name) => side.includes(name));
  const attempts = attemptsOf(kept, state, self);
  const waits = attempts.length > 0;
  state.waitsSince = waits ? (state.waitsSince ?? now) : null;
  if (now - state.sideSince < settings.stableAfter) return;
  const isWhole = kept.length === view.members.length;
  const splits = splitsOf(view, kept, attempts, [...kept, ...joining]);
  const continues = kept.includes(self) && survivesAll(splits, settings.resolver);
  state.role = continues ? 'member' : 'left';
  const isStuck = state.waitsSince !== null && now - state.waitsSince > settings.timeout;
  if (!continues || kept[0] !== self || state.changing || (isWhole && joining.length === 0 && !isStuck)) return;
  state.changing = true;
  ctx.spawn(changeView(kept, joining, settings, ctx));
}

/** Returns whether the peer reports being in the same view as this member. */
const isInView = (peer: Heard | undefined, { epoch }: View): boolean =>
  peer !== undefined && (peer.role === 'member' || peer.role === 'left') && peer.view.epoch === epoch;

function mustBeIn(state: MemberState, epoch: number, ctx: MemberContext): void {
  const { role, view, attempts } = state;
  if (role === 'stopped') throw reject('stopped', `${ctx.self.id} has to be restarted`);
  if (role === 'member' && view.epoch === epoch && attempts.length === 0) return;
  throw reject('other-view', `${ctx.self.id} is ${role} of view ${view.epoch}, agreed to ${promised(state)}`);
}

/** Adds a client's element, and acknowledges it once every member of the view has stored it. */
function* update(command: Command, settings: MemberSettings, ctx: MemberContext): Flow<UpdateReply> {
  if (command.f !== 'add') throw reject('not-supported', `a member supports only add, not ${command.f}`);
  const { key } = command;
  const value = String(command.value);
  const { epoch, members } = ctx.state.view;
  written(ctx, (state) => {
    mustBeIn(state, epoch, ctx);
    addElement(state, key, value, ctx);
  });
  const others = members.filter((name) => name !== ctx.self.id);
  try {
    yield* ctx.all<unknown>([
      synced(ctx),
      ...others.map((name) =>
        ctx.call(nodeNamed(settings, name), 'copy', { epoch, key, value }, { timeout: settings.attempt }),
      ),
    ]);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    // The outcome is indefinite: some members have the element, and the next view change may spread it to all.
    throw reject('not-everywhere', `not every member of view ${epoch} has it: ${error.message}`, undefined, false);
  }
  return { applied: true };
}

function* keep({ epoch, key, value }: Copy, ctx: MemberContext): Flow<{ readonly epoch: number }> {
  written(ctx, (state) => {
    mustBeIn(state, epoch, ctx);
    addElement(state, key, value, ctx);
  });
  yield* synced(ctx);
  return { epoch };
}

function* tell({ epoch }: { readonly epoch: number }, ctx: MemberContext): Flow<Installation> {
  mustBeIn(ctx.state, epoch, ctx);
  yield* synced(ctx);
  const { view, sets, touchedAt } = ctx.state;
  return copyOf({ view, sets, touchedAt }) as Installation;
}
