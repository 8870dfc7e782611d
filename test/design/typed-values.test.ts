/** Values and keys as people type them. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { findTerm } from '../../design/core/terms.ts';
import { count, rateLimit } from '../../design/core/value-types.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { COMPONENT_TYPES, fieldsOfType } from '../../design/language/component-types.ts';
import { s } from '../../sim/index.ts';

const parsed = (fields, rest = '') =>
  parseDesign(
    `question: q\ncomponents:\n  it: { ${fields} }\n  api: { type: server }\n  u: { type: clients, rate: 1/s, calls: api }\n${rest}`,
    'design',
  );

const CLIENTS = 'type: clients, calls: api';
const LIMITER = 'type: rate limiter, calls: api';

test.each([
  [CLIENTS, 'rate: 10k/s', 'rate: 10000/s'],
  [CLIENTS, 'rate: 1.1k rps', 'rate: 1100/s'],
  [CLIENTS, 'rps: 2k', 'rate: 2000/s'],
  [CLIENTS, 'rate: 120 req/min', 'rate: 2/s'],
  [CLIENTS, 'rate: 120 RPM', 'rate: 2/s'],
  [CLIENTS, 'rate: 120 requests per minute', 'rate: 2/s'],
  [CLIENTS, 'rate: 8.64M/day', 'rate: 100/s'],
  [CLIENTS, 'rate: 1,000/s, keys: 1,000,000', 'rate: 1000/s, keys: 1000000'],
  [CLIENTS, 'rate: [1,000/s, 2,500/s from 3 seconds]', 'rate: [1000/s, 2500/s from 3s]'],
  [LIMITER, 'rate: 10r/s', 'rate: 10/s'],
  [LIMITER, 'rate: 5 per 15 minutes', 'rate: 5/900s'],
  [LIMITER, 'rate: [1k/day, 5/15min from 2s]', 'rate: [1000/24h, 5/15m from 2s]'],
  ['type: cache', 'ttl: 1d, capacity: 1M', 'ttl: 24h, capacity: 1000000'],
  ['type: cache', 'writePolicy: writeThrough, serviceTime: 50µs', 'write policy: write through, service time: 50us'],
  ['type: server', 'zones: [1,100], instances: 2', 'zones: [1, 100], instances: 2'],
  ['type: QuorumStore', 'readQuorum: 1', 'read quorum: 1'],
  ['type: kafka', 'min.insync.replicas: 3', 'min in sync replicas: 3'],
  ['type: etcd', 'election_timeout_ms: 2500', 'election timeout: 2.5s'],
])('%s: `%s` is `%s`', (type, typed, plain) => {
  const { design, problems } = parsed(`${type}, ${typed}`);
  expect(problems).toEqual([]);
  expect(design.ambiguous).toBeUndefined();
  expect(design.components).toEqual(parsed(`${type}, ${plain}`).design.components);
});

test('a time limit can be a comparison', () => {
  expect(parsed('type: dynamo', 'checks: { convergence: < 3s }').design.checks[0].value).toBe(s(3));
});

test.each(['1/0s', '1.5/s', '1,00,0/s', '1.2.3k/s', 'k/s', '5/15'])('the limit %s is rejected', (text) => {
  expect(rateLimit.parse(text)).toBeUndefined();
});

test('every form of an amount and a window has its value', async () => {
  const units = fc.constantFrom(
    ['ms', 0.001],
    ['s', 1],
    [' secs', 1],
    ['m', 60],
    [' minutes', 60],
    ['hr', 3_600],
    [' days', 86_400],
  );
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 1e9 }),
      fc.integer({ min: 1, max: 999 }),
      units,
      (rate, length, [unit, seconds]) => {
        for (const amount of [rate.toLocaleString('en-US'), `${rate / 1e3}k`, `${rate / 1e6}M`]) {
          expect(count.parse(amount)).toBe(rate);
          expect(rateLimit.parse(`${amount}/${length}${unit}`)).toEqual({ rate, per: s(length * seconds) });
        }
      },
    ),
  );
});

test('every type and field can be written in camel case', () => {
  for (const terms of [COMPONENT_TYPES, ...COMPONENT_TYPES.map(fieldsOfType)])
    for (const spelling of terms.flatMap((one) => [one.name, one.key, ...one.synonyms]))
      expect(
        findTerm(
          terms,
          spelling.replaceAll(/ (.)/g, (_, first) => first.toUpperCase()),
        ),
      ).toBe(findTerm(terms, spelling));
});

const ambiguities = (fields, params = {}) =>
  scenarioOf(parsed(fields).design)
    .warnings(params)
    .filter(({ code }) => code === 'ambiguous-value')
    .map(({ message }) => message);

test.each([
  [`${LIMITER}, rate: 1.000/s`, /\b1 or 1000\b/],
  [`${CLIENTS}, rps: 1.500`, /\b1\.5 or 1500\b/],
  ['type: cache, capacity: 10.000', /\b10 or 10000\b/],
  ['type: server, calls: { api: { fan out: 3 } }', /parallel/],
  ['type: redis, replicas: 2', /instances/],
  ['type: kv store, replicas: 1, read preference: secondary', /replicas/],
])('`%s` is accepted with a warning', (fields, readings) => {
  expect(ambiguities(fields)).toEqual([expect.stringMatching(readings)]);
});

test.each([
  `${CLIENTS}, rate: 0.500/s`,
  `${CLIENTS}, rate: 47.125/s`,
  `${CLIENTS}, rate: [1/s, 2/s from 1.500s]`,
  'type: server, service time: 1.500ms',
  'type: server, calls: { api: { fan out: 3, parallel: yes } }',
  'type: server, calls: { api: { times: 3 } }',
])('`%s` is not ambiguous', (fields) => {
  expect(ambiguities(fields)).toEqual([]);
});

test('a parameter can add or remove the warning', () => {
  expect(ambiguities('type: cache, capacity: 10.000', { 'it.capacity': '10k' })).toEqual([]);
  expect(ambiguities('type: cache', { 'it.capacity': '10.000' })).toHaveLength(1);
});

test.each(['capacity: 1.500', 'ttl: 1,500s'])('the error for `%s` names both readings', (field) => {
  expect(parsed(`type: cache, ${field}`).problems).toMatchObject([
    { message: expect.stringMatching(/\b1\.5 or 1500\b/) },
  ]);
});

test.each(Object.entries({ '500m': 1, '1m': 1, '2000m': 2, '2.5': 3 }))('`cores: %s` suggests %d', (text, cores) => {
  expect(parsed(`type: server, cores: ${text}`).problems[0].message).toMatch(new RegExp(`millicores.* ${cores}\\b`));
});
