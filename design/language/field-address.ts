/**
 * Converts between the fields of a design, their paths, and their names as parameters: `api.instances`, `api.db.timeout`, `faults.0.by`,
 * `checks.latency`, `network.latency`, `duration`. Parameters accept every spelling that the file accepts.
 */
import type { Design, FieldAddress } from '../core/design.ts';
import { field, type Field } from '../core/field.ts';
import { findTerm, type Term } from '../core/terms.ts';
import { nameList, oneOf, type ValueType } from '../core/value-types.ts';
import { CALL_OPTIONS } from '../framework/calls.ts';
import { CALLS } from '../framework/validation.ts';
import { CHECK_TYPES } from './check-types.ts';
import { fieldsOfType, isBuiltIn, withType } from './component-types.ts';
import { faultTypeOf, fieldsOfFault } from './fault-types.ts';
import { DURATION, FAULTS, NETWORK_FIELDS, SECTIONS, TOP_LEVEL_FIELDS, TYPE, WITH } from './top-level.ts';

/** The map that a field is in. */
export type FieldOwner = Omit<FieldAddress, 'field'>;

/** Parameters are typed in a shell, so their names have no spaces. */
const dashed = (name: string): string => name.replaceAll(' ', '-');

/** Returns the name of the parameter for the field of `owner` that is spelled `name`. */
export function formatParam({ section, part, to, index, scope }: FieldOwner, name: string): string {
  const prefix = section === undefined ? [part, to] : [SECTIONS.find(({ key }) => key === section)?.name, index];
  return [...prefix, name, scope].flatMap((one) => (one === undefined ? [] : [dashed(String(one))])).join('.');
}

/** Returns the path of a field, made of stored keys. */
export function pathOf({ section, part, to, index, field: key }: FieldAddress): string {
  if (section === undefined) return ['parts', part, ...(to === undefined ? [] : ['calls', to]), key].join('.');
  return [...(section === 'document' ? [] : [section]), ...(index === undefined ? [] : [index]), key].join('.');
}

/** The options of a custom component can be any value. */
const ANYTHING: ValueType = { expected: 'a YAML value', schema: {}, parse: (given) => given ?? undefined };

// In a file these keys hold maps or lists. A parameter can set them to the simple values below.
const CALLEES = field(CALLS.name, nameList, 'The components that it calls.', { absent: 'none' });
const OPTIONS = field(WITH.name, ANYTHING, 'The options of a custom component.', { absent: '' });
const ALL_FAULTS = field(FAULTS.name, oneOf('none'), 'Disables all faults.', { absent: '' });

/** Returns whether a field is `with`, or an option inside it such as `with.errorRate`. */
export const isCustomOption = (key: string): boolean => key === WITH.key || key.startsWith(`${WITH.key}.`);

/** Returns the fields that a parameter can set in one map of a design. */
function fieldsAt(design: Design, { section, part, to, index }: FieldOwner): readonly Field[] {
  if (section === 'document') return [DURATION, ALL_FAULTS];
  if (section === 'network') return NETWORK_FIELDS;
  if (section === 'promises') return CHECK_TYPES;
  if (section === 'faults') {
    const fault = design.faults[index ?? -1];
    return fault === undefined ? [] : fieldsOfFault(faultTypeOf(fault));
  }
  if (to !== undefined) return CALL_OPTIONS;
  const component = design.parts.find(({ name }) => name === part);
  if (component === undefined) return [];
  return [...fieldsOfType(withType(component).type), CALLEES, ...(isBuiltIn(component.is) ? [] : [OPTIONS])];
}

/** Returns the definition of the field at an address. */
export const fieldAt = (design: Design, address: FieldAddress): Field =>
  isCustomOption(address.field)
    ? OPTIONS
    : (fieldsAt(design, address).find(({ key }) => key === address.field) as Field);

