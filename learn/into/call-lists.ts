/** Reads and writes the `calls` of a component or an endpoint as a list of pairs, whichever form the text has. */
import { isMap, isScalar, isSeq, Pair, Scalar, YAMLMap, YAMLSeq, type Node } from 'yaml';
import { isNone } from '../../design/core/special-values.ts';
import { keyOf } from '../../design/core/yaml-tree.ts';
import { CALLS } from '../../design/framework/validation.ts';
import { mapIn, pairAt, pairOf, unfold } from './draft.ts';

const MAX_LINE = 110;

const flowMap = (comment?: string | null): YAMLMap => Object.assign(new YAMLMap(), { flow: true, comment });

export const newCall = (to: string, options = flowMap()): Pair =>
  new Pair(new Scalar(to), Object.assign(options, { comment: undefined }));

export const optionsOf = (call: Pair): YAMLMap => mapIn(call, true);

export function callsIn(owner: YAMLMap): readonly Pair[] {
  const node = pairOf(owner, CALLS)?.value as Node | null | undefined;
  if (isMap(node)) return node.items;
  if (!node || (isScalar(node) && (node.value === null || isNone(node.value)))) return [];
  return (isSeq(node) ? (node.items as Node[]) : [node]).map((item) => {
    const call = isMap(item)
      ? (item.items[0] as Pair)
      : new Pair(new Scalar((item as Scalar).value), flowMap(item.comment));
    (call.key as Node).commentBefore ??= item.commentBefore ?? null;
    return call;
  });
}

/** Keeps a map as a map unless it would have a key twice, and leaves plain names as they are. */
export function writeCalls(owner: YAMLMap, calls: readonly Pair[]): void {
  if (calls.length === 0) return;
  const pair = pairAt(owner, CALLS);
  const old = pair.value as Node | null;
  const isPlain = (call: Pair): boolean => optionsOf(call).items.length === 0;
  if (isMap(old) && new Set(calls.map(keyOf)).size === calls.length) return void (old.items = [...calls]);
  if (isScalar(old) && calls.length === 1 && calls.every(isPlain) && keyOf(calls[0] as Pair) === old.value) return;
  if (calls.length > 1 && !calls.every(isPlain)) unfold(owner);
  const list = new YAMLSeq();
  list.flow = owner.flow === true || (isSeq(old) && old.flow === true && calls.every(isPlain));
  list.items = calls.map((call) => {
    const { commentBefore } = call.key as Node;
    if (!list.flow && optionsOf(call).toString().length > MAX_LINE) unfold(optionsOf(call));
    const key = new Scalar(keyOf(call));
    const item = isPlain(call)
      ? Object.assign(key, { comment: optionsOf(call).comment })
      : Object.assign(new YAMLMap(), { items: [new Pair(key, call.value)] });
    return Object.assign(item, { commentBefore });
  });
  const before = old?.commentBefore;
  const after = isScalar(old) ? undefined : old?.comment;
  const comments = list.flow
    ? { commentBefore: before, comment: after }
    : { commentBefore: [before, after].filter(Boolean).join('\n') || undefined };
  pair.value = Object.assign(list, comments);
}
