import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { changedParams } from '../../harness/load/command-text.ts';
import { parseGridArguments } from '../../cli/args/parse-grid.ts';
import { ConfigError, readParams } from '../../sim/index.ts';
import { scenarioIn } from '../design/small-designs.ts';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const DESIGN = `question: x
duration: 4s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, cores: 1 | 2, service time: 10ms, calls: db }
  db: { type: kv store }
faults: [{ crash: api, at: never | 2s, for: 1s }]
`;
const scenario = scenarioIn(DESIGN);

const folder = temporaryFolder('design-parameters');
let file = '';
beforeAll(() => {
  file = join(folder, 'shop.yaml');
  writeFileSync(file, DESIGN);
});

async function json(...args: string[]) {
  const { code, out, err } = await attempt([...args, '--seed', '1', '--json']);
  expect([code, err]).toEqual([0, expect.any(String)]);
  return JSON.parse(out.join('\n'));
}

describe('--grid', () => {
  test.each([
    ['api.cores=1..3:1', [1, 2, 3]],
    ['users.rate=50/s..90/s:20/s', ['50/s', '70/s', '90/s']],
    ['users.rate=1..2/s:0.5', ['1/s', '1.5/s', '2/s']],
    ['api.db.timeout=none,500ms..1.5s:500ms', ['none', '500ms', '1000ms', '1500ms']],
    ['api.service-time=exponential 5ms..10ms:5ms', ['exponential 5ms', 'exponential 10ms']],
    ['users.reads=0%..100%:50%', ['0%', '50%', '100%']],
    ['db.replicas=none,1, async,2,sync', ['none', '1, async', '2,sync']],
    ['db.replicas=none | 1, async', ['none', '1, async']],
    ['users.rate=5/s,[5/s, 9/s from 2s]', ['5/s', '[5/s, 9/s from 2s]']],
    ['api.zones=east,west', ['east', 'west']],
    ['api.service-time=1,5ms', ['1', '5ms']],
  ])('reads %s', (word, values) => {
    expect(Object.values(parseGridArguments([word], scenario.params))).toEqual([values]);
  });

  test.each([
    'users.rate=5/s..9ms:1/s',
    'users.rate=5/s..9/s',
    'api.service-time=2s..1s:1ms',
    'api.service-time=1us..1h:1us',
    'a=1',
  ])('rejects %s', (word) => {
    expect(() => parseGridArguments([word], scenario.params)).toThrow(ConfigError);
  });
});

test('a rerun command includes undeclared parameters', () => {
  const params = readParams(scenario.params, { 'db.work': '1ms' });
  expect({ ...changedParams(scenario, params) }).toEqual({ 'db.service-time': '1ms' });
});

test('sweep varies a field without variants, and its report has a chart @slow', async () => {
  const report = join(folder, 'sweep.html');
  const grid = ['-g', 'users.rate=10/s..30/s:20/s', '-f', 'goodput'];
  const { places } = await json('sweep', file, '-n', '1', ...grid, '-r', `html=${report}`);
  expect(places.map(({ at }) => at)).toEqual([{ 'users.rate': '10/s' }, { 'users.rate': '30/s' }]);
  expect(places[1].figures.goodput.mean).toBeGreaterThan(2 * places[0].figures.goodput.mean);
  expect(readFileSync(report, 'utf8')).toContain('goodput by users.rate');
});

test('compare runs a design without and with its fault @slow', async () => {
  const { first, second } = await json('compare', file, file, '-n', '2', '--with', 'faults.0.at=1500ms', '-f', 'ok');
  expect(first.figures.ok.mean).toBe(1);
  expect(second.figures.ok.mean).toBeLessThan(0.8);
});

test('capacity finds the rate that saturates a server @slow', async () => {
  const slo = ['--slo', 'latency.p50 <= 100ms', '--from', '30/s', '--precision', '0.1'];
  const { answer } = await json('capacity', file, '--load', 'users.rate', '-n', '1', ...slo);
  expect(answer.unit).toBe('/s');
  expect(Math.abs(answer.highest - 100)).toBeLessThan(20);
});

test('journey rejects an invalid value before it runs a step', async () => {
  const { code, err } = await attempt(['journey', file, '-p', 'db.replication-lag=1ms']);
  expect([code, err]).toEqual([2, expect.stringContaining('components.db.replication lag')]);
});

test.each([['run'], ['explain'], ['journey'], ['weak-points'], ['search'], ['sweep']])(
  '%s rejects a `uses` entry that is not a file, at its line',
  async (command) => {
    for (const module of ['"data:text/javascript,export default 1"', './missing.ts']) {
      const path = join(folder, 'uses.yaml');
      writeFileSync(path, `${DESIGN}uses: { own: ${module} }\n`);
      const { code, err } = await attempt([command, path]);
      expect([code, err]).toEqual([2, expect.stringContaining('uses.yaml:8:9')]);
    }
  },
);
