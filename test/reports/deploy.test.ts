import { beforeAll, expect, test } from '@jest/globals';
import { faultRole } from '../../explain/facts/fault-role.ts';
import { faultWindow } from '../../explain/facts/fault-window.ts';
import { headline } from '../../explain/facts/headline.ts';
import { formatResponse } from '../../explain/base/operation-text.ts';
import { stepsOf } from '../../explain/trace/steps.ts';
import { mapOf } from '../../reports/map/map-data.ts';
import { linkAt, partAt } from '../../reports/map/snapshot.ts';
import { notEvaluatedTexts } from '../../reports/search/finding-text.ts';
import { ms, s } from '../../sim/index.ts';
import { simulate } from '../programs/simulate.ts';

const run = (setup, options) => simulate('test/reports/deploy', `setups.ts#${setup}`, options);
let result;
beforeAll(async () => {
  result = await run('availability', { record: true });
}, 120_000);

test('the map does not count the requests in flight at the end as failures', () => {
  const map = mapOf(result);
  const users = map.parts.find(({ name }) => name === 'users');
  expect(result.operations.some(({ outcome }) => outcome === 'pending')).toBe(true);
  for (let at = s(3.5); at <= map.end; at += ms(20)) expect(partAt(map, users, at).tone).toBe('calm');
  expect(map.opening).toBeLessThan(s(3));
  expect(map.opening).toBeGreaterThanOrEqual(s(2));
});

test('the map shows the requests of a load generator, and the unit of packets', () => {
  const map = mapOf(result);
  expect(map.links.map(({ sent }) => sent.reduce((a, b) => a + b))).toEqual([result.operations.length]);
  expect(linkAt(map, map.links[0], s(1.5)).said).toMatch(/^\d+ requests\/s$/);
  const withoutRequests = mapOf({ ...result, operations: [] });
  expect(linkAt(withoutRequests, withoutRequests.links[0], s(1.5)).said).toMatch(/^\d+ packets\/s$/);
});

test('an availability SLO is violated when the first request fails, after the fault', () => {
  const told = headline(result);
  expect(told.verdict.witness.at).toBeLessThan(s(2));
  expect(told.at).toBeGreaterThanOrEqual(s(2));
  expect(faultRole(result.faults[0], told).inForce).toBe(true);
  const kinds = stepsOf(result).map(({ kind }) => kind);
  expect(kinds.filter((kind) => kind === 'fault' || kind === 'violation')).toEqual(['fault', 'violation']);
});

test('a latency SLO is violated when the first request becomes late', async () => {
  const late = await run('latency');
  expect(headline(late).at).toBe(late.operations[0].invokedAt + ms(100));
});

test('only a lasting fault without an end is shown as lasting to the end', () => {
  const [fault] = result.faults;
  expect(faultWindow(fault, result)).toBe('at 2.000 s');
  expect(faultWindow(fault, { schedule: [{ id: fault.id, kind: 'crash' }] })).toBe('2.000 s to the end');
});

test('an error response is not described as no response', () => {
  expect(formatResponse({ outcome: 'info', error: 'status 502' })).not.toContain('no response');
  for (const error of [undefined, 'timeout', 'ECONNRESET'])
    expect(formatResponse({ outcome: 'info', error })).toContain('no response');
});

test('a search gives the reason why a check was not evaluated', () => {
  const mixes = { crash: { runs: 3, begun: 70, ok: 0 }, slow: { runs: 1, begun: 80, ok: 80 } };
  expect(notEvaluatedTexts({ coverage: { unjudged: { linearizable: 3 }, mixes } })).toEqual([
    expect.stringMatching(/no operation succeeded.* 3 schedules/),
  ]);
});
