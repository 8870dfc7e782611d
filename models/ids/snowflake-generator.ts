/**
 * A node that generates Snowflake IDs (snowflake.ts) from its wall clock.
 *
 * IDs are unique and increasing, regardless of clock jumps and crashes. If the clock moves backwards, the generator
 * waits or rejects the request, as Twitter's did. To survive a crash, it either reserves a range of timestamps on disk
 * before using them, or leases its machine number for a range of timestamps from a registry (machine-registry.ts).
 * After a restart it continues past that range: with a fixed number it waits for its clock, and with a leased one its
 * timestamps stay at the end of the range until the clock gets there. The `trust` mode does neither and relies on the
 * clock.
 *
 * A generator cannot verify that a fixed `machine` number is unique: if two generators share one, IDs repeat. Leasing
 * prevents this too. In return, a generator that has used up its range issues no IDs while the registry is down.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  reject,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';
import { succeeds } from '../base/attempt.ts';
import { STARTS_AT, type IdProtocol } from './id-protocol.ts';
import type { MachineLease, MachineRegistryProtocol } from './machine-registry.ts';
import {
  MACHINES,
  SEQUENCES,
  skipTo,
  snowflakeId,
  stepSnowflake,
  TWITTER_EPOCH,
  type SnowflakeClock,
} from './snowflake.ts';

export interface SnowflakeGeneratorOptions {
  /** A fixed machine number from 0 to 1023, or the registry from which to lease one. */
  readonly machine: number | { readonly registry: NodeRef<MachineRegistryProtocol> };
  /**
   * The behaviour when the clock moves backwards. `wait` waits up to `maxWait` for the clock to catch up, and `refuse`
   * rejects the request. `trust` uses the clock as it is and persists nothing, and requires a fixed machine number.
   * @defaultValue `'wait'`
   */
  readonly clockBack?: 'wait' | 'refuse' | 'trust';
  /**
   * The maximum time that a request waits for an ID before it is rejected, on the monotonic clock.
   * @defaultValue `'500ms'`
   */
  readonly maxWait?: Duration;
  /**
   * The length of each range of timestamps that the generator reserves on disk.
   * @defaultValue `'250ms'`
   */
  readonly reserve?: Duration;
  /**
   * The Unix time at the start of the run, in milliseconds.
   * @defaultValue 28 June 2022, 16:00 UTC.
   */
  readonly startsAt?: number;
  /**
   * The Unix time from which timestamps are counted, in milliseconds.
   * @defaultValue `TWITTER_EPOCH`
   */
  readonly epoch?: number;
}

const SNOWFLAKE_GENERATOR_OPTIONS: OptionFields<SnowflakeGeneratorOptions> = {
  machine: 'an integer, or { registry }',
  clockBack: true,
  maxWait: true,
  reserve: true,
  startsAt: true,
  epoch: true,
};

export interface SnowflakeState extends SnowflakeClock {
  /** The machine number, or −1 before one has been leased. */
  machine: number;
  /** The exclusive upper bound on timestamps. Infinity if the generator does not reserve ranges. */
  limit: number;
  /** The lowest timestamp to use, if a leased range from before a restart ends ahead of the clock. */
  floor?: number;
  /** True while a new range is being reserved or leased. */
  asking: boolean;
  /** The idempotency key of the pending lease request, or 0 if there is none. */
  request: number;
  /** True after an fsync has failed. The generator then issues nothing until it restarts. */
  broken: boolean;
}

interface Settings {
  readonly machine: number;
  readonly registry: NodeRef<MachineRegistryProtocol> | undefined;
  readonly clockBack: 'wait' | 'refuse' | 'trust';
  readonly waitAtMost: Micros;
  readonly reserveMs: number;
  readonly offsetMs: number;
}

const SPANS = 'spans';
const SPAN = 'span';
type GeneratorContext = Context<SnowflakeState>;

/**
 * Creates a Snowflake ID generator whose IDs stay unique across clock jumps and crashes. It rejects requests with
 * `clock-back`, `too-busy`, `no-lease` or `disk-failed`, all of which are definite failures.
 * @throws ConfigError if an option is invalid.
 */
export function snowflakeGenerator(options: SnowflakeGeneratorOptions): Actor<SnowflakeState, IdProtocol> {
  checkOptions(options, SNOWFLAKE_GENERATOR_OPTIONS, 'snowflakeGenerator');
  const settings = settingsOf(options);
  const fresh = (): SnowflakeState => ({
    last: 0,
    sequence: 0,
    machine: settings.machine,
    limit: settings.clockBack === 'trust' ? Infinity : 0,
    asking: false,
    request: 0,
    broken: false,
  });
  return defineModel<SnowflakeState, IdProtocol>({
    role: 'generator',
    init: fresh,
    recover(disk, ctx) {
      const state = fresh();
      const spans = recoverLog<number>(SPANS, disk, ctx);
      // Any timestamp in the last range may already have been used.
      if (spans.length > 0) skipTo(state, Math.max(...spans) - 1);
      return state;
    },
    flows: { generate: (_request, ctx) => generate(settings, ctx) },
    phase: ({ broken, machine }) => (broken ? 'broken' : machine < 0 ? 'without-number' : 'generator'),
  });
}

