/** The limits of a recording. They turn running out of memory into an error that names the fix. */
import { grouped } from '../../sim/base/text.ts';
import { ConfigError } from '../../sim/index.ts';

const MAX_SPANS = 2_000_000;

/** The length in characters of one span, row or other value. */
export const MAX_VALUE_LENGTH = 20_000_000;

/** @throws ConfigError if a recording has too many spans. */
export function checkSpanCount(count: number, name: string): void {
  if (count <= MAX_SPANS) return;
  throw new ConfigError(name, count, `at most ${grouped(MAX_SPANS)} spans in total. Export a shorter period`);
}
