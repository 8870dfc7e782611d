/** Stated cores and threads, and warnings about wrongly exported recordings. */
import { describe, expect, test } from '@jest/globals';
import { fillInto } from '../../../learn/into/index.ts';
import { call, learn, query, server, traces } from './recordings.ts';

const recording = (wait, gap) =>
  traces(
    200,
    () => server('api', 'GET /', 0, 10 + wait, [query('api', 'postgresql', 'SELECT', 10, 10 + wait)]),
    (n) => gap * n,
  );

describe('threads', () => {
  test('can be stated, and have their own comment', () => {
    const { components, text, warnings } = learn(recording(10, 200), { sampling: 0.5, threads: { api: 2, apy: 1 } });
    expect(components.api.threads).toBe(2);
    expect(text).toMatch(/#.*threads.*\n +threads: 2/);
    expect(warnings.filter((one) => one.includes('"apy"'))).toHaveLength(1);
    const existing =
      'question: x\ncomponents:\n  users: { type: clients, rate: 5/s, calls: api }\n  api:\n    type: server\n';
    expect(fillInto(existing, text, 'shop.yaml').text).toMatch(/threads: 2 #.*threads/);
  });

  test.each([0.5, 1])('range down to the stated cores if %d of the traces allow that they are held', (sampling) => {
    const { components } = learn(recording(10, 200), { sampling, cores: { api: 2 } });
    expect(components.api).toMatchObject({ cores: 2, threads: expect.stringMatching(/^\d+ \(2 to unlimited\)$/) });
  });

  test.each([
    ['more requests wait for calls at once', recording(700, 200), 1],
    ['the sampled load could not be served', recording(150, 400), 0.1],
  ])('stay unlimited if %s', (_, spans, sampling) =>
    expect(learn(spans, { sampling, cores: { api: 2 } }).components.api.threads).toBeUndefined(),
  );
});

describe('a warning names', () => {
  const spans = traces(50, () => server('web', 'GET /', 0, 30, [call('web', 'api', 'GET /a', 5, 25)]));
  const scaled = (us) => (one) => ({ ...one, start: Math.round(one.start / us), end: Math.round(one.end / us) });
  test.each([
    ['parent id', (one) => ({ ...one, parent: undefined })],
    ['parent id', (one) => ({ ...one, parent: undefined, trace: one.id })],
    [' milliseconds', scaled(1_000)],
    [' seconds', scaled(1_000_000)],
    ['durations', (one) => ({ ...one, end: one.start + Math.round((one.end - one.start) / 2_000) })],
  ])('%s', (cause, change) => expect(learn(spans.map(change)).warnings.join('\n')).toContain(cause));

  test('nothing for single spans, or for times since the start of a host', () => {
    expect(learn(traces(50, () => server('web', 'GET /', 0, 30))).warnings).toEqual(learn(spans).warnings);
    const shift = 1.7e15 - 2e12;
    const early = spans.map((one) => ({ ...one, start: one.start - shift, end: one.end - shift }));
    expect(learn(early).warnings).toEqual(learn(spans).warnings);
  });
});

test.each([
  ['timeout: 150ms, retries: 2', ['retries: 2']],
  ['timeout: 170ms, retries: 1', ['timeout: 170ms']],
  ['timeout: 149ms, retries: 1', []],
])('--into keeps %s, and warns about %j', (options, kept) => {
  const design = (policy) =>
    `question: x\ncomponents:\n  users: { type: clients, rate: 5/s, calls: { web: { timeout: 60s } } }\n  web: { type: server, calls: [{ api: { ${policy} } }] }\n  api: { type: server }\n`;
  const { text, warnings } = fillInto(design(options), design('timeout: 150ms, retries: 1, backoff: none'), 'a.yaml');
  expect(text).toContain(options);
  expect(warnings).toEqual(kept.map((one) => expect.stringContaining(one)));
});
