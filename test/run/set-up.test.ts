/** The validation of a scenario, and the conditions that runs and searches derive from it. */
import { expect, test } from '@jest/globals';
import { DEFAULT_CHECKS } from '../../sim/check/core/default-checks.ts';
import { REPLICATED } from '../../sim/faults/core/replicated.ts';
import { REPLICA_GROUP } from '../../sim/faults/nemesis/topology.ts';
import { always, defineScenario, nemesisOf, run, span, withId } from '../../sim/index.ts';
import { SESSION_SUMMARY } from '../../sim/run/session-summary.ts';
import { EXPERIMENTS } from '../../sim/world/clients/experiment.ts';
import { EXPLORES } from '../../sim/world/clients/request-sequence.ts';
import { errorOf, finalCheck, idle, scenarioOf } from './ticking.ts';

const named = (id, name) =>
  withId(
    id,
    always(name, () => true),
  );

test.each([
  ['title', { title: 'two\nlines' }],
  ['explanation', { explanation: ' ' }],
  ['fixedBy', { fixedBy: 'other' }],
  ['fixedBy[0]', { fixedBy: ['Other'] }],
  ['fixes[1]', { fixes: ['other', 'ticking'] }],
  ['tags', { tags: 'one' }],
  ['tags[1]', { tags: ['one', ''] }],
  ['needs', { needs: null }],
  ['needs.search', { needs: { search: 'all' } }],
  ['needs.report', { needs: { report: 'all' } }],
  ['needs.optionalNodes', { needs: { optionalNodes: ['a', 1] } }],
  ['nemesis.limits', { nemesis: { limits: null } }],
  ['checks', { checks: () => [named('a', 'same'), named('b', 'same')] }],
  ['checks', { checks: () => [named('same', 'a'), named('same', 'b')] }],
])('a scenario with an invalid %s is rejected (%#)', (field, more) => {
  const error = errorOf(() => run(scenarioOf({ a: idle() }, more)));
  expect(error).toMatchObject({ name: 'ConfigError', field: `scenario ticking: ${field}` });
});

test.each([
  ['scenario', () => defineScenario(null)],
  ['scenario.name', () => scenarioOf({}, { name: 'a'.repeat(61) })],
])('an invalid %s is rejected', (field, act) => {
  expect(errorOf(act)).toMatchObject({ name: 'ConfigError', field });
});

test('the longest name, the needs and a duration without a unit reach the result', () => {
  const fields = { needs: { search: 'workload', report: 'maelstrom', optionalNodes: ['a'] } };
  const scenario = scenarioOf({ a: idle() }, { ...fields, name: 'a'.repeat(60), params: { gap: span('1s') } });
  expect(run(scenario, { params: { gap: '250' } })).toMatchObject({ ...fields, params: { gap: 250 } });
});

const process = { signal() {}, start() {} };
const program = idle({ process: { ...process, closeConnection: () => false, resetConnections: () => 0 } });
const SLO = { ...finalCheck('fast', () => 'held'), kind: 'slo' };

test.each([
  ['a seed that asks for it', true, {}],
  ['another seed', false, { seed: '1/r4' }],
  ['nominal latencies', false, { noise: 'nominal' }],
  ['no program', false, { a: idle({ process }) }],
  ['an SLO', false, { own: [SLO] }],
  ['an SLO that a storm skips', false, { own: [SLO], seed: '1/tstorm4' }],
])('with %s, the timing varies: %p', (_name, expected, { a = program, own = [], ...options }) => {
  const scenario = scenarioOf({ a, b: idle() }, { checks: () => [always('safe', () => true), ...own] });
  expect(run(scenario, { seed: '1/tr4', ...options }).hasVariedTiming === true).toBe(expected);
});

const SERVICE = { members: ['a'], takeoverTime: 5 };

test.each([
  [SERVICE, { [REPLICATED]: { ...SERVICE, failOver() {} } }],
  [{ ...SERVICE, elects: true }, { [REPLICATED]: SERVICE }],
  [{ hasProcess: true }, { process }],
  [{ hasProcess: true, hasSockets: true }, program],
  [{ versions: ['v2'] }, { versions: ['v2'] }],
  [{ group: 'db' }, { [REPLICA_GROUP]: 'db' }],
  [{ hasSessions: true }, { [SESSION_SUMMARY]() {} }],
  [{ experiments: true }, { [EXPERIMENTS]() {} }],
  [{ explores: true }, { [EXPLORES]: true }],
])('the topology reports %j', (expected, more) => {
  const [a, plain] = nemesisOf(scenarioOf({ a: idle(more), plain: idle() })).topology.nodes;
  expect(a).toEqual({ ...plain, id: 'a', ...expected });
  for (const field of Object.keys(expected)) expect(plain).not.toHaveProperty(field);
});

test('faults spare load generators and hosted nodes, and drills respect the declared spares', () => {
  const load = { ...program, role: 'client' };
  const prepare = (world) => world.node('hosted', { actor: idle(), component: { name: 'hosted', hostedBy: 'api' } });
  const actors = { api: program, db: program, load, probe: load, custom: idle({ role: 'client' }) };
  const nemesis = nemesisOf(scenarioOf(actors, { prepare, nemesis: { limits: { spare: ['db', 'probe'] } } }));
  expect(nemesis.limits.spare.toSorted()).toEqual(['db', 'hosted', 'load', 'probe']);
  expect(nemesis.loadGenerators).toEqual(['load']);
});

test('the topology has the parameters that shorten a failover', () => {
  const scenario = { ...scenarioOf({ a: idle() }), fastFailover: () => ({ timeout: 1 }) };
  expect(nemesisOf(scenario).topology.fastFailover).toEqual({ timeout: 1 });
});

test('the sessions, route warnings and explored sequences of a load reach the result', () => {
  const sessions = [{ load: 'load' }];
  const routeWarnings = [{ code: 'server-error' }];
  const explored = [{ route: 'GET /' }];
  const load = idle({
    [SESSION_SUMMARY]: () => sessions[0],
    [DEFAULT_CHECKS]: { finish: () => [], warnings: [], routeWarnings },
  });
  const scenario = scenarioOf({ load, a: idle() }, { prepare: (world) => world.explored.push(...explored) });
  expect(run(scenario, { sequences: 'explore' })).toMatchObject({ sessions, routeWarnings, explored });
});
