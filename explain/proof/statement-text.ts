/** Abbreviates the statements of a proof to a width. Long lists of columns are cut first. */
import { UUID_PATTERN } from '../../sim/base/text.ts';
import type { DifferingCell } from '../../sim/world/clients/experiment.ts';
import { shorten } from '../base/shorten.ts';
import { differingValues, withDifferingColumns } from './differing-columns.ts';

/** Keeps the start of each UUID, and each timestamp up to its seconds. */
export const briefValues = (text: string): string =>
  text
    .replace(new RegExp(`\\b${UUID_PATTERN}\\b`, 'g'), (uuid) => `${uuid.slice(0, 8)}…`)
    .replace(/(\d\d:\d\d:\d\d)\.\d+(?:\+00\b|Z)/g, '$1…');

/** The cuts that shorten an ORM's statement, starting with the one that loses least. */
const CUTS: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/"public"\./g, ''],
  [/ returning .*$/i, ''],
  [/(?<=^|\()(select) (?:(?! from ).){30,}? (from) /gi, '$1 … $2 '],
  // An outer query without a condition only pages through the rows of the inner one.
  [/^select (?:(?! from ).)+ from \((select .*)\) (?:as )?"?\w+"?(?: (?:order by|limit) [^()]*)?$/i, '… $1'],
  [/\b((?:from|join|update) "\w+"(?:\."\w+")?) (?:as )?"\w+"/gi, '$1'],
  [/"\w+"\.(?=")/g, ''],
  [/^(insert into \S+) ?\([^()]{20,}\)/i, '$1 (…)'],
  [/ (?:(?:left|right|inner|outer) )*(join) .*?(?= where )/i, ' $1 …'],
  [/ order by [^()']*?(?= for |$)/i, ' …'],
];

/** A statement that does not fit keeps the columns of `cells`. */
export function briefStatement(text: string, width: number, cells: readonly DifferingCell[] = []): string {
  const cut = (whole: string): string =>
    CUTS.reduce(
      (rest, [pattern, put]) => (rest.length > width ? rest.replace(pattern, put) : rest),
      briefValues(whole),
    );
  const plain = cut(text);
  return plain.length <= width ? plain : shorten(cut(withDifferingColumns(text, cells)), width);
}

/** Rows that do not fit are reduced to the columns of `cells`. The result can still be longer than `width`. */
export function briefRows(result: string, statement: string, width: number, cells: readonly DifferingCell[]): string {
  const plain = briefValues(result);
  return plain.length <= width ? plain : (differingValues(plain, statement, cells) ?? plain);
}

/** Drops the command tag before a single row: `SELECT 1: (7)` becomes `(7)`. */
export const briefResult = (result: string): string =>
  result.replace(/^(?:SELECT|UPDATE|DELETE|INSERT 0) 1: /, '').replace(/^SELECT 0$/, 'no rows');
