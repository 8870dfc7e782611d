/** Finds the place of a part of a value, for an error about it. */
import { isObject } from '../objects.ts';
import { builtInTypeOf, isInstance } from './kinds.ts';

export interface Part {
  /** The way from the whole value, such as `.jobs[0]`. */
  readonly path: string;
  readonly value: unknown;
  readonly isInInstance: boolean;
  replace(value: unknown): void;
}

/** Yields a value and everything in it, without recursion. `replace` replaces the whole value. */
export function* partsOf(whole: unknown, replaceWhole: Part['replace'] = () => {}): Generator<Part> {
  const parts: Part[] = [{ path: '', value: whole, isInInstance: false, replace: replaceWhole }];
  const seen = new Set<unknown>();
  for (const part of parts) {
    yield part;
    const { path, value: owner } = part;
    if (!isObject(owner) || ArrayBuffer.isView(owner) || seen.has(owner)) continue;
    seen.add(owner);
    const isInInstance = part.isInInstance || isInstance(owner);
    const add = (step: string, value: unknown, replace: Part['replace']): unknown =>
      parts.push({ path: path + step, value, isInInstance, replace });
    const type = builtInTypeOf(owner);
    const map = owner as Map<unknown, unknown>;
    const set = owner as Set<unknown>;
    if (type === 'Map')
      map.forEach((item, key) => add(`.get(${isObject(key) ? '…' : String(key)})`, item, (next) => map.set(key, next)));
    if (type === 'Map')
      map.forEach((item, key) => add('.keys()', key, (next) => map.delete(key) && map.set(next, item)));
    if (type === 'Set') set.forEach((item) => add('[…]', item, (next) => set.delete(item) && set.add(next)));
    for (const [key, item] of Object.entries(owner))
      add(Array.isArray(owner) ? `[${key}]` : `.${key}`, item, (next) => Reflect.set(owner, key, next));
  }
}

/** `whole` names the value, as in `the message vote`. */
export const placeText = (path: string, whole: string): string =>
  path === '' ? whole : `the field ${path.replace(/^\./, '')} of ${whole}`;
