/** Check ids: the stable names by which repros, search files and expectations refer to checks, however their titles are worded. */
import { ConfigError } from '../../base/errors.ts';
import type { Check } from './check.ts';
import type { Verdict } from './verdict.ts';

/**
 * Gives a check a stable id. To reword a title without breaking stored repros, pass the old title as the id.
 * @example withId('no-double-charge', exactlyOnce({ name: 'each order is charged once', f: 'pay', effects }))
 */
export function withId(id: string, check: Check): Check {
  if (typeof id !== 'string' || id === '') throw new ConfigError('withId', id, 'a non-empty string');
  return { ...check, id };
}

type Named = Pick<Verdict, 'check' | 'id'>;

/** Returns the id of a verdict's check. The default id is the title. */
export const checkIdOf = ({ id, check }: Named): string => id ?? check;

/** Whether `name` is the id or the title of a verdict's check. */
export const isCheckNamed = (verdict: Named, name: string): boolean => verdict.id === name || verdict.check === name;
