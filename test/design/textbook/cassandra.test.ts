/** The behaviour that the documentation of Apache Cassandra describes. */
import { expect, test } from '@jest/globals';
import { parseDesign } from '../../../design/index.ts';
import { ring, WRITERS } from './rings.ts';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

const cassandra = (fields, ...rest) => ring(`cassandra, ${fields}`, ...rest);
const each = (variants, ...rest) => variants.map((fields) => statusOf(cassandra(fields, ...rest)));

const SPLIT = 'faults: [{ partition: [[db.1, db.2, db.3], [db.4, db.5, db.6]], at: 2s, for: 4s }]';

test('hints do not count towards a quorum, unless it is sloppy', () => {
  const variants = ['nodes: 6, sloppy quorum: yes', 'nodes: 6, hinted handoff: yes'];
  expect(each(variants, 'reads: never stale', SPLIT)).toEqual(BOTH_WAYS);
});

test('on the neutral type too, hinted handoff leaves the quorum strict', () => {
  const texts = ['', ', sloppy quorum: yes', ', sloppy quorum: no'].map((more) =>
    ring(`dynamo, nodes: 6, hinted handoff: yes${more}`, 'reads: never stale', SPLIT),
  );
  expect(texts.map(statusOf)).toEqual(['held', ...BOTH_WAYS]);
  expect(texts.map((text) => parseDesign(`question: q${text}`, 'design').warnings.length)).toEqual([0, 0, 0]);
});

test.each([
  ['nodes: 3', 'crash', 'held'],
  ['conflicts: version vectors', 'crash', 'held'],
  ['hinted_handoff_enabled: false', 'crash', 'violated'],
  ['max_hint_window: 200ms', 'kill', 'violated'],
  ['repair after crash: no', 'crash', 'violated'],
  ['repair after crash: no', 'kill', 'held'],
  ['nodes: 3', 'wipe', 'violated'],
  ['anti entropy: 5s', 'wipe', 'held'],
])('with `%s`, convergence after a %s is %s', (fields, fault, status) => {
  const more = `duration: 18s\nfaults: [{ ${fault}: db.3, at: 2s, for: 1s }]`;
  expect(statusOf(cassandra(fields, 'convergence: within 12s', more, WRITERS))).toBe(status);
});

test.each([
  ['nodes: 3', 'crash', 'violated'],
  ['nodes: 3', 'kill', 'held'],
  ['commitlog_sync: batch', 'crash', 'held'],
  ['commitlog_sync_period: 500ms', 'crash', 'held'],
])('with `%s`, durability through a %s of all nodes is %s', (fields, fault, status) => {
  const faults = `faults: [{ ${fault}: db, at: 5s, for: 1s }]`;
  expect(statusOf(cassandra(fields, 'writes: never lost', faults, WRITERS))).toBe(status);
});

test('slow replicas fail a request only after its timeout', () => {
  const variants = ['write_request_timeout: 100ms', 'read_request_timeout: 100ms', 'nodes: 3'];
  const faults = 'faults: [{ link delay: db -> db, by: 150ms, at: 1s, for: 6s }]';
  expect(each(variants, 'availability: 97%', faults)).toEqual(['violated', ...BOTH_WAYS]);
});

test('a speculative retry hides a silent replica', () => {
  const variants = ['speculative_retry: NONE', 'speculative_retry: 99p'];
  const faults = 'faults: [{ partition partial: [[db.1, db.2]], at: 2s, for: 4s }]';
  expect(each(variants, 'availability: 97%', faults, 'reads: 100%')).toEqual(BOTH_WAYS);
});

test.each([
  ['w: three', 'w: two', 'db.3'],
  ['replicas: 1, w: ONE', 'replicas: 1, w: ANY', 'db.3'],
  [
    'nodes: 6, regions: [e, w], w: EACH_QUORUM',
    'nodes: 6, regions: [e, w], rf: 3, w: LOCAL_QUORUM',
    '[db.1, db.2, db.4]',
  ],
  ['nodes: 6, regions: [e, w], w: LOCAL_QUORUM', 'nodes: 6, regions: [e, w], w: LOCAL_ONE', '[db.1, db.3]'],
])('writes fail with `%s` and succeed with `%s` while %s is down', (strong, weak, down) => {
  const faults = `faults: [{ kill: ${down}, at: 500ms, for: 7s }]`;
  expect(each([strong, weak], 'availability: 95%, writes: never lost', faults, 'reads: 0%, region: e')).toEqual(
    BOTH_WAYS,
  );
});

test('a local quorum stays in its region', () => {
  const variants = ['rf: 6', 'r: LOCAL_QUORUM, w: LOCAL_QUORUM'].map((one) => `nodes: 6, regions: [e, w], ${one}`);
  const checks = 'latency: p95 < 20ms, reads: never stale';
  expect(each(variants, checks, 'network: { between regions: 40ms }', 'reads: 50%, region: e')).toEqual(BOTH_WAYS);
});

test.each(['last write wins', 'version vectors'])(
  'with %s, a joining node serves no reads without its keys',
  (rule) => {
    const variants = ['auto_bootstrap: false', 'nodes: 3'].map(
      (one) => `${one}, conflicts: ${rule}, streaming rate: 3/s`,
    );
    const actions = 'actions: [{ scale: db, to: 7, at: 3s }]';
    expect(
      each(variants, 'reads: never stale, writes: never lost', actions, 'keys: 20, skew: uniform, reads: 70%'),
    ).toEqual(BOTH_WAYS);
  },
);

test('a decommission takes as long as its keys need', () => {
  const more = 'actions: [{ scale: db, to: 1, at: 4s }]\nfaults: [{ destroy: db.2, at: 6s }]';
  const results = [10, 100].map((rate) =>
    simulate(cassandra(`nodes: 2, rf: 1, streaming rate: ${rate}/s`, 'writes: never lost', more, WRITERS)),
  );
  expect(results.map(({ status }) => status)).toEqual(BOTH_WAYS);
  expect(total(results[1], 'db.1', 'keys streamed')).toBeGreaterThan(20);
});

test.each([
  ['r: ANY', 'r'],
  ['rf: 2, write quorum: three', 'write quorum'],
  ['write quorum: ANY, sloppy quorum: yes', 'write quorum'],
])('`%s` is an error', (fields, name) => {
  expect(errorsIn(cassandra(fields, 'availability: 90%'))).toEqual([expect.stringContaining(`components.db.${name}`)]);
});