function settingsOf(options: SnowflakeGeneratorOptions): Settings {
  const { machine, clockBack = 'wait', startsAt = STARTS_AT, epoch = TWITTER_EPOCH } = options;
  const own = typeof machine === 'number' ? machine : -1;
  const known =
    typeof machine === 'number'
      ? Number.isInteger(machine) && machine >= 0 && machine < MACHINES
      : machine?.registry !== undefined;
  if (!known)
    throw new ConfigError(
      'snowflakeGenerator.machine',
      machine,
      `an integer from 0 to ${MACHINES - 1}, or { registry }`,
    );
  oneOf(clockBack, ['wait', 'refuse', 'trust'], 'snowflakeGenerator.clockBack');
  if (own < 0 && clockBack === 'trust')
    throw new ConfigError(
      'snowflakeGenerator.clockBack',
      clockBack,
      'wait or refuse, because the machine number is leased',
    );
  if (!(Number.isSafeInteger(startsAt - epoch) && startsAt >= epoch))
    throw new ConfigError(
      'snowflakeGenerator.startsAt',
      startsAt,
      `an integer number of milliseconds, no earlier than the epoch (${epoch})`,
    );
  const reserve = parseDuration(options.reserve ?? '250ms', 'snowflakeGenerator.reserve');
  if (reserve < ms(1)) throw new ConfigError('snowflakeGenerator.reserve', reserve, 'a duration of at least 1ms');
  return {
    machine: own,
    registry: typeof machine === 'number' ? undefined : machine.registry,
    clockBack,
    waitAtMost: parseDuration(options.maxWait ?? '500ms', 'snowflakeGenerator.maxWait'),
    reserveMs: Math.floor(reserve / 1_000),
    offsetMs: startsAt - epoch,
  };
}

const timestampOf = ({ offsetMs }: Settings, ctx: GeneratorContext): number =>
  offsetMs + Math.floor(ctx.clock.wall / 1_000);

function* generate(settings: Settings, ctx: GeneratorContext): Flow<string> {
  const deadline = ctx.clock.monotonic + settings.waitAtMost;
  for (;;) {
    const made = ctx.update((state) => attempt(state, settings, ctx));
    if (made !== SPAN && typeof made === 'string') return made;
    const left = deadline - ctx.clock.monotonic;
    if (made === SPAN) yield* obtainSpan(settings, left, ctx);
    else if (made.wait > left) throw reject(made.why, `${ctx.self.id} would have to wait for ${made.wait} µs`);
    else yield* ctx.sleep(made.wait);
  }
}

/** Returns an ID, or `span` if the reserved range is used up, or the time to wait before the next attempt. */
function attempt(
  state: SnowflakeState,
  settings: Settings,
  ctx: GeneratorContext,
): string | { readonly wait: Micros; readonly why: string } {
  if (state.broken) throw reject('disk-failed');
  if (state.floor === state.last && state.sequence === SEQUENCES - 1) state.floor++;
  const now = Math.max(timestampOf(settings, ctx), state.floor ?? 0);
  if (settings.clockBack === 'trust' && now < state.last) {
    state.last = now;
    state.sequence = -1;
  }
  if (now >= state.limit) return SPAN;
  const step = stepSnowflake(state, now);
  if (step === true) return snowflakeId({ timestamp: state.last, machine: state.machine, sequence: state.sequence });
  if (step === 'back' && settings.clockBack === 'refuse')
    throw reject('clock-back', `the clock of ${ctx.self.id} is ${state.last - now} ms behind`);
  const toNext = 1_000 - (ctx.clock.wall - Math.floor(ctx.clock.wall / 1_000) * 1_000);
  return step === 'full'
    ? { wait: toNext, why: 'too-busy' }
    : { wait: toNext + (state.last - now - 1) * 1_000, why: 'clock-back' };
}

/**
 * Obtains a new range of timestamps by reserving it on disk or leasing it. Concurrent requests wait for the same
 * result.
 */
function* obtainSpan(settings: Settings, left: Micros, ctx: GeneratorContext): Flow {
  if (left <= 0) throw reject('no-lease', `${ctx.self.id} has no reserved timestamps left`);
  if (ctx.state.asking) {
    // The caller's next attempt checks the state again.
    yield* succeeds(ctx.wait(SPAN, left));
    return;
  }
  ctx.update((state) => void (state.asking = true));
  try {
    yield* settings.registry === undefined ? reserve(settings, ctx) : lease(settings.registry, settings, left, ctx);
  } finally {
    ctx.update((state) => void (state.asking = false));
    ctx.signal(SPAN);
  }
}

function* reserve(settings: Settings, ctx: GeneratorContext): Flow {
  const limit = timestampOf(settings, ctx) + settings.reserveMs;
  ctx.disk.append(SPANS, limit);
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  ctx.update((state) => {
    state.limit = Math.max(state.limit, limit);
  });
}

function* lease(
  registry: NodeRef<MachineRegistryProtocol>,
  settings: Settings,
  left: Micros,
  ctx: GeneratorContext,
): Flow {
  const now = timestampOf(settings, ctx);
  const request = ctx.update((state) => (state.request ||= 1 + ctx.random.uint32()));
  let granted: MachineLease;
  try {
    granted = yield* ctx.call(
      registry,
      'lease',
      { holder: ctx.self.id, request, now },
      { timeout: Math.min(left, ms(100)) },
    );
  } catch (error) {
    if (error instanceof CallError) throw reject('no-lease', `${ctx.self.id} could not obtain a lease: ${error.code}`);
    throw error;
  }
  ctx.update((state) => {
    // Timestamps between two ranges belong to other holders. With a new number, IDs must also start after all IDs
    // issued with the old one.
    const continues = granted.machine === state.machine && granted.from === state.limit;
    if (!continues) skipTo(state, Math.max(state.last, granted.from - 1));
    // After a restart, the generator does not know how much of its previous range it has used.
    if (state.machine < 0 && granted.previousEnd !== undefined) state.floor = granted.previousEnd;
    state.machine = granted.machine;
    state.limit = granted.until;
    state.request = 0;
  });
}
