/** Writes the value of a parameter into the text of a design, and leaves the rest of the text unchanged. */
import { isMap, isPair, isScalar, isSeq, parseDocument, type Node, type Pair, type YAMLMap } from 'yaml';
import type { Design, FieldAddress } from '../core/design.ts';
import type { Field } from '../core/field.ts';
import { findTerm, type Term } from '../core/terms.ts';
import { CALLS, ENDPOINTS } from '../framework/validation.ts';
import { parseDesign } from '../parse.ts';
import { addressOf, fieldAt } from '../language/field-address.ts';
import { withParams } from '../language/overrides.ts';
import { COMPONENTS } from '../language/top-level.ts';

/** Replaces the characters from `from` up to `until`. */
export interface TextEdit {
  readonly from: number;
  readonly until: number;
  readonly text: string;
}

const keyOf = ({ key }: Pair): string => String(isScalar(key) ? key.value : '');
const rangeOf = (node: unknown): Omit<TextEdit, 'text'> => {
  const [from = 0, until = 0] = (node as Node).range ?? [];
  return { from, until };
};

const pairIn = (node: unknown, key: string | Term): Pair | undefined =>
  (isMap(node) ? node.items : []).find((pair) =>
    typeof key === 'string' ? keyOf(pair) === key : findTerm([key], keyOf(pair)) !== undefined,
  );

/** Returns the entry of a call: a name, or a pair of a name and its options. */
function callIn(component: unknown, { to, endpoint, nth = 1 }: FieldAddress): unknown {
  const owner = endpoint === undefined ? component : pairIn(pairIn(component, ENDPOINTS)?.value, endpoint)?.value;
  const calls = pairIn(owner, CALLS)?.value;
  const entries = (isSeq(calls) ? calls.items : [calls]).flatMap((item): unknown[] =>
    isMap(item) ? item.items : [item],
  );
  return entries.filter((one) => (isPair(one) ? keyOf(one) : isScalar(one) && String(one.value)) === to)[nth - 1];
}

const nested = (fields: readonly Field[], value: string): string =>
  fields.reduceRight((inner, { name }, i) => (i === 0 ? `${name}: ${inner}` : `{ ${name}: ${inner} }`), value);

function editsIn(source: string, map: YAMLMap, fields: readonly Field[], value: string): readonly TextEdit[] {
  const [field, ...inner] = fields as [Field, ...Field[]];
  const old = pairIn(map, field)?.value;
  if (old === undefined) {
    const [first] = map.items;
    if (first === undefined) return [{ ...rangeOf(map), text: `{ ${nested(fields, value)} }` }];
    // The entry precedes the second one, because the first is usually the type.
    const { from } = rangeOf((map.items[1] ?? first).key);
    const separator = map.flow ? ', ' : source.slice(source.lastIndexOf('\n', from), from);
    return [{ from, until: from, text: nested(fields, value) + separator }];
  }
  if (inner.length > 0)
    return isMap(old) ? editsIn(source, old, inner, value) : [{ ...rangeOf(old), text: `{ ${nested(inner, value)} }` }];
  // Some other fields may stay in the file only if the old value remains as a variant.
  const variants = isScalar(old) ? [value.replaceAll('"', ''), ...String(old.value).split(/\s*\|\s*/)] : [];
  const asVariant = variants.length === 0 ? [] : [JSON.stringify([...new Set(variants)].join(' | '))];
  return [value, ...asVariant].map((text) => ({ ...rangeOf(old), text }));
}

function candidateEdits(source: string, design: Design, address: FieldAddress, value: string): readonly TextEdit[] {
  const { within = [], ...owner } = address;
  const fields = [...within, address.field].map((field, i) =>
    fieldAt(design, { ...owner, within: within.slice(0, i), field }),
  );
  const component = pairIn(pairIn(parseDocument(source).contents, COMPONENTS)?.value, address.part)?.value;
  const entry = address.to === undefined ? undefined : callIn(component, address);
  const map = address.to === undefined ? component : isPair(entry) && entry.value;
  if (isMap(map)) return editsIn(source, map, fields, value);
  return isScalar(entry) ? [{ ...rangeOf(entry), text: `{ ${address.to}: { ${nested(fields, value)} } }` }] : [];
}

/** Returns undefined if no edit of one place gives the design with that parameter, as with an alias that others share. */
export function writeParam(source: string, design: Design, param: string, value: string): TextEdit | undefined {
  const address = addressOf(design, param);
  if (address === undefined) return undefined;
  const scalar = value.includes(',') && !/^[[{]/.test(value) ? JSON.stringify(value) : value;
  const wanted = canonical(withParams(design, { [param]: value }));
  return candidateEdits(source, design, address, scalar).find(({ from, until, text }) => {
    const edited = parseDesign(source.slice(0, from) + text + source.slice(until), design.name);
    return edited.problems.length === 0 && canonical(withParams(edited.design, {})) === wanted;
  });
}

/** The order of the fields in a map does not matter. */
const canonical = ({ components }: Design): string =>
  JSON.stringify(components, (_key, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
