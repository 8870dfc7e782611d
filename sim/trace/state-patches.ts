/** Lists the patches, in immer's format, between two snapshots that share their unchanged parts. */
import { isObject } from '../base/objects.ts';
import { isPlainRecord } from '../base/values/kinds.ts';
import type { StatePath } from './state-changes.ts';
import type { StatePatch } from './trace.ts';

type Entries = ReadonlyMap<string | number, unknown>;

export function* patchesBetween(before: unknown, after: unknown, path: StatePath = []): Generator<StatePatch> {
  if (Object.is(before, after)) return;
  if (Array.isArray(before) && Array.isArray(after)) yield* listPatches(before, after, path);
  else if (before instanceof Map && after instanceof Map) yield* entryPatches(before, after, path);
  else if (before instanceof Set && after instanceof Set) yield* setPatches(before, after, path);
  else if (isObject(before) && isObject(after) && isPlainRecord(before) && isPlainRecord(after))
    yield* entryPatches(new Map(Object.entries(before)), new Map(Object.entries(after)), path);
  else yield { op: 'replace', path, value: after };
}

function* entryPatches(before: Entries, after: Entries, path: StatePath): Generator<StatePatch> {
  for (const key of before.keys()) if (!after.has(key)) yield { op: 'remove', path: [...path, key], value: undefined };
  for (const [key, value] of after) {
    if (!before.has(key)) yield { op: 'add', path: [...path, key], value };
    else if (before.get(key) !== value) yield* patchesBetween(before.get(key), value, [...path, key]);
  }
}

function* setPatches(before: Set<unknown>, after: Set<unknown>, path: StatePath): Generator<StatePatch> {
  for (const [i, value] of [...before].entries())
    if (!after.has(value)) yield { op: 'remove', path: [...path, i], value };
  for (const [i, value] of [...after].entries()) if (!before.has(value)) yield { op: 'add', path: [...path, i], value };
}

function* listPatches(before: unknown[], after: unknown[], path: StatePath): Generator<StatePatch> {
  // An item that is appended after an equal one is at the end.
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) start++;
  // Skip the common end, so that removing the head of a queue is one patch.
  let endBefore = before.length;
  let endAfter = after.length;
  while (endBefore > start && endAfter > start && before[endBefore - 1] === after[endAfter - 1]) {
    endBefore--;
    endAfter--;
  }
  for (let i = start; i < endAfter; i++) {
    if (i >= endBefore) yield { op: 'add', path: [...path, i], value: after[i] };
    else if (before[i] !== after[i]) yield* patchesBetween(before[i], after[i], [...path, i]);
  }
  for (let i = endBefore - 1; i >= endAfter; i--) yield { op: 'remove', path: [...path, i], value: undefined };
}
