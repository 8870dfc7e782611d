/** The target of a fault in a YAML design: the value of the key that names the fault type. */
import type { FaultDesign } from '../core/design.ts';
import type { ValueType } from '../core/value-types.ts';

/** The form of a target. With `nodes`, each node gets its own fault; with `together`, one fault covers them all. */
export type FaultTarget = 'nodes' | 'together' | 'link' | 'sides' | 'pairs' | 'zone' | 'region' | 'clients';

export const targetType = (target: FaultTarget): ValueType<FaultDesign['on']> => ({
  expected: EXPECTED[target],
  schema: target === 'sides' || target === 'pairs' ? GROUPS : NAMES,
  isList: true,
  parse: (given) => parseTarget(given, target),
});

const NAMES = { anyOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' }, minItems: 1 }] };
const GROUPS = { type: 'array', items: NAMES, minItems: 1 };

const EXPECTED: Readonly<Record<FaultTarget, string>> = {
  nodes: 'a component, an instance such as `api.1`, or a list of them',
  together: 'a list of components or instances',
  clients: 'a client group, or a list of them',
  link: 'two components, such as `api -> database`; `*` stands for all nodes',
  sides: 'two or more sides, such as `[[database.1], [database.2, api]]`; `*` stands for all other nodes',
  pairs: 'a list of pairs, such as `[[api.1, database.1]]`',
  zone: 'a zone',
  region: 'a region',
};

const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';
const listOf = (given: unknown): readonly string[] | undefined => {
  const all = Array.isArray(given) ? given : [given];
  return all.length > 0 && all.every(isText) ? all.map((name) => name.trim()) : undefined;
};

function parseTarget(given: unknown, target: FaultTarget): FaultDesign['on'] | undefined {
  if (target === 'link') {
    const ends = isText(given) ? given.split(/\s*(?:->|→)\s*|\s+to\s+/) : Array.isArray(given) ? given : [];
    return ends.length === 2 && ends.every(isText) ? ends : undefined;
  }
  if (target !== 'sides' && target !== 'pairs') return listOf(given);
  const groups = Array.isArray(given) ? given.map(listOf) : [];
  const valid = groups.flatMap((group) => (group === undefined ? [] : [group]));
  const fits = target === 'pairs' ? valid.length > 0 && valid.every(({ length }) => length === 2) : valid.length > 1;
  return fits && valid.length === groups.length ? valid : undefined;
}
