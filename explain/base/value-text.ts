/** Formats the values of operations and parameters as one short line. */
import { orderedJson } from '../../sim/base/values/comparable.ts';

/** Truncates a string to `most` characters and appends its original length. */
function withLength(text: string, most = 80): string {
  return text.length <= most ? text : `${text.slice(0, most - 1)}… (${text.length} characters)`;
}

/** Formats a value: simple strings without quotes, `nothing` for null and undefined, and JSON for the rest. */
export function valueText(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (typeof value === 'string') return /^[\w.:/@+-]+$/.test(value) ? value : withLength(JSON.stringify(value));
  return withLength(orderedJson(value));
}
