import { describe, expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';
import { handleRequest } from '../../reports/workbench/worker/handle-request.ts';
import { targetsOf } from '../../sim/faults/core/schedule.ts';
import { nodesInside } from '../../sim/faults/core/targets.ts';
import { profileNamed } from '../../sim/faults/nemesis/profiles.ts';
import { isolate, run, schedule } from '../../sim/index.ts';
import { nemesisOf } from '../../sim/run/topology-of.ts';
import { minimiseFaultsOnly } from '../../sim/search/shrinking/minimise.ts';
import { restrictionsOf } from '../../sim/search/strategies/restrictions.ts';
import { SearchSpace } from '../../sim/search/strategies/search.ts';
import { designIn, problemPlaces, scenarioIn } from './small-designs.ts';

const SHOP = `duration: 3s
components:
  users: { type: clients, rate: 10/s, reads: 50%, calls: lb }
  lb: { type: load balancer, embedded: yes, calls: api }
  api: { type: server, instances: 3 | 1, zones: [a, b, c], calls: db }
  db: { type: kv store, replicas: "2, sync", zones: [a, b, c] }
checks: { writes: never lost }
`;
const limited = (limits: string, source = SHOP): string => `${source}limits: { ${limits} }\n`;
const limitsOf = (source: string, params = {}) => nemesisOf(scenarioIn(source), params).declared;

function generated(source: string, strategy: string, profile: string, count = 12) {
  const search = new SearchSpace(scenarioIn(source), { seed: '1', strategy, profile: profileNamed(profile) });
  return Array.from({ length: Math.min(count, search.size) }, (_, i) => search.trial(i).faults).flat();
}

describe('spare', () => {
  test.each([
    ['db', ['db.1', 'db.2', 'db.3']],
    ['api.2', ['api.2']],
    ['[api.1, db.operator, api]', ['api.1', 'db.operator', 'api.2', 'api.3']],
  ])('%s stands for its nodes, which the summary of a search lists', (names, nodes) => {
    const nemesis = nemesisOf(scenarioIn(limited(`spare: ${names}`)));
    expect(restrictionsOf(nemesis, nemesis.profiles).sparedNodes).toEqual(nodes);
  });

  test.each(['kafka', 'partitioned log'])('the name of a %s stands for its brokers', (type) => {
    const source = `components: { users: { type: clients, rate: 5/s, calls: log }, log: { type: ${type} } }\n`;
    expect(limitsOf(limited('spare: log', source)).spare).toEqual(['log.brokers.1', 'log.brokers.2', 'log.brokers.3']);
  });

  test.each([
    ['random', 'crashes'],
    ['random', 'zones'],
    ['reactive', 'crashes'],
    ['storm', 'crashes'],
    ['systematic', 'crashes'],
  ])('the %s strategy with the profile %s targets a node only if it is not spared', (strategy, profile) => {
    const { nodes } = nemesisOf(scenarioIn(SHOP)).topology;
    const targetsIn = (source: string): string[] =>
      generated(source, strategy, profile).flatMap((fault) =>
        fault.kind === 'zone-outage' ? nodesInside(fault, nodes).map(({ id }) => id) : targetsOf(fault),
      );
    const [target] = targetsIn(SHOP).filter((id) => id !== 'users');
    const targets = targetsIn(limited(`spare: ${target}`));
    expect(targets).not.toContain(target);
    expect(targets.length).toBeGreaterThan(0);
  });

  test('the search of the workbench respects it', () => {
    const source = `duration: 4s
components: { users: { type: clients, rate: 20/s, calls: api }, api: { type: server } }
checks: { availability: 99% }
`;
    const findingIn = (text: string) => {
      const heard = [];
      handleRequest({ kind: 'hunt', runs: 20, document: { file: 'a.yaml', name: 'a', text } }, (one) =>
        heard.push(one),
      );
      return heard.find(({ kind }) => kind === 'hunted').found;
    };
    expect(findingIn(source).faults).toMatchObject([{ on: 'api' }]);
    expect(findingIn(limited('spare: api', source))).toBeUndefined();
  });

  test('an instance follows the number of instances that a parameter selects', () => {
    expect(limitsOf(limited('spare: api.1'), { 'api.instances': '1' }).spare).toEqual(['api']);
    expect(limitsOf(limited('spare: db.1'), { 'db.replicas': 'none' }).spare).toEqual(['db']);
    expect(() => limitsOf(limited('spare: db.3'), { 'db.replicas': '1' })).toThrow('limits.spare');
  });
});

describe('must heal', () => {
  const permanentKinds = (source: string): string[] => [
    ...new Set(generated(source, 'random', 'partitions', 60).flatMap(({ kind, stays }) => (stays ? kind : []))),
  ];

  test('only the listed types are never permanent', () => {
    expect(permanentKinds(SHOP)).toEqual(expect.arrayContaining(['isolate', 'partition-one-way']));
    const kinds = permanentKinds(limited('must heal: [Asymmetric Partition, partition]'));
    expect(kinds).toContain('isolate');
    expect(kinds).not.toContain('partition-one-way');
    expect(kinds).not.toContain('partition');
  });

  test('no fault is permanent with `all`', () => {
    expect(permanentKinds(limited('must heal: all'))).toEqual([]);
  });

  test('shrinking does not turn a permanent fault into a type that must heal', () => {
    const source = `duration: 8s
components: { users: { type: clients, rate: 20/s, calls: api }, api: { type: server } }
checks: { recovery: within 1s }
`;
    const trial = { seed: '1', params: {}, faults: schedule([isolate({ node: 'api', at: '3s', stays: true })]) };
    const shrunk = (text: string) =>
      minimiseFaultsOnly(scenarioIn(text), trial, { property: 'recovery', budget: 20 }).trial.faults[0];
    expect(shrunk(source).kind).not.toBe('isolate');
    expect(shrunk(limited('must heal: partition one way', source))).toMatchObject({ kind: 'isolate', stays: true });
  });
});

test('limits are parameters', () => {
  const params = { 'limits.spare': 'api.1,db.2', 'limits.must-heal': 'disk full' };
  const usual = { maxSloFailures: 1 };
  expect(limitsOf(SHOP, params)).toEqual({ ...usual, spare: ['api.1', 'db.2'], mustHeal: ['disk-full'] });
  expect(limitsOf(limited('spare: db'), { 'limits.spare': 'none' })).toEqual(usual);
  expect(limitsOf(limited('spare: db | api.1'), { 'limits.spare': 'api.1' })).toEqual({ ...usual, spare: ['api.1'] });
  expect(() => limitsOf(SHOP, { 'limits.spare': 'dbb' })).toThrow('did you mean db?');
});

test('limits change neither a run nor its own faults, and a design without them stores none', () => {
  const source = `${SHOP}faults: [{ crash: db.1, at: 2s }]\n`;
  const digestOf = (text: string): string => run(scenarioIn(text)).digest;
  expect(digestOf(limited('spare: db, must heal: all', source))).toBe(digestOf(source));
  expect(designIn(source)).not.toHaveProperty('limits');
});

test.each([
  ['spare: [api, dbb]', 'spare', 'did you mean db?'],
  ['spare: api.4', 'spare', 'api.3'],
  ['spare: "*"', 'spare', 'unknown component'],
  ['spare: []', 'spare', 'a list'],
  ['spar: db', 'spar', 'did you mean spare?'],
  ['must heal: disk ful', 'must heal', 'did you mean disk full?'],
  ['must heal: destroy', 'must heal', 'no duration'],
])('`%s` is an error at its line', (limits, key, advice) => {
  expect(problemPlaces(limited(limits))).toEqual([expect.stringMatching(new RegExp(`^8:\\d+ limits.${key}$`))]);
  expect(parseDesign(limited(limits), 'a').problems[0].message).toContain(advice);
});

test.each([
  ['spare: lb', ['limits.spare']],
  ['must heal: traffic spike', ['limits.must heal']],
  ['spare: [db, api.3], must heal: crash', []],
])('`%s` has warnings for the entries that exclude nothing', (limits, paths) => {
  const { problems, warnings } = parseDesign(limited(limits), 'a');
  expect([problems, warnings.map(({ path }) => path)]).toEqual([[], paths]);
});
