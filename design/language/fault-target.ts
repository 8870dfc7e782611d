/** The target of a fault in a YAML design: the value of the field that is named after the fault's type. */
import type { FaultDesign } from './topology.ts';
import { FAULTS, HOW_LONG, WHEN, type FaultForm } from './fault-types.ts';
import { needed, type Fields } from '../core/field.ts';

/** The name of the field that holds the target: `zone outage` for the type `zone-outage`. */
export const targetField = (kind: string): string => kind.replaceAll('-', ' ');

/** All fields of a fault of this type, the target first. */
export function faultFields(kind: string): Fields {
  const form = FAULTS[kind] as FaultForm;
  const word = {
    says: EXPECTED[form.target],
    schema: form.target === 'sides' || form.target === 'pairs' ? GROUPS : NAMES,
    read: (given: unknown) => targetsIn(given, form),
    isList: true as const,
  };
  return {
    [targetField(kind)]: needed(word, 'the target of the fault'),
    ...WHEN,
    ...(form.isInstant === true ? {} : HOW_LONG),
    ...form.fields,
  };
}

const NAMES = { anyOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' }, minItems: 1 }] };
const GROUPS = { type: 'array', items: NAMES, minItems: 1 };

const EXPECTED: Readonly<Record<FaultForm['target'], string>> = {
  nodes: 'a part, one of its copies (`api.1`), or a list of them',
  together: 'a list of parts or copies',
  clients: 'clients, or a list of them',
  link: 'two parts, such as `api -> database`; `*` stands for everybody',
  sides: 'two or more sides, such as `[[database.1], [database.2, api]]`; `*` stands for the rest',
  pairs: 'pairs, such as `[[api.1, database.1]]`',
  zone: 'a zone',
  region: 'a region',
};

const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';
const listOf = (given: unknown): readonly string[] | undefined => {
  const all = Array.isArray(given) ? given : [given];
  return all.length > 0 && all.every(isText) ? all.map((name) => name.trim()) : undefined;
};

/** What a fault strikes, as written; undefined when it cannot be read. */
function targetsIn(given: unknown, { target }: FaultForm): FaultDesign['on'] | undefined {
  if (target === 'link') {
    const ends = isText(given) ? given.split(/\s*(?:->|→|\bto\b)\s*/) : Array.isArray(given) ? given : [];
    return ends.length === 2 && ends.every(isText) ? ends : undefined;
  }
  if (target !== 'sides' && target !== 'pairs') return listOf(given);
  const groups = Array.isArray(given) ? given.map(listOf) : [];
  const read = groups.flatMap((group) => (group === undefined ? [] : [group]));
  const fits = target === 'pairs' ? read.length > 0 && read.every(({ length }) => length === 2) : read.length > 1;
  return fits && read.length === groups.length ? read : undefined;
}
