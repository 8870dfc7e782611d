/** A node that generates UUIDs (uuid.ts). It needs no disk, machine number or coordination. */
import {
  ConfigError,
  checkOptions,
  defineModel,
  wholeNumber,
  type Actor,
  type OptionFields,
} from '../../sim/internal.ts';
import { STARTS_AT, type IdProtocol } from './id-protocol.ts';
import { uuidV4, uuidV7, type UuidV7State } from './uuid.ts';

export interface UuidGeneratorOptions {
  /**
   * The UUID version: 4 is random and 7 is ordered by time.
   * @defaultValue `7`
   */
  readonly version?: 4 | 7;
  /**
   * The Unix time at the start of the run, in milliseconds.
   * @defaultValue 28 June 2022, 16:00 UTC.
   */
  readonly startsAt?: number;
}

const UUID_GENERATOR_OPTIONS: OptionFields<UuidGeneratorOptions> = { version: true, startsAt: true };

/**
 * Creates a generator of version 4 or version 7 UUIDs.
 * @throws ConfigError if an option is invalid.
 */
export function uuidGenerator(options: UuidGeneratorOptions = {}): Actor<UuidV7State, IdProtocol> {
  checkOptions(options, UUID_GENERATOR_OPTIONS, 'uuidGenerator');
  const { version = 7, startsAt = STARTS_AT } = options;
  if (version !== 4 && version !== 7) throw new ConfigError('uuidGenerator.version', version, '4 or 7');
  wholeNumber(startsAt, 'uuidGenerator.startsAt', { min: 0, max: Number.MAX_SAFE_INTEGER });
  return defineModel<UuidV7State, IdProtocol>({
    role: 'generator',
    init: () => ({ timestamp: -1, counter: 0 }),
    on: {
      generate(state, _request, ctx) {
        if (version === 4) return uuidV4(ctx.random);
        return uuidV7(state, Math.max(0, startsAt + Math.floor(ctx.clock.wall / 1_000)), ctx.random);
      },
    },
  });
}
