/**
 * A lock service that grants leases: exclusive rights that expire.
 *
 * At most one lease is valid at a time, by the service's own clock. Every grant carries a fencing token that is larger
 * than all earlier ones and durable before it is returned. A lock service can guarantee no more than that. A holder
 * whose clock runs slow, or that pauses between checking its clock and writing, can write after its lease has passed to
 * another holder. Only the protected resource can stop it, by rejecting tokens below the highest it has seen (see
 * protected-resource.ts).
 *
 * Leases follow Gray and Cheriton, SOSP 1989. Fencing tokens are the sequencers of Burrows, "The Chubby lock service",
 * OSDI 2006, §2.4. A restarted service does not know which leases it granted, so it waits for one full term before
 * granting another. Simplifications: there is one lock and one service node. A replicated service keeps the same state
 * in a replicated log.
 */
import {
  checkOptions,
  defineModel,
  parsePeriod,
  reject,
  type Actor,
  type Context,
  type Duration,
  type OptionFields,
} from '../../sim/internal.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';

export interface LeaseServiceProtocol {
  /**
   * Requests the lease. If the current holder requests it again, it gets the remaining time with a new token. The
   * holder may have restarted or abandoned a request that is still in flight, and its old requests must not be mistaken
   * for new ones. Rejects with `held` or `recovering`.
   */
  acquire(request: { readonly holder: string }): LeaseGrant;
  /** Extends a lease by a full term. Rejects with `expired` if the lease has already ended. */
  renew(request: { readonly holder: string; readonly token: number }): LeaseGrant;
  release(request: { readonly holder: string; readonly token: number }): void;
}

export interface LeaseGrant {
  /** The fencing token, which is larger than that of every earlier grant. */
  readonly token: number;
  /** The remaining duration of the lease, in microseconds. */
  readonly term: number;
  /** The time at which the lease expires, if the service uses its wall clock. */
  readonly expiresAt?: number;
}

export interface LeaseServiceState {
  /** The current holder, or '' if there is none. */
  holder: string;
  /** The token of the current or most recent lease. */
  token: number;
  /** The time at which the lease expires, on the service's `clock`. */
  expiresAt: number;
  /** After a restart, the service grants nothing before this time on its monotonic clock. */
  closedUntil: number;
  /**
   * The latest grant returned since the service started, and when it expires or was released, on the monotonic clock.
   * The token is 0 if there is none.
   */
  latest: { holder: string; token: number; from: number; until: number };
  /** True after an fsync has failed. The service then grants nothing until it restarts. */
  broken: boolean;
}

export interface LeaseServiceOptions {
  /**
   * The duration of a lease.
   * @defaultValue `'1s'`
   */
  readonly term?: Duration;
  /**
   * The clock by which leases expire. With `wall`, as for a lock in Redis, a forward jump ends a lease while its
   * holder still trusts it, and each grant includes its absolute expiry time.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
}

const LEASE_SERVICE_OPTIONS: OptionFields<LeaseServiceOptions> = { term: true, clock: true };

const TOKENS = 'tokens';
const NOT_GRANTED: LeaseServiceState['latest'] = { holder: '', token: 0, from: 0, until: 0 };
type LeaseContext = Context<LeaseServiceState>;

const grantOf = ({ token, expiresAt }: LeaseServiceState, clock: ClockName, now: number): LeaseGrant => ({
  token,
  term: expiresAt - now,
  ...(clock === 'wall' && { expiresAt }),
});

/**
 * Creates a single-node lock service that grants leases, each with a fencing token.
 * @throws ConfigError if the term is 0.
 */
export function leaseService(options: LeaseServiceOptions = {}): Actor<LeaseServiceState, LeaseServiceProtocol> {
  checkOptions(options, LEASE_SERVICE_OPTIONS, 'leaseService');
  const term = parsePeriod(options.term ?? '1s', 'leaseService.term');
  const clock = clockOf(options, 'monotonic', 'leaseService');

  const mustHold = (state: LeaseServiceState, holder: string, token: number, ctx: LeaseContext): void => {
    if (state.holder !== holder || state.token !== token || ctx.clock[clock] >= state.expiresAt) {
      throw reject('expired', `${holder} does not hold lease ${token} any more`);
    }
  };
  const grant = (state: LeaseServiceState, holder: string, ctx: LeaseContext): LeaseGrant => {
    if (state.broken) throw reject('disk-failed');
    const now = ctx.clock[clock];
    if (ctx.clock.monotonic < state.closedUntil)
      throw reject('recovering', `${ctx.self.id} is waiting for leases from before its restart to expire`);
    const held = state.holder !== '' && now < state.expiresAt;
    if (held && state.holder !== holder) throw reject('held', `${state.holder} holds the lease`);
    ctx.disk.append(TOKENS, state.token + 1);
    state.token++;
    state.holder = holder;
    if (!held) state.expiresAt = now + term;
    ctx.note(`grants ${held ? 'the rest of its lease as' : 'lease'} ${state.token} to ${holder}`);
    return grantOf(state, clock, now);
  };

  return defineModel<LeaseServiceState, LeaseServiceProtocol>({
    role: 'lease-service',
    init: () => ({ holder: '', token: 0, expiresAt: 0, closedUntil: 0, latest: { ...NOT_GRANTED }, broken: false }),
    recover(disk, ctx) {
      const tokens = recoverLog<number>(TOKENS, disk, ctx);
      return {
        holder: '',
        token: Math.max(0, ...tokens),
        expiresAt: 0,
        closedUntil: ctx.clock.monotonic + term,
        latest: { ...NOT_GRANTED },
        broken: false,
      };
    },
    on: {
      renew(state, { holder, token }, ctx) {
        mustHold(state, holder, token, ctx);
        const now = ctx.clock[clock];
        state.expiresAt = now + term;
        state.latest.until = ctx.clock.monotonic + term;
        return grantOf(state, clock, now);
      },
      release(state, { holder, token }, ctx) {
        mustHold(state, holder, token, ctx);
        state.holder = '';
        state.latest.until = ctx.clock.monotonic;
      },
    },
    flows: {
      *acquire({ holder }, ctx) {
        const from = ctx.clock.monotonic;
        const granted = ctx.update((state) => grant(state, holder, ctx));
        yield* syncOrStop(ctx, (state) => void (state.broken = true));
        ctx.update((state) => {
          if (granted.token > state.latest.token)
            state.latest = { holder, token: granted.token, from, until: from + granted.term };
        });
        return granted;
      },
    },
  });
}
