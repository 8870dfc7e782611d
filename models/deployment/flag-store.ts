/**
 * A feature flag store with scheduled changes. Servers poll it, so each keeps using the old value until its next poll.
 */
import { checkOptions, ConfigError, defineModel, oneOf, parseDuration } from '../../sim/internal.ts';
import type { Actor, Duration, OptionFields } from '../../sim/index.ts';

export interface FlagSwitch {
  /** The time of the change. */
  readonly at: Duration;
  /** The name of the flag. */
  readonly flag: string;
  /** The new value of the flag. */
  readonly isOn: boolean;
}

export interface FlagStoreOptions {
  /** The initial value of each flag, by name. */
  readonly flags: Readonly<Record<string, boolean>>;
  /**
   * The scheduled flag changes.
   * @defaultValue None.
   */
  readonly switches?: readonly FlagSwitch[];
}

const OPTIONS: OptionFields<FlagStoreOptions> = { flags: 'the initial flags, by name', switches: true };
const SWITCH: OptionFields<FlagSwitch> = {
  at: 'the time of the change',
  flag: 'a flag of the store',
  isOn: 'a boolean',
};

export interface FlagProtocol {
  /** Returns the current value of every flag. */
  flags(request: Record<never, never>): Readonly<Record<string, boolean>>;
}

/**
 * Creates a feature flag store that servers poll and that changes flags on a schedule.
 * @throws ConfigError if an option is invalid.
 */
export function flagStore(options: FlagStoreOptions): Actor<Record<never, never>, FlagProtocol> {
  checkOptions(options, OPTIONS, 'flagStore');
  const names = Object.keys(options.flags);
  for (const name of names) checkIsOn(options.flags[name], `flagStore.flags.${name}`);
  const switches = (options.switches ?? []).map((one, i) => {
    const where = `flagStore.switches[${i}]`;
    checkOptions(one, SWITCH, where);
    checkIsOn(one.isOn, `${where}.isOn`);
    return { ...one, flag: oneOf(one.flag, names, `${where}.flag`), at: parseDuration(one.at, `${where}.at`) };
  });
  // The latest change wins, regardless of its position in the list.
  switches.sort((a, b) => a.at - b.at);
  return defineModel<Record<never, never>, FlagProtocol>({
    role: 'flags',
    init: () => ({}),
    on: {
      flags(_state, _request, ctx) {
        const flags = { ...options.flags };
        for (const { at, flag, isOn } of switches) if (at <= ctx.clock.monotonic) flags[flag] = isOn;
        return flags;
      },
    },
  });
}

function checkIsOn(value: unknown, field: string): void {
  if (typeof value !== 'boolean') throw new ConfigError(field, value, 'true or false');
}
