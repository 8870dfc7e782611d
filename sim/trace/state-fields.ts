/** Lists the values that a digest reads from a state, so that two runs can be compared field by field. */
import { isObject } from '../base/objects.ts';
import { truncate } from '../base/text.ts';
import { digestedFormOf } from './state-digest.ts';

/** The path of a value, such as `n1.log[2].term`, and its text. */
export type StateField = readonly [path: string, value: string];

const MAX_FIELDS = 50_000;
const MAX_TEXT = 200;

function childrenOf(value: object): readonly (readonly [step: string, child: unknown])[] {
  if (Array.isArray(value) || ArrayBuffer.isView(value) || value instanceof Set || value instanceof Map)
    return Array.from(value as Iterable<unknown>, (item, i) => [`[${i}]`, item]);
  return Object.keys(value)
    .sort()
    .map((key) => [`.${key}`, Reflect.get(value, key)]);
}

/** Returns the values in `state`, the outermost first. */
export function stateFields(root: string, state: unknown): StateField[] {
  const fields: StateField[] = [];
  const seen = new Set<unknown>();
  const waiting: (readonly [string, unknown])[] = [[root, state]];
  for (const [path, given] of waiting) {
    if (!isObject(given)) {
      if (typeof given !== 'function') fields.push([path, truncate(String(given), MAX_TEXT, MAX_TEXT)]);
    } else if (!seen.has(given)) {
      seen.add(given);
      try {
        const value = digestedFormOf(given);
        if (!isObject(value)) waiting.push([path, value]);
        else
          for (const [step, child] of childrenOf(value).slice(0, MAX_FIELDS - waiting.length))
            waiting.push([path + step, child]);
      } catch {
        // The digest also omits a value whose getter or method throws.
      }
    }
  }
  return fields;
}
