/** The steps of a failure show its cause, and leave out what only resembles it. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { explainFailure, shrunkFinding } from '../../bench/steps/runs.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { summariseRun } from '../../reports/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { parseSchedule, pause, replay, reproOf, run } from '../../sim/index.ts';
import bucket from '../fixtures/protocols/bucket.ts';
import redeliver from '../fixtures/protocols/redeliver.ts';
import shop from '../fixtures/protocols/shop.ts';
import stream from '../fixtures/protocols/stream.ts';

const design = (name) =>
  scenarioOf(parseDesign(readFileSync(`test/fixtures/designs/${name}.yaml`, 'utf8'), name).design);
const faultsOf = (name) =>
  parseSchedule(JSON.parse(readFileSync(`test/fixtures/protocols/${name}.faults.json`, 'utf8')));
const stepsOf = (scenario, options) => explainFailure(scenario, { result: run(scenario, options) }).steps;
const textOf = (steps) => steps.flatMap(({ text, changes = [] }) => [text, ...changes]).join('\n');
const nodesOf = (steps) => steps.filter(({ kind }) => kind === 'event' || kind === 'phase').map(({ node }) => node);

test('a late message is a step, and a healthy peer has none', () => {
  const steps = stepsOf(stream);
  expect(textOf(steps)).toMatch(/epoch: 1, upTo: 29.*earlier\nposition\.r2: 3 → 29/);
  expect(textOf(steps.slice(0, -1))).not.toMatch(/r1|no reply/);
});

test('a leader that keeps a counter which others reset shows it', () => {
  expect(textOf(stepsOf(redeliver, { faults: faultsOf('redeliver') }))).toContain('cursor stays 17');
});

test('a lost write shows the actor that replied early, and no cache that it never reached', () => {
  const steps = stepsOf(shop, { seed: '0', faults: faultsOf('shop') });
  expect(textOf(steps.filter(({ node }) => node === 'intake').slice(0, 1))).toMatch(/reply to web1\n.*jobs \(lost\)/);
  expect(nodesOf(steps)).not.toContain('pages');
});

test('an admitted request is not described as an empty read @slow', () => {
  const finding = shrunkFinding(bucket, '3');
  const { steps } = explainFailure(bucket, { result: replay(bucket, finding.repro).result, finding });
  expect(textOf(steps)).not.toContain('nothing');
  expect(finding.message).not.toMatch(/\dus\b/);
});

test('a stale absence shows the refill and the hit, both after the write @long', () => {
  const steps = stepsOf(design('stale-refill'));
  const written = steps.find(({ text }) => text.includes('acknowledges write')).at;
  const ofCache = steps.filter(({ node, text }) => node === 'hot' && text.includes('missing'));
  expect(ofCache.map(({ at }) => at > written)).toEqual([true, true]);
});

test('a stuck consumer group names the setting in its steps, and is counted in the summary', () => {
  const scenario = design('poll-loop');
  expect(textOf(stepsOf(scenario))).toContain('max poll interval');
  const group = summariseRun(run(scenario)).components.find(({ name }) => name === 'group');
  expect(group.exceededPollIntervals).toBeGreaterThanOrEqual(group.jobs.total);
});

test('a wiped primary that leads again is a step, and other keys have none', () => {
  const steps = stepsOf(design('empty-primary'));
  expect(steps.at(-1)).toMatchObject({ kind: 'phase', node: 'store.1' });
  expect(new Set(textOf(steps).match(/\bk\d+/g)).size).toBe(1);
});

test('a short drain shows the end of the drain and the count of failed checks', () => {
  const text = textOf(stepsOf(design('short-drain')));
  expect(text).toMatch(/1 of 2 failed checks[^]*stops after its drain/);
  expect(text).not.toContain('becomes');
});

test('a scenario’s explanation comes only with its own faults', () => {
  const scenario = bundledScenarios.find(({ name }) => name === 'double-charge');
  const own = run(scenario);
  expect(own.explanation).toBe(scenario.explanation);
  expect(replay(scenario, reproOf(own)).result.explanation).toBe(scenario.explanation);
  expect(run(scenario, { faults: [pause({ node: 'c1', at: '1s', for: '1s' })] })).not.toHaveProperty('explanation');
});
