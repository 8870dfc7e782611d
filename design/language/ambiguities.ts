/** The values and spellings that have two readings. Each message names both. */
import { TIME_UNIT } from '../../sim/slo/syntax.ts';
import type { Field } from '../core/field.ts';
import { plainName } from '../core/terms.ts';
import { READ_FROM } from '../framework/replication.ts';

/** A point or a comma before three digits separates either decimals or thousands. */
const SEPARATED = /(?<![\w.,])([1-9]\d{0,2})([.,])(\d{3})(?![\d.,])/g;

const HAS_UNIT = new RegExp(`^ ?(?:k|${TIME_UNIT})\\b`, 'i');

const readingsOf = ([number, whole, , rest]: RegExpMatchArray): string =>
  `${number} can mean ${Number(`${whole}.${rest}`)} or ${whole}${rest}`;

/** Returns the ending of the error for an invalid value, if it would be valid with one reading of its number. */
export function ambiguityAdvice({ type }: Field, text: string): string {
  const [found] = text.matchAll(SEPARATED);
  const isCause =
    type.parse(text) === undefined &&
    ['$1$3', '$1.$3'].some((form) => type.parse(text.replaceAll(SEPARATED, form)) !== undefined);
  return found !== undefined && isCause ? ` (${readingsOf(found)}; write the one that you mean)` : '';
}

/** Returns the warning for a valid value. In a count or a rate, three decimals that end in 0 are more likely thousands. */
export function ambiguityOf({ type, key }: Field, text: string): string | undefined {
  if (key === READ_FROM.key && plainName(text) === 'secondary')
    return 'in MongoDB, `secondary` fails without a replica, but these reads fall back to the primary; write `replicas`';
  const found = [...text.matchAll(SEPARATED)].find(
    ({ 0: number, index }) => /\.\d\d0$/.test(number) && !HAS_UNIT.test(text.slice(index + number.length)),
  );
  if (found === undefined) return undefined;
  const isAmount = type.parse('any text') === undefined && ['1k', '1k/s'].some((one) => type.parse(one) !== undefined);
  return isAmount ? `${readingsOf(found)}, and is read as the first; write the one that you mean` : undefined;
}
