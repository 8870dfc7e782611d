/** Upper limits of numeric options whose value decides how much is allocated or run before the first result. */
import { availableParallelism } from 'node:os';
import { ConfigError } from '../../sim/base/errors.ts';

const LIMITS: Readonly<Record<string, () => number>> = {
  // Each job is a thread with its own heap.
  jobs: () => Math.max(256, availableParallelism()),
  futures: () => 10_000,
  depth: () => 1_000_000,
};

/**
 * Checks a value against the option's limit, if it has one.
 * @throws ConfigError naming `field` if the value exceeds the limit.
 */
export function checkOptionLimit(option: string, value: unknown, field = `--${option}`): void {
  const limit = LIMITS[option]?.();
  if (limit !== undefined && typeof value === 'number' && value > limit)
    throw new ConfigError(field, value, `an integer of at most ${limit}`);
}
