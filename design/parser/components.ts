/** Parses the `components` section. */
import { isMap, isScalar, isSeq, type Node, type Pair } from 'yaml';
import type { CallDesign, ComponentDesign } from '../core/design.ts';
import { isSet } from '../core/field.ts';
import { LIMITS } from '../core/limits.ts';
import { findTerm, namesOf, nearestTerm, plainName, term, type Term } from '../core/terms.ts';
import { keyOf, plainValue } from '../core/yaml-tree.ts';
import { CALL_PARALLEL, TIMES } from '../framework/call-fields.ts';
import { CALL_OPTIONS } from '../framework/calls.ts';
import type { ComponentType } from '../framework/component-type.ts';
import type { Preset } from '../framework/preset.ts';
import { INSTANCES } from '../framework/standard-fields.ts';
import { callKey, CALLS, numbered } from '../framework/validation.ts';
import { COMPONENT_TYPES, customType, fieldsOfType, isBuiltIn } from '../language/component-types.ts';
import { pathOf } from '../language/field-address.ts';
import { COMPONENTS, TYPE, WITH } from '../language/top-level.ts';
import { isEmpty, type Path, type Reader } from './reader.ts';

export function readComponents(
  reader: Reader,
  node: Node | undefined,
  custom: readonly string[],
): readonly ComponentDesign[] {
  if (!isMap(node) || node.items.length === 0) {
    reader.reportAt(node, [COMPONENTS.key], 'expected at least one component, such as `api: { type: server }`');
    return [];
  }
  reader.componentNames = node.items.map((pair) => keyOf(pair));
  if (reader.isTooLong(node.items, LIMITS.components, COMPONENTS)) {
    reader.untyped.push(...reader.componentNames);
    return [];
  }
  return node.items.flatMap((pair) => {
    const name = keyOf(pair);
    const path = [COMPONENTS.key, name];
    reader.place(path, pair);
    const parsed = reader.acceptsName(pair, path)
      ? readComponent(reader, name, pair.value as Node | null, path, custom)
      : [];
    if (parsed.length === 0) reader.untyped.push(name);
    return parsed;
  });
}

function readComponent(
  reader: Reader,
  name: string,
  node: Node | null,
  path: Path,
  custom: readonly string[],
): ComponentDesign[] {
  const named = readComponentType(reader, node, path, custom);
  if (node === null || named === undefined) return [];
  const { type, preset } = named;
  const others = isBuiltIn(type.key) ? [TYPE, CALLS] : [TYPE, CALLS, WITH];
  const { values, nested } = reader.entries(node, fieldsOfType(type), path, { part: name }, others);
  const options = nested.has(WITH.key) ? { [WITH.key]: plainValue(nested.get(WITH.key)) } : {};
  const calls = [
    ...readCalls(reader, name, reader.unlessNone(nested.get(CALLS.key)), [...path, CALLS.key]),
    ...reader.endpointCalls
      .splice(0)
      .flatMap((one) => readCalls(reader, name, reader.unlessNone(one.node), one.path, { endpoint: one.endpoint })),
  ];
  if (values[CALL_PARALLEL.key] === undefined) for (const call of calls) noteFanOut(reader, name, call);
  if (type.spreadsKeys === true && Number(values[INSTANCES.key]) > 1) noteShards(reader, name);
  return [{ name, is: type.key, ...(preset && { preset: preset.name }), values: { ...values, ...options }, calls }];
}

/** `replicas` is a synonym of `instances`, as in Kubernetes, but suggests copies of the data. */
function noteShards(reader: Reader, part: string): void {
  const path = pathOf({ part, field: INSTANCES.key });
  if (reader.spellings.get(path) !== 'replicas') return;
  reader.ambiguous[path] =
    'the `replicas` of a cache divide its keys and hold no copies; write `instances`, or use a replicated store';
}

