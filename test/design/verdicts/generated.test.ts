/** A seeded sample of generated designs. generated.validate.ts runs more. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { isNamedRecords, isRecordType } from '../../../design/core/record-types.ts';
import { findTerm } from '../../../design/core/terms.ts';
import { ACTION_TYPES } from '../../../design/framework/actions.ts';
import { CALL_OPTIONS } from '../../../design/framework/calls.ts';
import { COMPONENT_TYPES } from '../../../design/language/component-types.ts';
import { subsystems } from './design-arbitrary.ts';
import { testGeneratedDesigns } from './design-properties.ts';
import { testOpenNetworks } from './open-networks.ts';

describe('generated designs @slow', () => testGeneratedDesigns(2));
testOpenNetworks(6);

test('the generator produces every component type', async () => {
  const types = (await fc.sample(subsystems('a'), { numRuns: 300 })).flatMap(({ components }) =>
    Object.values(components).map(({ type }) => type),
  );
  expect([...new Set(types)].sort()).toEqual(COMPONENT_TYPES.map(({ name }) => name).sort());
});

/** Adds the key of each field that `values` sets, including the fields of nested maps. */
function addUsed(used, prefix, fields, values) {
  for (const [name, value] of Object.entries(values)) {
    const found = findTerm(fields, name);
    if (found === undefined) continue;
    used.add(`${prefix}.${found.name}`);
    if (typeof value !== 'object' || found.type === undefined) continue;
    if (isRecordType(found.type)) addUsed(used, `${prefix}.${found.name}`, found.type.fields, value);
    if (isNamedRecords(found.type))
      for (const entry of Object.values(value))
        addUsed(used, `${prefix}.${found.name}`, found.type.entry.fields, entry);
  }
}

const allFields = (prefix, fields) =>
  fields.flatMap(({ name, type }) => [
    `${prefix}.${name}`,
    ...allFields(`${prefix}.${name}`, isRecordType(type) ? type.fields : isNamedRecords(type) ? type.entry.fields : []),
  ]);

test('the generator sets every call option, action and field of the types that make up a service @slow', async () => {
  const names = [
    'cache',
    'clients',
    'dns',
    'kv store',
    'load balancer',
    'queue',
    'rate limiter',
    'release',
    'server',
    'sql database',
    'workers',
  ];
  const types = COMPONENT_TYPES.filter(({ name }) => names.includes(name));
  const used = new Set();
  for (const { components, actions } of await fc.sample(subsystems('a'), { numRuns: 1_000 })) {
    for (const one of Object.values(components)) {
      const type = types.find(({ name }) => name === one.type);
      if (type !== undefined) addUsed(used, type.name, type.fields, one);
      if (one.calls?.constructor === Object)
        for (const call of Object.values(one.calls)) addUsed(used, 'call', CALL_OPTIONS, call);
    }
    for (const action of actions) addUsed(used, 'action', ACTION_TYPES, action);
  }
  const expected = [
    ...types.flatMap(({ name, fields }) => allFields(name, fields)),
    ...allFields('call', CALL_OPTIONS),
    ...ACTION_TYPES.map(({ name }) => `action.${name}`),
  ];
  expect(expected.filter((name) => !used.has(name))).toEqual([]);
});
