/**
 * A registry that leases machine numbers to Snowflake generators, so that no two generators use the same number with
 * the same timestamp.
 *
 * A lease covers a range of *timestamps*, not a period of real time: "number 7, for IDs with the milliseconds 4,000 to
 * 5,000". The ranges of one number never overlap, and each is durable before it is returned. Uniqueness therefore
 * depends neither on the registry's clock nor on the holder's, which may stall, jump or reset after a crash. A
 * restarted generator gets its old number back if its clock is past its last range. Otherwise it gets a different
 * number, and learns where that range ended, so that its IDs keep increasing.
 * Twitter kept the numbers in ZooKeeper. Percolator's timestamp oracle reserves ranges in the same way (Peng and Dabek,
 * OSDI 2010, §2.3).
 */
import {
  ConfigError,
  checkOptions,
  defineModel,
  parseDuration,
  reject,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';
import { MACHINES } from './snowflake.ts';

export interface MachineLease {
  readonly machine: number;
  /**
   * The range of timestamps that IDs may use, in milliseconds since the epoch. `from` is inclusive and `until` is
   * exclusive.
   */
  readonly from: number;
  readonly until: number;
  /** The end of the holder's previous range, if that is later than `from`. A restarted holder must not start earlier. */
  readonly previousEnd?: number;
}

export interface LeaseRequest {
  readonly holder: string;
  /** The idempotency key: a retry with the same value gets the same range. */
  readonly request: number;
  /** The current timestamp on the holder's clock. */
  readonly now: number;
}

export interface MachineRegistryProtocol {
  /** Leases a machine number. Rejects with `no-number` or `disk-failed`. */
  lease(request: LeaseRequest): MachineLease;
}

export interface MachineRegistryState {
  /** For each machine number, its last holder and the end of its last range. */
  machines: Map<number, { readonly holder: string; readonly until: number }>;
  /** For each holder, its last lease. The request is 0 if the registry has restarted since. */
  given: Map<string, { readonly request: number; readonly lease: MachineLease }>;
  /** True after an fsync has failed. The registry then grants nothing until it restarts. */
  broken: boolean;
}

export interface MachineRegistryOptions {
  /**
   * The length of each leased range of timestamps.
   * @defaultValue `'1s'`
   */
  readonly term?: Duration;
  /**
   * The number of machine numbers available.
   * @defaultValue `1024`
   */
  readonly machines?: number;
}

const MACHINE_REGISTRY_OPTIONS: OptionFields<MachineRegistryOptions> = { term: true, machines: true };

const LOG = 'leases';
type RegistryContext = Context<MachineRegistryState>;
interface LeaseRecord {
  readonly machine: number;
  readonly holder: string;
  readonly until: number;
}

/**
 * Creates a registry that leases machine numbers to Snowflake ID generators.
 * @throws ConfigError if an option is invalid.
 */
export function machineRegistry(
  options: MachineRegistryOptions = {},
): Actor<MachineRegistryState, MachineRegistryProtocol> {
  checkOptions(options, MACHINE_REGISTRY_OPTIONS, 'machineRegistry');
  const term = Math.floor(parseDuration(options.term ?? '1s', 'machineRegistry.term') / 1_000);
  if (term < 1) throw new ConfigError('machineRegistry.term', options.term, 'a duration of at least 1ms');
  const { machines = MACHINES } = options;
  wholeNumber(machines, 'machineRegistry.machines', { max: MACHINES });
  return defineModel<MachineRegistryState, MachineRegistryProtocol>({
    role: 'registry',
    init: () => ({ machines: new Map(), given: new Map(), broken: false }),
    recover(disk, ctx) {
      const log = recoverLog<LeaseRecord>(LOG, disk, ctx);
      const machines = new Map(log.map(({ machine, holder, until }) => [machine, { holder, until }]));
      const given = new Map(
        log.map(({ machine, holder, until }) => [holder, { request: 0, lease: { machine, from: until, until } }]),
      );
      return { machines, given, broken: false };
    },
    flows: {
      *lease(request, ctx) {
        const lease = ctx.update((state) => grant(state, request, term, machines, ctx));
        yield* syncOrStop(ctx, (state) => void (state.broken = true));
        return lease;
      },
    },
    phase: ({ broken }) => (broken ? 'broken' : 'registry'),
  });
}

function grant(
  state: MachineRegistryState,
  { holder, request, now }: LeaseRequest,
  term: number,
  machines: number,
  ctx: RegistryContext,
): MachineLease {
  if (state.broken) throw reject('disk-failed');
  const given = state.given.get(holder);
  if (request !== 0 && given?.request === request) return { ...given.lease };
  const machine = numberFor(state, holder, now, machines);
  const from = state.machines.get(machine)?.until ?? 0;
  const previousEnd = given?.lease.until ?? 0;
  const until = Math.max(from, now, previousEnd) + term;
  const lease = previousEnd > from ? { machine, from, until, previousEnd } : { machine, from, until };
  ctx.disk.append(LOG, { machine, holder, until } satisfies LeaseRecord);
  state.machines.set(machine, { holder, until });
  state.given.set(holder, { request, lease });
  ctx.note(`leases number ${machine} to ${holder} for timestamps ${from} to ${until}`);
  return { ...lease };
}

/**
 * Picks a number whose ranges have all ended at `now`, so that the holder need not wait. It prefers the holder's own
 * number, then an unused one, then the least recently used.
 */
function numberFor({ machines }: MachineRegistryState, holder: string, now: number, most: number): number {
  let oldest: number | undefined;
  let least = Infinity;
  for (const [machine, last] of machines) {
    if (last.until > now) continue;
    if (last.holder === holder) return machine;
    if (last.until < least) [oldest, least] = [machine, last.until];
  }
  for (let machine = 0; machine < most; machine++) if (!machines.has(machine)) return machine;
  if (oldest === undefined) throw reject('no-number', `all ${most} numbers are in use`);
  return oldest;
}
