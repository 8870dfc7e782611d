/** The summary and the steps show what decides a run, in the order of cause and effect. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { headline } from '../../explain/facts/headline.ts';
import { datedHeadline } from '../../explain/trace/dated-headline.ts';
import { stepsOf } from '../../explain/trace/steps.ts';
import { summariseRun } from '../../reports/index.ts';
import { clientTable } from '../../reports/summary/tables.ts';
import { s } from '../../sim/index.ts';
import { runDesign, runLines, scenarioFrom } from '../support/run-design.ts';

const textOf = (name) => readFileSync(`test/fixtures/designs/${name}.yaml`, 'utf8');

test('requests that hang have a column, and those that are merely in flight do not @slow', () => {
  const text = textOf('hung-requests');
  const result = runDesign(text);
  const summary = summariseRun(result);
  expect(summary.clients[0].hung).toBe(result.verdicts[0].witness.facts.errors);
  expect(clientTable(summary).header).toContain('hung');
  const slow = summariseRun(runDesign(text.replace(/faults.*/, '').replace('server,', 'server, latency: 2s,')));
  expect(slow.clients[0].requests.open).toBeGreaterThan(0);
  expect(clientTable(slow).header).not.toContain('hung');
});

test.each(['availability: 98%', 'p99: 100ms'])('each ejection is a step under %s @slow', (check) => {
  const text = textOf('all-backends-ejected').replace('availability: 98%', check);
  const steps = stepsOf(runDesign(text, { seed: 'i1', record: true }));
  const ejected = steps.flatMap((step) => /ejects (app\.\d)/.exec(step.text)?.[1] ?? []);
  expect(ejected).toEqual(['app.1', 'app.2']);
});

test('users who are sent to a distant edge get a hint, which fixes the design @slow', () => {
  const text = textOf('far-edge');
  const codes = (design) =>
    scenarioFrom(design)
      .warnings({})
      .map(({ code }) => code);
  expect(codes(text)).toEqual(['distant-instances']);
  const fixed = text.replace('calls: edge', 'calls: { edge: { prefer: same region } }');
  expect([codes(fixed), runDesign(fixed).status]).toEqual([[], 'held']);
  expect(codes(text.replace('region: eu,', 'region: asia,'))).toEqual([]);
  expect(codes(text.replace('instances: 2, region: [eu, us]', 'instances: 2, region: eu'))).toEqual([]);
});

describe('a violation follows the fault that it needs', () => {
  test('after a cold start, and the step names the connection limit @slow @long', () => {
    const result = runDesign(textOf('dated-before-its-fault'), { seed: 'i2', record: true });
    const steps = stepsOf(result);
    expect(steps[0].kind).toBe('fault');
    expect(datedHeadline(result).at).toBeGreaterThan(s(5));
    expect(steps.find(({ text }) => text.includes('aborts')).text).toContain('connection limit');
  });

  // About 3 % of the requests and of the jobs fail throughout the run.
  const parts = [
    'users: { type: clients, rate: 60/s, reads: 0%, calls: { api: { timeout: 1m } } }',
    'api: { type: server, error rate: 3%, calls: { jobs: { timeout: 1m } } }',
    'jobs: { type: queue, visibility timeout: 1s }',
    'crew: { type: workers, queue: jobs, concurrency: 8, error rate: 3% }',
  ];

  test.each([
    ['availability: 85%', 'crash: jobs, at: 6s'],
    ['availability: 70% in every 5s', 'crash: jobs, at: 6s'],
    ['error rate: < 20% in every 5s', 'brown out: api, probability: 100%, at: 6s, for: 2s'],
    ['latency: p80 < 200ms in every 5s', 'pause: api, at: 6s, for: 2s'],
    ['latency: p90 < 200ms for jobs', 'pause: jobs, at: 6s, for: 2s'],
    ['queue delay: p80 < 200ms in every 5s', 'pause: crew, at: 6s, for: 2s'],
    ['completion time: p80 < 200ms in every 5s', 'pause: crew, at: 6s, for: 2s'],
  ])('for %s @slow', (check, fault) => {
    const result = runLines({ parts, promises: [check], faults: [fault], seconds: 12 });
    expect(result.status).toBe('violated');
    expect(headline(result).at).toBeGreaterThanOrEqual(s(6));
  });
});
