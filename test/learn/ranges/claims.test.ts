/** A learned design claims no more than its recording shows. */
import { describe, expect, test } from '@jest/globals';
import { simulator } from '../../../cli/learn/simulator.ts';
import { distribution } from '../../../design/core/value-types.ts';
import { parseDesign } from '../../../design/index.ts';
import { predict } from '../../../learn/predict/index.ts';
import { compile } from '../../../sim/index.ts';
import { callsOf, expectNear, learn, server, spansOf, traces } from '../model/recordings.ts';
import { PLAIN, record } from './system.ts';

const spansFor = (changes) => spansOf(record({ ...PLAIN, ...changes }).csv);
const learned = (changes) => learn(spansFor(changes), { sampling: changes.sampling });
const meanOf = (text) => compile(distribution.parse(text)).mean;

/** Returns the ends of `3` or `4 (3 to unlimited)`. */
function endsOf(count) {
  const [value, low = value, high = value] = String(count)
    .match(/\d+|unlimited/g)
    .map((one) => Number(one) || Infinity);
  return [low, high];
}

describe('slow spells', () => {
  const spells = (length) => ({ at: 'db', factor: 3, length, share: 0.1 });

  test.each([300, 2000])('of %i ms are no limit @slow', (length) => {
    const { components } = learned({ spells: spells(length), shape: 8 });
    expect(endsOf(components.mysql.cores)[1]).toBe(Infinity);
  });

  test('do not hide a real limit', () => {
    expect(learned({ spells: spells(1000), slots: 2, requests: 800 }).components.mysql.cores).toBe(2);
  });
});

describe('a pool of connections', () => {
  test.each(['transaction', 'query'])('for each %s is found, and its wait is not work @slow', (scope) => {
    const { api, mysql } = learned({
      pool: { size: 4, scope },
      queries: 2,
      query: 30,
      work: 6,
      requests: 800,
    }).components;
    expect(endsOf(api.threads)).toEqual([4, 5]);
    expectNear(meanOf(api['service time']), 6000, 0.15);
    expect([api, mysql].map(({ cores }) => endsOf(cores)[1])).toEqual([Infinity, Infinity]);
  });

  test('is not ruled out if no request waited for it', () => {
    const [low, high] = endsOf(learned({ pool: { size: 9, scope: 'query' }, requests: 300 }).components.api.threads);
    expect([low <= 9, high]).toEqual([true, Infinity]);
  });

  test('does not hide a smaller limit of the database', () => {
    const { mysql } = learned({ pool: { size: 3, scope: 'query' }, slots: 1, requests: 800 }).components;
    expect(mysql.cores).toBe(1);
  });
});

test('the network time of a database does not count against its capacity @slow', () => {
  const { simulate, yaml } = learned({ slots: 1, query: 12, network: 12, requests: 800 });
  expectNear(simulate().mysql.p50Us, 1000 * Number.parseFloat(yaml.recorded.mysql.p50), 0.25);
});

test('a sample names the options that state its limits', () => {
  expect(learned({ sampling: 0.1 }).warnings.join()).toMatch(/--cores api=.*--threads api=/);
});

test.each([100_000, 1_000_000])('start times in steps of %i µs give a warning, and no false overlaps', (step) => {
  const spans = spansFor({ cores: 1, slots: 2, queries: 2, requests: 400, rate: 15 });
  const { components, warnings } = learn(
    spans.map((one) => ({ ...one, start: one.start - (one.start % step), end: one.end - (one.start % step) })),
  );
  const { api, mysql } = components;
  expect(warnings.join()).toContain(`${step / 1000} ms`);
  for (const count of [api.cores, api.threads, mysql.cores]) expect(endsOf(count)).toEqual([1, Infinity]);
  expect(callsOf(api)).toEqual([{ to: 'mysql', times: 2, timeout: '60s' }]);
  expectNear(meanOf(api['service time']), 3000, 0.15);
});

test.each([2, 3, 5])('%i similar times give a narrow distribution and a warning', (count) => {
  const { components, warnings } = learn(traces(count, (n) => server('api', 'GET /', 0, 80 + 9 * n)));
  expect(components.api['service time']).toMatch(/^between 7\d/);
  expect(warnings.join()).toContain('20 requests');
});

describe('a prediction', () => {
  function ask(cores, call, load, rest = '') {
    const text = `question: What if?
duration: 12s
network: { latency: none }
components:
  users: { type: clients, rate: 60/s, calls: { api: { ${call} } } }
  api: { type: server, cores: ${cores}, service time: 10ms }
${rest}`;
    return predict(parseDesign(text, 'test').design, { seed: '1', replications: 5, load }, simulator());
  }

  test.each([
    ['p50: 10ms, p95: 10ms, p99: 10ms', false],
    ['p50: 14ms, p95: 38ms, p99: 50ms', true],
  ])('bounds the capacity only if the replay is no slower than %s', (recorded, isBounded) => {
    const { saturation } = ask(1, 'timeout: 1m', 1, `recorded: { api: { ${recorded} } }`);
    expect(saturation[0].load.high < Infinity).toBe(isBounded);
  });

  test('names the unknown limit that decides it, and does not call the system metastable @slow', () => {
    const { warnings } = ask('unlimited (1 to unlimited)', 'timeout: 200ms, retries: 2', 2);
    expect(warnings[0]).toEqual({ code: 'undetermined', message: expect.stringContaining('--param api.cores=') });
    expect(JSON.stringify(warnings)).not.toContain('metastable');
  });
});
