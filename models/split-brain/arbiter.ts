/**
 * An external arbiter that decides which side of a network partition survives, like the lease in Akka's lease-majority
 * strategy, a quorum device or a witness.
 *
 * For each view, it allows one side to form the successor. It allows a second side only if the two share a member: the
 * first may have failed to install its view, and the shared member joins at most one. A side whose members have agreed
 * to another view must also request that view's succession. Each grant is durable before it is returned. An arbiter
 * that cannot read its grants after a restart rejects every request.
 *
 * By default, the first side to ask wins. With `decidesAfter`, it models a human operator, who picks the largest side
 * that has asked within that time.
 */
import { checkOptions, defineModel, parsePeriod, reject } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

export interface ArbiterProtocol {
  /** Requests permission to succeed a view. Rejects with `other-side`, `undecided` or `stopped`. */
  acquire(request: LeaseRequest): { readonly epoch: number };
}

/** A request by `side` to succeed the view with this `epoch`. */
export interface LeaseRequest {
  readonly epoch: number;
  readonly side: readonly string[];
}

export interface ArbiterOptions {
  /**
   * The time that a human operator takes to decide, measured from the first request. It must be above 0.
   * @defaultValue The first request wins immediately.
   */
  readonly decidesAfter?: Duration;
}

const OPTIONS: OptionFields<ArbiterOptions> = { decidesAfter: true };

export interface ArbiterState {
  /** The grants made so far, in order. */
  lets: { readonly epoch: number; readonly side: readonly string[] }[];
  /**
   * The sides that have asked the operator, with their first and latest request times. This is not durable, so a
   * restart resets the decision.
   */
  heard?: { readonly epoch: number; readonly side: readonly string[]; readonly since: Micros; last: Micros }[];
  /** True after a disk failure. The arbiter then grants nothing until it restarts. */
  stopped: boolean;
}

const FILE = 'lets';

/**
 * Creates an arbiter (witness) that prevents split brain by deciding which side of a partition survives.
 * @throws ConfigError if an option is invalid.
 */
export function splitArbiter(options: ArbiterOptions = {}): Actor<ArbiterState, ArbiterProtocol> {
  checkOptions(options, OPTIONS, 'splitArbiter');
  const { decidesAfter } = options;
  const wait = decidesAfter === undefined ? 0 : parsePeriod(decidesAfter, 'splitArbiter.decidesAfter');
  return defineModel<ArbiterState, ArbiterProtocol>({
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
  if (stopped) throw reject('stopped', `${ctx.self.id} cannot read its earlier grants`);
  const others = lets.filter((one) => one.epoch === epoch);
  if (others.some((one) => !one.side.some((name) => side.includes(name)))) {
    throw reject('other-side', `${ctx.self.id} has allowed another side to succeed view ${epoch}`);
  }
  if (wait > 0 && others.length === 0) ctx.update((state) => decide(state, { epoch, side }, wait, ctx));
  if (!others.some((one) => one.side.join() === side.join())) {
    ctx.disk.append(FILE, { epoch, side: [...side] });
    ctx.update((state) => void state.lets.push({ epoch, side: [...side] }));
  }
  yield* syncOrStop(ctx, (state) => (state.stopped = true));
  return { epoch };
}

/**
 * Rejects the request while the operator is undecided, or if a larger side has asked. A side that has not asked for
 * `wait` is presumed dead.
 */
function decide(state: ArbiterState, { epoch, side }: LeaseRequest, wait: Micros, ctx: Context<ArbiterState>): void {
  const now = ctx.clock.monotonic;
  const heard = (state.heard ??= []);
  const known = heard.find((one) => one.epoch === epoch && one.side.join() === side.join());
  if (known === undefined) heard.push({ epoch, side: [...side], since: now, last: now });
  else known.last = now;
  const sides = heard.filter((one) => one.epoch === epoch);
  if (now - Math.min(...sides.map(({ since }) => since)) < wait)
    throw reject('undecided', `an operator is still deciding on the partition of view ${epoch}`);
  const larger = sides.find((one) => now - one.last < wait && one.side.length > side.length);
  if (larger !== undefined)
    throw reject('other-side', `${larger.side.join(', ')} were chosen to succeed view ${epoch}`);
}
