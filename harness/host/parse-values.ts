/** Parsers for argument values that several commands share. Each throws ConfigError for an invalid value. */
import { ConfigError, parseDuration, type TraceOptions } from '../../sim/index.ts';
import { FULL_BUDGET } from '../../sim/search/trials/shrink-budget.ts';

/** Returns the given seed, or a random one. */
export function seedFrom(given: string | undefined, option = '--seed'): string {
  if (given === '') throw new ConfigError(option, given, 'a non-empty string');
  return given ?? crypto.randomUUID().slice(0, 8);
}

/** Parses `--from` and `--to` into a window of virtual time. */
export function parseWindow({
  from,
  to,
}: Readonly<Record<'from' | 'to', string | undefined>>): Pick<TraceOptions, 'from' | 'to'> {
  const at = (word: string | undefined, option: string): number | undefined =>
    word === undefined ? undefined : parseDuration(word, option);
  const begin = at(from, '--from');
  const end = at(to, '--to');
  if (begin !== undefined && end !== undefined && begin >= end)
    throw new ConfigError('--to', to, 'a time later than --from');
  return { ...(begin === undefined ? {} : { from: begin }), ...(end === undefined ? {} : { to: end }) };
}

/** Parses `--time` into milliseconds of wall-clock time. */
export const timeFrom = (word: string | undefined): number | undefined =>
  word === undefined ? undefined : parseWallTime('--time', word);

/** Parses a duration such as `2m` into milliseconds of wall-clock time. */
export function parseWallTime(option: string, word: string): number {
  const time = parseDuration(word, option) / 1_000;
  if (time > 0 && time < LONGEST) return time;
  throw new ConfigError(option, word, 'a duration above 0 and at most 24 days');
}

/** The longest delay that `setTimeout` supports, in milliseconds. */
const LONGEST = 2 ** 31;

/** Returns the number of runs to spend on shrinking one failure, or 0 if shrinking is off. */
export function minimiseRunsFrom(
  { shrink, budget }: { readonly shrink: boolean; readonly budget?: number | undefined },
  usual = FULL_BUDGET,
): number {
  const runs = requireInteger('--budget', budget ?? usual);
  return shrink ? runs : 0;
}

export function requireInteger(option: string, value: number, least = 1): number {
  if (Number.isSafeInteger(value) && value >= least) return value;
  const most = value > Number.MAX_SAFE_INTEGER ? ` and at most ${Number.MAX_SAFE_INTEGER}` : '';
  throw new ConfigError(option, value, `an integer of at least ${least}${most}`);
}
