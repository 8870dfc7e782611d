/** An SLO means the same in a design, in `--slo` and in `parseObjective`. */
import { expect, test } from '@jest/globals';
import { withSlos } from '../../../cli/experiment/objectives.ts';
import { capacity, objectiveText, parseObjective, runMetrics } from '../../../sim/index.ts';
import { runDesign, scenarioFrom } from '../../support/run-design.ts';

const SITE = `question: q
duration: 4s
components:
  Users: { type: clients, rate: 30/s, calls: api }
  api: { type: server, cores: 8, service time: 20ms, error rate: 20% }
`;
const scenario = scenarioFrom(SITE);
const checked = (checks) => runDesign(`${SITE}checks: ${JSON.stringify(checks)}`, { seed: '1/1' });

test.each([
  ['goodput >= 10', true],
  ['goodput at least 50/s', false],
  ['throughput > 10 rps for Users', true],
  ['latency.mean < 50ms', true],
  ['latency.mean: under 10 ms', false],
  ['latency.max <= 1s', true],
  ['latency.p99 < 1s', false],
  ['Users/latency.p95<=1s', false],
  ['*/latency.p50 <= 1s', true],
  ['Users/availability >= 0.5', true],
  ['median < 1s', true],
  ['error rate < 1% for Users', false],
  ['ok >= 0', true],
  ['ok ≤ 50%', false],
])('%s is %s everywhere', (text, met) => {
  const { objectives } = withSlos(scenario, {}, [text]);
  expect([parseObjective(text)]).toEqual(objectives);
  expect([parseObjective(objectiveText(objectives[0]))]).toEqual(objectives);
  const probes = capacity(scenario, { seed: '1', load: 'Users.rate', replications: 1, objectives });
  expect([probes.next().value.met, checked([text]).status]).toEqual([met, met ? 'held' : 'violated']);
});

test('a check sees every metric of the result, with the same value', () => {
  const metrics = [...runMetrics(checked([]), { forObjectives: true })].filter(
    ([name, value]) => name !== 'ok' && !Number.isNaN(value),
  );
  const [{ scopes }] = checked(metrics.map(([figure]) => objectiveText({ figure, relation: '>=', limit: 0 }))).verdicts;
  expect(new Map(scopes.map(({ measured }) => [measured.metric, measured.value]))).toEqual(new Map(metrics));
});

test('a metric can be the key of a map, and a strict bound excludes its limit', () => {
  const count = checked([]).operations.filter(({ outcome }) => outcome === 'ok').length;
  const statusOf = (sign) => checked({ goodput: '> 1', 'Users/ok': `${sign} ${count}`, p50: '1s' }).status;
  expect(['<=', '>=', '<', '>'].map(statusOf)).toEqual(['held', 'held', 'violated', 'violated']);
});

test('a metric that the run lacks is undecided', () => expect(checked(['api/nothing <= 1']).status).toBe('undecided'));

test.each(['godput >= 1', 'goodput >= 5ms', 'latency.mean < 5', 'goodput > 1 in every 1s'])('rejects %s', (text) => {
  expect(() => checked([text])).toThrow(/metrics/);
  expect(() => withSlos(scenario, {}, [text])).toThrow(/metrics/);
});
