/**
 * A third place that decides which side of a split goes on: the lease of Akka's lease-majority, a quorum device, a witness.
 *
 * For each view it lets one side succeed it, and another only if the two have a member in common (the first may have failed to make its
 * view; the common member joins one of them at most). Who takes along members that have agreed to another view asks for that view's
 * side too. What it has let is durable before it is told. A restarted one that cannot read what it has let says no to everything.
 *
 * It lets whoever asks first, or a person decides: so long after the first side has asked, for the largest of those that have.
 */
import { checkOptions, defineActor, parsePeriod, reject } from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

export interface ArbiterProtocol {
  /** Refused with `other-side`, `stopped`. */
  acquire(request: LeaseRequest): { readonly epoch: number };
}

/** `side` wants to succeed the view of `epoch`. */
export interface LeaseRequest {
  readonly epoch: number;
  readonly side: readonly string[];
}

export interface ArbiterOptions {
  /** How long a person takes to decide, above 0. Default: nobody is asked. */
  readonly decidesAfter?: Duration;
}

const OPTIONS: OptionFields<ArbiterOptions> = { decidesAfter: true };

export interface ArbiterState {
  /** What it has let, in order. */
  lets: { readonly epoch: number; readonly side: readonly string[] }[];
  /** Sides that a person has heard of, since when, and when last; not on disk, so that a new one begins anew. */
  heard?: { readonly epoch: number; readonly side: readonly string[]; readonly since: Micros; last: Micros }[];
  /** Its disk has failed: it lets nobody until it is restarted. */
  stopped: boolean;
}

const FILE = 'lets';

/** The actor. Throws ConfigError. */
export function splitArbiter(options: ArbiterOptions = {}): Actor<ArbiterState, ArbiterProtocol> {
  checkOptions(options, OPTIONS, 'splitArbiter');
  const { decidesAfter } = options;
  const wait = decidesAfter === undefined ? 0 : parsePeriod(decidesAfter, 'splitArbiter.decidesAfter');
  return defineActor<ArbiterState, ArbiterProtocol>({
    role: 'arbiter',
    init: () => ({ lets: [], stopped: false }),
    recover: (disk) => ({ lets: disk.log<ArbiterState['lets'][number]>(FILE), stopped: disk.damage().length > 0 }),
    flows: { acquire: (asked, ctx) => acquire(asked, wait, ctx) },
    phase: ({ stopped }) => (stopped ? 'stopped' : 'arbiter'),
  });
}

function* acquire(
  { epoch, side }: LeaseRequest,
  wait: Micros,
  ctx: Context<ArbiterState>,
): Flow<{ readonly epoch: number }> {
  const { lets, stopped } = ctx.state;
  if (stopped) throw reject('stopped', `${ctx.self.id} cannot read what it has let`);
  const others = lets.filter((one) => one.epoch === epoch);
  if (others.some((one) => !one.side.some((name) => side.includes(name)))) {
    throw reject('other-side', `${ctx.self.id} has let another side succeed view ${epoch}`);
  }
  if (wait > 0 && others.length === 0) ctx.update((state) => decide(state, { epoch, side }, wait, ctx));
  if (!others.some((one) => one.side.join() === side.join())) {
    ctx.disk.append(FILE, { epoch, side: [...side] });
    ctx.update((state) => void state.lets.push({ epoch, side: [...side] }));
  }
  yield* syncOrStop(ctx, (state) => (state.stopped = true));
  return { epoch };
}

/** Refuses while the person has not decided, or has for another side. A side that has not asked for so long is taken for dead. */
function decide(state: ArbiterState, { epoch, side }: LeaseRequest, wait: Micros, ctx: Context<ArbiterState>): void {
  const now = ctx.clock.monotonic;
  const heard = (state.heard ??= []);
  const known = heard.find((one) => one.epoch === epoch && one.side.join() === side.join());
  if (known === undefined) heard.push({ epoch, side: [...side], since: now, last: now });
  else known.last = now;
  const sides = heard.filter((one) => one.epoch === epoch);
  if (now - Math.min(...sides.map(({ since }) => since)) < wait)
    throw reject('undecided', `somebody looks at the split of view ${epoch}`);
  const larger = sides.find((one) => now - one.last < wait && one.side.length > side.length);
  if (larger !== undefined) throw reject('other-side', `${larger.side.join(', ')} are to succeed view ${epoch}`);
}
