/** A server's local cache of feature flags, which is as stale as its last poll of the flag store. */
import { CallError, checkOptions, parseDuration, parsePeriod } from '../../sim/index.ts';
import type { Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { FlagProtocol } from './flag-store.ts';

export interface FlagOptions {
  /** The `flagStore` node to poll. */
  readonly from: NodeRef<FlagProtocol>;
  /**
   * The polling interval. Must be positive.
   * @defaultValue `'30s'`
   */
  readonly every?: Duration;
  /**
   * The maximum age of the cached flags, after which they all count as off.
   * @defaultValue Flags keep their last known value.
   */
  readonly trust?: Duration;
}

const OPTIONS: OptionFields<FlagOptions> = { from: 'a flag store', every: true, trust: true };

export interface HeardFlags {
  readonly on: readonly string[];
  readonly at: Micros;
}

type FlagContext = Context<{ flags?: HeardFlags }>;

export class FlagReader {
  private readonly from: NodeRef<FlagProtocol>;
  private readonly every: Micros;
  private readonly trust: Micros;

  /** @throws ConfigError if an option is invalid. `where` is the prefix of the field name. */
  constructor(options: FlagOptions, where: string) {
    checkOptions(options, OPTIONS, where);
    const { from, every = '30s', trust } = options;
    this.from = from;
    this.every = parsePeriod(every, `${where}.every`);
    this.trust = trust === undefined ? Infinity : parseDuration(trust, `${where}.trust`);
  }

  isOn(flag: string, { state, clock }: Pick<FlagContext, 'state' | 'clock'>): boolean {
    const { flags } = state;
    return flags !== undefined && clock.monotonic - flags.at <= this.trust && flags.on.includes(flag);
  }

  /** Polls the flag store indefinitely. */
  *follow(ctx: FlagContext): Flow {
    for (;;) {
      const at = ctx.clock.monotonic;
      try {
        const flags = yield* ctx.call(this.from, 'flags', {}, { timeout: this.every });
        const on = Object.keys(flags).filter((flag) => flags[flag]);
        const before = ctx.state.flags?.on ?? [];
        for (const [flag, isOn] of Object.entries(flags))
          if (isOn !== before.includes(flag)) ctx.note(`the flag ${flag} is ${isOn ? 'on' : 'off'}`);
        ctx.update((state) => void (state.flags = { on, at }));
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
      }
      yield* ctx.sleep(Math.max(1, at + this.every - ctx.clock.monotonic));
    }
  }
}