/** Returns the addresses that the words of a parameter name may stand for, with the field as typed. A component hides a section of the same name. */
function candidates(design: Design, words: readonly string[]): readonly FieldAddress[] {
  const componentNamed = (word = ''): string | undefined =>
    (design.parts.find(({ name }) => name === word) ?? design.parts.find(({ name }) => dashed(name) === word))?.name;
  const last = words.at(-1) ?? '';
  const inComponent = ([first, ...rest]: readonly string[]): FieldAddress[] => {
    const part = componentNamed(first);
    if (part === undefined) return [];
    const isCall = rest.length === 2 || (rest.length === 3 && rest[0] === CALLS.key);
    const to = isCall ? componentNamed(rest.at(-2)) : undefined;
    return [
      ...(rest.length === 1 ? [{ part, field: last }] : []),
      ...(to === undefined ? [] : [{ part, to, field: last }]),
      ...(rest[0] === WITH.key ? [{ part, field: rest.join('.') }] : []),
    ];
  };
  const [first = '', second = ''] = words;
  const section = findTerm(SECTIONS, first)?.key;
  const found = [...inComponent(words), ...(section === 'parts' ? inComponent(words.slice(1)) : [])];
  if (words.length === 1) found.push({ section: 'document', part: '', field: last });
  if (words.length === 2 && (section === 'network' || section === 'promises'))
    found.push({ section, part: '', field: last });
  const scope = words.length === 3 && section === 'promises' ? componentNamed(last) : undefined;
  if (scope !== undefined) found.push({ section: 'promises', part: '', field: second, scope });
  if (words.length === 3 && section === 'faults' && /^\d+$/.test(second))
    found.push({ section, part: '', index: Number(second), field: last });
  return found;
}

/** Returns the field that a parameter name stands for. The path in the file, such as `components.api.calls.db.timeout`, is accepted too. */
export function addressOf(design: Design, name: string): FieldAddress | undefined {
  const declared = design.variants.find(({ param }) => param === name);
  if (declared !== undefined) return declared;
  for (const address of candidates(design, name.split('.'))) {
    const isOption = isCustomOption(address.field);
    const found = findTerm(fieldsAt(design, address), isOption ? WITH.key : address.field);
    if (found !== undefined) return isOption ? address : { ...address, field: found.key };
  }
  return undefined;
}

/** Returns the canonical name of a field's parameter: the name of its variant if it has one, and otherwise the preferred spelling. */
export function paramName(design: Design, address: FieldAddress): string {
  const path = pathOf(address);
  const variant = design.variants.find((one) => pathOf(one) === path && one.scope === address.scope);
  return (
    variant?.param ??
    formatParam(address, isCustomOption(address.field) ? address.field : fieldAt(design, address).name)
  );
}

/** Returns the preferred names of all parameters. */
export function paramNames(design: Design): readonly string[] {
  const owners: readonly FieldOwner[] = [
    ...design.parts.flatMap(({ name: part, calls }) => [{ part }, ...calls.map(({ to }) => ({ part, to }))]),
    ...design.faults.map((_, index) => ({ section: 'faults' as const, part: '', index })),
    ...(['promises', 'network', 'document'] as const).map((section) => ({ section, part: '' })),
  ];
  return owners.flatMap((owner) => fieldsAt(design, owner).map(({ name }) => formatParam(owner, name)));
}

/** Returns the terms that can follow a path of stored keys. Empty where names or positions follow. */
function termsAfter(design: Design, keys: readonly string[]): readonly Term[] {
  const [section, name = '', , to] = keys;
  if (section === undefined) return [...TOP_LEVEL_FIELDS, ...SECTIONS];
  if (section === 'faults' && keys.length === 2) return fieldsAt(design, { section, part: '', index: Number(name) });
  if (section !== 'parts') return [];
  if (keys.length === 2) return [TYPE, ...fieldsAt(design, { part: name })];
  return keys.length === 4 && to !== undefined ? CALL_OPTIONS : [];
}

/** Converts a path of stored keys to the path that an error shows. It uses the spelling in `written` if there is one, or else the preferred name. */
export function displayPath(design: Design, path: string, written: ReadonlyMap<string, string> = new Map()): string {
  const keys = path.split('.');
  const spell = (key: string, i: number): string =>
    written.get(keys.slice(0, i + 1).join('.')) ??
    termsAfter(design, keys.slice(0, i)).find((one) => one.key === key)?.name ??
    key;
  return keys.map(spell).join('.');
}
