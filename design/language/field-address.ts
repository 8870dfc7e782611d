/** The names of a design's fields as parameters: `api.copies`, `api.db.timeout`, `faults.0.by`, `promises.latency`, `network.latency`, `run`. */
import { storedKey } from '../aliases.ts';
import { PROMISES } from '../core/scoped-target.ts';
import { DOCUMENT, NETWORK } from './top-level.ts';
import type { Design, FieldAddress, ComponentDesign } from './topology.ts';
import { faultFields } from './fault-target.ts';
import { field, type Fields } from '../core/field.ts';
import type { FieldSite } from './field-value.ts';
import { CALL, PARTS } from '../form.ts';
import { names, oneOf, type Word } from '../core/value-types.ts';

/** Fields are known by their letters: `Cached-In` is `cached in`. */
export const plainName = (name: string): string =>
  name
    .normalize('NFKC')
    .trim()
    .toLowerCase()
    .replaceAll(/[\s_-]+/g, ' ');

/** Parameters are typed in a shell, so they have no spaces. */
const dashed = (name: string): string => name.replaceAll(' ', '-');

export function paramName({ section, part, to, index, scope, field: name }: FieldAddress): string {
  const owner = section === undefined ? [part, to] : section === 'document' ? [] : [section, index];
  return [...owner, name, scope].flatMap((one) => (one === undefined ? [] : [dashed(String(one))])).join('.');
}

/** The path of the field in the file, as in error messages. */
export function pathOf({ section, part, to, index, field: name }: FieldAddress): string {
  if (section === undefined) return ['parts', part, ...(to === undefined ? [] : ['calls', to]), name].join('.');
  return [...(section === 'document' ? [] : [section]), ...(index === undefined ? [] : [index]), name].join('.');
}

/** A custom component has the fields of a server. */
export const partFields = (kind: string): Fields => PARTS[Object.hasOwn(PARTS, kind) ? kind : 'server'] as Fields;

/** The options of a custom component: anything. */
const ANYTHING: Word = { says: 'a YAML value', schema: {}, read: (given) => given ?? undefined };

/** Fields that the reader handles by itself, as far as a parameter can set them. */
const CALLS = field(names, 'the components that it calls; default none');
const OPTIONS = field(ANYTHING, 'the options of a custom component');
const ALL_FAULTS = field(oneOf('none'), 'switches all faults off');

/** Whether the field is `with`, or an option inside it such as `with.errorRate`. */
export const isOption = (name: string): boolean => name === 'with' || name.startsWith('with.');

/** The fields of the map that an address is in, and their `kind`. */
function tableAt(design: Design, { section, part, to, index }: FieldAddress): readonly [string, Fields] {
  if (section === 'document') return [section, { run: DOCUMENT['run'], faults: ALL_FAULTS } as Fields];
  if (section === 'network') return [section, NETWORK];
  if (section === 'promises') return [section, PROMISES];
  if (section === 'faults') {
    const fault = design.faults[index ?? -1];
    return [section, fault === undefined ? {} : faultFields(fault.kind)];
  }
  if (to !== undefined) return ['call', CALL];
  const { is } = design.parts.find(({ name }) => name === part) as ComponentDesign;
  return [is, { ...partFields(is), calls: CALLS, ...(Object.hasOwn(design.uses, is) ? { with: OPTIONS } : {}) }];
}

/** Undefined if the design cannot have a field there. */
export function siteAt(design: Design, address: FieldAddress): FieldSite | undefined {
  const [kind, table] = tableAt(design, address);
  const name = isOption(address.field) ? 'with' : address.field;
  if (!Object.hasOwn(table, name)) return undefined;
  const partNames = design.parts.map((part) => part.name);
  return { kind, name, field: table[name] as Fields[string], partNames, isScoped: address.scope !== undefined };
}

/** Where the words of a name may lead. A component hides a section with the same name. */
function candidates(design: Design, words: readonly string[]): readonly FieldAddress[] {
  const partNamed = (word = ''): string | undefined =>
    (design.parts.find(({ name }) => name === word) ?? design.parts.find(({ name }) => dashed(name) === word))?.name;
  const last = plainName(words.at(-1) ?? '');
  const inParts = ([first, ...rest]: readonly string[]): FieldAddress[] => {
    const part = partNamed(first);
    if (part === undefined) return [];
    const isCall = rest.length === 2 || (rest.length === 3 && rest[0] === 'calls');
    const to = isCall ? partNamed(rest.at(-2)) : undefined;
    return [
      ...(rest.length === 1 ? [{ part, field: last }] : []),
      ...(to === undefined ? [] : [{ part, to, field: last }]),
      ...(rest[0] === 'with' ? [{ part, field: rest.join('.') }] : []),
    ];
  };
  const [first = '', second = ''] = words;
  const section = first === 'checks' ? 'promises' : first;
  const found = [...inParts(words), ...(first === 'parts' || first === 'components' ? inParts(words.slice(1)) : [])];
  if (words.length === 1) found.push({ section: 'document', part: '', field: last });
  if (words.length === 2 && (section === 'network' || section === 'promises'))
    found.push({ section, part: '', field: last });
  const scope = words.length === 3 && section === 'promises' ? partNamed(words[2]) : undefined;
  if (scope !== undefined) found.push({ section: 'promises', part: '', field: plainName(second), scope });
  if (words.length === 3 && section === 'faults' && /^\d+$/.test(second))
    found.push({ section, part: '', index: Number(second), field: last });
  return found;
}

/** The field that a parameter's name stands for. Its path in the file, such as `parts.api.calls.db.timeout`, is accepted too. */
export const addressOf = (design: Design, name: string): FieldAddress | undefined =>
  design.variants.find(({ param }) => param === name) ??
  candidates(design, name.split('.'))
    .map((one) => ({ ...one, field: storedKey(tableAt(design, one)[0], one.field) }))
    .find((address) => siteAt(design, address) !== undefined);

/** The canonical names of all parameters, for suggestions. */
export function paramNames(design: Design): readonly string[] {
  const owners: readonly Omit<FieldAddress, 'field'>[] = [
    ...design.parts.flatMap(({ name: part, calls }) => [{ part }, ...calls.map(({ to }) => ({ part, to }))]),
    ...design.faults.map((_, index) => ({ section: 'faults' as const, part: '', index })),
    ...(['promises', 'network', 'document'] as const).map((section) => ({ section, part: '' })),
  ];
  return owners.flatMap((owner) =>
    Object.keys(tableAt(design, { ...owner, field: '' })[1]).map((name) => paramName({ ...owner, field: name })),
  );
}