/** `fan out` is a synonym of `times`, but suggests parallel calls. */
function noteFanOut(reader: Reader, part: string, call: CallDesign): void {
  const path = pathOf({ ...call, part, field: TIMES.key });
  if ((reader.spellings.get(path) ?? TIMES.key) === TIMES.key || isSet(call, CALL_PARALLEL)) return;
  reader.ambiguous[path] =
    'these calls are made one after another; add `parallel: yes` to make them at once, or `parallel: no`';
}

/** A custom type takes precedence over a built-in name or synonym, so that adding one never changes the meaning of a design. */
function readComponentType(
  reader: Reader,
  node: Node | null,
  path: Path,
  custom: readonly string[],
): { readonly type: ComponentType; readonly preset: Preset | undefined } | undefined {
  const pair = isMap(node) ? node.items.find((one) => findTerm([TYPE], keyOf(one)) !== undefined) : undefined;
  const given = pair?.value as Node | null | undefined;
  const written = isScalar(given) ? plainName(String(given.value)) : undefined;
  const own = custom.find((name) => plainName(name) === written && !isBuiltIn(written));
  const type = own === undefined ? findTerm(COMPONENT_TYPES, written ?? '') : customType(own);
  const isWritten = ({ name, spellings = [] }: Preset): boolean =>
    [name, ...spellings].includes(written?.replaceAll(' ', '') ?? '');
  if (type !== undefined) return { type, preset: type.presets?.find(isWritten) };
  const all = [...COMPONENT_TYPES, ...custom.map((name) => term(name))];
  if (pair === undefined || written === undefined) {
    reader.reportAt(given ?? node, path, `\`type\` is missing; expected one of ${namesOf(all).join(', ')}`);
  } else {
    reader.spellings.set([...path, TYPE.key].join('.'), plainName(keyOf(pair)));
    reader.reportAt(given, [...path, TYPE.key], `unknown component type "${written}"${typeAdvice(written, all)}`);
  }
  return undefined;
}

/** A suggestion must start like the word: `id generator` is no misspelling of `load generator`. */
function typeAdvice(written: string, types: readonly Term[]): string {
  const close = nearestTerm(types, written);
  const isTypo =
    close !== undefined &&
    (!written.includes(' ') || [close.name, ...close.synonyms].some((one) => one[0] === written[0]));
  if (isTypo) return `; did you mean ${close.name}?`;
  return `; expected one of ${namesOf(types).join(', ')}. For other topics, see docs/reference/topics.md`;
}

/** Parses a name, a map from names to call options, or a list of names and maps with one entry. */
function readCalls(
  reader: Reader,
  part: string,
  node: Node | undefined,
  path: Path,
  origin: Pick<CallDesign, 'endpoint'> = {},
): readonly CallDesign[] {
  if (node === undefined) return [];
  const items = isMap(node)
    ? node.items.map(callEntry)
    : (isSeq(node) ? (node.items as Node[]) : [node]).flatMap((item) => listedCall(reader, item, path));
  return numbered(items).map(({ at, options, ...callee }) => {
    const callPath = [...path, callKey(callee)];
    reader.place(callPath, at);
    const values = isEmpty(options)
      ? {}
      : reader.entries(options, CALL_OPTIONS, callPath, { part, ...callee, ...origin }).values;
    return { ...callee, values, ...origin };
  });
}

interface CallEntry {
  readonly to: string;
  readonly at: Node | Pair;
  readonly options: Node | null;
}

const callEntry = (pair: Pair): CallEntry => ({ to: keyOf(pair), at: pair, options: pair.value as Node | null });

function listedCall(reader: Reader, item: Node, path: Path): readonly CallEntry[] {
  if (isScalar(item) && typeof item.value === 'string') return [{ to: item.value, at: item, options: null }];
  if (isMap(item) && item.items.length === 1) return item.items.map(callEntry);
  const message = isMap(item)
    ? 'expected one callee in each item, with its options inside it, such as `- db: { timeout: 1s }`'
    : 'expected the name of a component';
  reader.reportAt(item, path, message);
  return [];
}
