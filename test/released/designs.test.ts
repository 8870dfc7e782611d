/** YAML keys, enum values, check names and metric names of the releases since 0.2.0. */
import { describe, expect, test } from '@jest/globals';
import { runMetrics, run, type RunResult, type Scenario } from 'orrery';
import { designSchema, parseDesign, scenarioOf } from 'orrery/design';
import { stringify } from 'yaml';
import { SETTINGS } from '../../compose/settings/settings-schema.ts';
import { composeSchema } from '../../scripts/compose-schema.mjs';
import { withShortTimers } from '../support/short-timers.ts';
import { checkNames, metricNames, missing, released, RELEASES, schemaNames } from './surface.ts';

interface Design {
  readonly parts: Readonly<Record<string, object>>;
  readonly promises?: object;
}

const designs = released<Record<string, Design>>('designs.yaml');
const { components, faults } = released<{ components: [string, string, object][]; faults: object[] }>('fields.yaml');
const names = released<{ checks: Record<string, string[]>; metrics: string[]; figures: string[] }>(
  'design-results.json',
);

function load(design: object, prepare = (one) => one): Scenario {
  const reading = parseDesign(stringify(design, { aliasDuplicateObjects: false }), 'released');
  expect(reading.problems).toEqual([]);
  return scenarioOf(prepare(reading.design));
}

const withOneStepLess = (path: string): string[] =>
  path.split('/').map((_, i, steps) => steps.toSpliced(i, 1).join('/'));

/** Returns the released keys and enum values that a JSON Schema lacks, each with its path. */
function lostNames(schema: unknown, list: Record<string, string[]>): string[] {
  const current = [...schemaNames(schema)];
  // A list has the names below a field's old spelling under the path without that field.
  const namesAt = (path: string): string[] =>
    current.flatMap(([at, names]) => ([at, ...withOneStepLess(at)].includes(path) ? [...names] : []));
  return Object.entries(list).flatMap(([all, paths]) =>
    paths.flatMap((path) => missing(all.split('|'), namesAt(path)).map((name) => `${path}: ${name}`)),
  );
}

describe('YAML keys', () => {
  test.each(RELEASES.slice(1))('the schema has every key and enum value of release %s', (release) => {
    expect(lostNames(designSchema(), released('yaml-names.json', release))).toEqual([]);
  });

  test.each(RELEASES.slice(2))('x-orrery has every key of release %s', (release) => {
    expect(lostNames(composeSchema(SETTINGS), released('compose-names.json', release))).toEqual([]);
  });

  test.each(components)('%s: %s accepts %j', (name, component, fields) => {
    const design = designs[name] as Design;
    load({ ...design, parts: { ...design.parts, [component]: { ...design.parts[component], ...fields } } });
  });

  test.each(faults)('the fault %j is accepted', (fault) => {
    load({ ...designs['site'], faults: [fault] });
  });

  test('seed, network and expect are accepted', () => {
    const network = { latency: '1ms', 'between zones': '2ms', 'between regions': '30ms' };
    expect(load({ ...designs['site'], seed: 'fixed', network, expect: { broken: ['latency'] } }).seed).toBe('fixed');
  });

  test('a custom component is accepted with uses and with', () => {
    const parts = { users: { is: 'clients', rate: '1/s', calls: 'own' }, own: { is: 'custom', with: { size: 1 } } };
    load({ question: 'Does it load?', uses: { custom: './custom.ts' }, parts });
  });

  test('a field with variants is a parameter named after its component and field', () => {
    const users = { is: 'clients', rate: '1/s', calls: { web: { retries: '0 | 1' } } };
    const web = { is: 'server', calls: { data: { 'cached in': 'memory' } } };
    const parts = {
      users,
      web,
      memory: { is: 'cache', 'on miss': 'one loads | everybody loads' },
      data: { is: 'store' },
    };
    const params = { 'users.web.retries': '1', 'memory.on-miss': 'everybody loads' };
    const scenario = load({ question: 'Which variant runs?', run: '2s', parts });
    expect(run(scenario, { seed: 'released', params }).params).toMatchObject(params);
  });
});

describe('results', () => {
  const results = new Map<string, RunResult>();
  const resultOf = (name: string): RunResult => {
    const result = results.get(name) ?? run(load(designs[name] as Design), { seed: 'released' });
    results.set(name, result);
    return result;
  };

  test.each(Object.entries(names.checks))('%s has the checks %j', (name, checks) => {
    expect(missing(checks, checkNames(resultOf(name)))).toEqual([]);
  });

  test('metrics that no bundled scenario records keep their names', () => {
    // Some count expired timeouts, which were shorter by default.
    const hasty = Object.values(designs).map((one) => run(load(one, withShortTimers), { seed: 'released' }));
    expect(missing(names.metrics, hasty.flatMap(metricNames))).toEqual([]);
  });

  test('the metrics of sweep, compare and capacity keep their names', () => {
    const ofNodes = ['*/ok', 'users/ok', 'users/latency.p99', '*/latency.mean', 'web.1/cpu.busy.mean'];
    expect(missing([...names.figures, ...ofNodes], runMetrics(resultOf('site')).keys())).toEqual([]);
  });
});
