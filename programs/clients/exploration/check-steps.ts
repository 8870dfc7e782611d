/** Validates the steps of a sequence that a user may have edited. */
import { isRecord } from '../../../sim/base/objects.ts';
import { ConfigError } from '../../../sim/index.ts';
import type { HttpStep } from '../sessions/options.ts';
import { checkSteps } from '../sessions/settings.ts';
import { placeholdersIn } from '../sessions/template.ts';

/**
 * A placeholder that a step of the sequence captures must be captured before its use. Any other may be one of the
 * load's own, so only a run can show that it has no value.
 * @throws ConfigError if a step is invalid.
 */
export function checkSequenceSteps(steps: unknown, where: string): Record<string, unknown>[] {
  if (!Array.isArray(steps) || !steps.every((step) => isRecord(step) && !('mail' in step)))
    throw new ConfigError(where, steps, 'a list of requests, such as [{ request: GET /items }]');
  const given = steps as Record<string, unknown>[];
  const captured = given.flatMap(({ capture }) => (isRecord(capture) ? Object.keys(capture) : []));
  const others = placeholdersIn(given).filter((name) => !captured.includes(name));
  checkSteps(given as unknown as HttpStep[], where, new Set(others));
  return given;
}
