/**
 * A worker that uses a protected resource while its own clock says that its lease is valid.
 *
 * It measures the lease from the moment it sent the request, so network delay errs on the safe side, and it stops
 * `margin` before the end. If clocks drift by at most ρ, the margin must be at least term · 2ρ/(1 + ρ), so that the
 * worker trusts its lease for at most term · (1 − ρ)/(1 + ρ). No margin protects against a pause between checking the
 * clock and writing.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  parseDuration,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import { sequentialLoop, type Pace } from '../base/sequential-loop.ts';
import { attempt } from '../base/attempt.ts';
import type { LeaseServiceProtocol } from './lease-service.ts';
import type { ProtectedResourceProtocol } from './protected-resource.ts';

export interface LeaseHolderState {
  /** The fencing token of the lease that the worker believes it holds, or 0 if it holds none. */
  token: number;
  /** The time until which the worker trusts its lease, on its `clock`. */
  validUntil: number;
  /** The number of changes that it has saved. */
  saved: number;
  /** The number of leases that it has been granted. */
  grants: number;
}

export interface LeaseHolderOptions {
  /** The lease service from which the worker acquires its leases. */
  readonly service: NodeRef<LeaseServiceProtocol>;
  /** The protected resource that the worker updates. */
  readonly resource: NodeRef<ProtectedResourceProtocol>;
  /**
   * The safety margin: the worker stops trusting its lease this long before it expires.
   * @defaultValue `0`
   */
  readonly margin?: Duration;
  /**
   * The clock by which the worker trusts its lease. With `wall`, a backward jump extends that trust. If the service
   * also uses `wall`, the worker relies on the absolute expiry time, so a constant clock skew does too.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
  /**
   * The maximum number of changes under one lease, after which the worker releases it.
   * @defaultValue No limit.
   */
  readonly changes?: number;
  /**
   * The time spent working on the document between load and save.
   * @defaultValue Exponential with a mean of 30 ms.
   */
  readonly work?: Distribution;
  /**
   * The pause before the worker requests the lease again.
   * @defaultValue Exponential with a mean of 100 ms.
   */
  readonly rest?: Distribution;
  /**
   * The timeout of each request.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The time, on the worker's own clock, after which it requests no more leases.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const LEASE_HOLDER_OPTIONS: OptionFields<LeaseHolderOptions> = {
  service: 'the node of a lease service',
  resource: 'the node of a resource',
  margin: true,
  clock: true,
  changes: true,
  work: true,
  rest: true,
  timeout: true,
  until: true,
};

interface Settings extends Pace {
  readonly service: NodeRef<LeaseServiceProtocol>;
  readonly resource: NodeRef<ProtectedResourceProtocol>;
  readonly margin: Micros;
  readonly clock: ClockName;
  readonly changes: number;
  readonly work: Sampler;
  readonly deadline: Micros;
}

type HolderContext = Context<LeaseHolderState>;

/**
 * Creates a worker that acquires a lease and updates a protected resource, sending its fencing token with each access.
 * It records each change as a `save` operation.
 * @throws ConfigError if an option is invalid.
 */
export function leaseHolder(options: LeaseHolderOptions): Actor<LeaseHolderState, Record<never, never>> {
  checkOptions(options, LEASE_HOLDER_OPTIONS, 'leaseHolder');
  const { changes = Infinity } = options;
  if (!(changes >= 1)) throw new ConfigError('leaseHolder.changes', changes, 'at least 1');
  const settings: Settings = {
    service: options.service,
    resource: options.resource,
    changes,
    margin: parseDuration(options.margin ?? 0, 'leaseHolder.margin'),
    clock: clockOf(options, 'monotonic', 'leaseHolder'),
    work: compile(options.work ?? exponential({ mean: ms(30) })),
    pause: compile(options.rest ?? exponential({ mean: ms(100) })),
    deadline: parseDuration(options.timeout ?? ms(200), 'leaseHolder.timeout'),
    until: options.until === undefined ? Infinity : parseDuration(options.until, 'leaseHolder.until'),
  };
  return defineModel<LeaseHolderState, Record<never, never>>({
    role: 'holder',
    vocabulary: { leading: ['holding'] },
    init: () => ({ token: 0, validUntil: 0, saved: 0, grants: 0 }),
    start: (_state, ctx) => ctx.spawn(sequentialLoop(settings, ctx, () => tenure(settings, ctx))),
    phase: ({ token }) => (token === 0 ? 'waiting' : 'holding'),
  });
}

/** Tries to acquire one lease and works under it. */
function* tenure(settings: Settings, ctx: HolderContext): Flow {
  const asked = ctx.clock[settings.clock];
  const grant = yield* attempt(
    ctx.call(settings.service, 'acquire', { holder: ctx.self.id }, { timeout: settings.deadline }),
  );
  if (grant === undefined) return;
  const { token, term } = grant;
  const expiresAt = (settings.clock === 'wall' ? grant.expiresAt : undefined) ?? asked + term;
  ctx.update((state) => {
    state.token = token;
    state.validUntil = expiresAt - settings.margin;
    state.grants++;
  });
  yield* useLease(token, settings, ctx);
  ctx.update((state) => {
    state.token = 0;
  });
}

const believes = (clock: ClockName, ctx: HolderContext): boolean => ctx.clock[clock] < ctx.state.validUntil;

/** Makes changes until the lease expires on the local clock, a change fails or the limit on changes is reached. */
function* useLease(token: number, settings: Settings, ctx: HolderContext): Flow {
  const { service, deadline, clock } = settings;
  for (let n = 0; n < settings.changes && believes(clock, ctx); n++) {
    // Accesses under one token are numbered. Each change takes two: a load and a save.
    if (!(yield* change(token, 2 * n + 1, settings, ctx))) return;
  }
  if (!believes(clock, ctx)) return;
  // If the release fails, the lease simply expires.
  yield* attempt(ctx.call(service, 'release', { holder: ctx.self.id, token }, { timeout: deadline }));
}

/**
 * Makes one change to the document, using the sequence numbers `seq` and `seq` + 1. Returns false if the lease is lost
 * or the outcome is unknown. A request that timed out may still arrive, so the worker continues only with a new token.
 */
function* change(
  token: number,
  seq: number,
  { resource, work, deadline, clock }: Settings,
  ctx: HolderContext,
): Flow<boolean> {
  const access = { holder: ctx.self.id, token, seq };
  const id = ctx.invoked({ f: 'save', key: resource.id, input: token });
  try {
    const { version } = yield* ctx.call(resource, 'load', access, { timeout: deadline });
    yield* ctx.sleep(work.sample(ctx.random));
    if (!believes(clock, ctx)) {
      ctx.completed(id, 'fail', 'lease-over');
      return false;
    }
    const saved = yield* ctx.call(resource, 'save', { ...access, seq: seq + 1, base: version }, { timeout: deadline });
    ctx.completed(id, 'ok', saved.version, resource);
    ctx.update((state) => state.saved++);
    return true;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    ctx.completed(id, error.definite ? 'fail' : 'info', error.code);
    return false;
  }
}
