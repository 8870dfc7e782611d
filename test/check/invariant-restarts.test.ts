/** Tests the limits of the protocol invariants: crashes, restarts, snapshots and exact deadlines. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ArrayLogView, LogTrie, TrackedLog } from '../../sim/check/invariants/log-trie.ts';
import * as checks from '../../sim/index.ts';
import { Stage } from './stage.ts';

const view = (state) => state;
const codesOf = (stage) => stage.verdicts().flatMap(({ witness }) => witness?.violation.code ?? []);
const logOf = (terms, first = 1) => new ArrayLogView(terms, Number, String, 0, first);
const cached = (version) => ({ entries: [['k', version]], size: 1, capacity: 1, loading: [['k', 1]] });
const consumed = (committed) => ({ generation: 1, partitions: [['p', { processed: 2, committed }]] });
const backup = (epoch) => ({ epoch, isPrimary: false, log: logOf([]), acknowledged: 0, inSync: [] });
const ring = (members, owner) => ({ members, ownerOf: () => owner });

describe.each([
  ['cacheInvariants', { view: cached }, ['version-decreased'], []],
  ['consumerGroupInvariants', { view: consumed }, ['offset-decreased'], ['offset-decreased']],
  ['primaryBackupInvariants', { view: backup }, ['epoch-decreased'], ['forgotten-epoch']],
  ['mergeInvariants', { view, merge: Math.max }, ['state-shrank'], []],
  ['shardInvariants', { view: (epoch) => ({ epoch, owns: ['a'] }) }, ['epoch-decreased'], []],
  [
    'ringInvariants',
    { keys: ['k'], view: (n) => (n === 2 ? ring(['a', 'b'], 'a') : ring(['a', 'b', 'c'], 'b')) },
    ['key-moved-on-join'],
    ['key-moved-on-join'],
  ],
  [
    'chainInvariants',
    { log: (n) => logOf([1, 1].slice(0, n)), chain: () => ['n1', 'n2'] },
    ['ahead-of-predecessor'],
    ['ahead-of-predecessor'],
  ],
])('%s', (name, options, whileRunning, afterRestart) => {
  function started() {
    const stage = new Stage(checks[name](options)).set('n1', 2).set('n1', 2);
    return name === 'chainInvariants' ? stage.set('n2', 2) : stage;
  }

  test('does not read the state of a crashed node', () => {
    const stage = started();
    stage.node('n1').state = 1;
    expect(codesOf(stage.crash('n1'))).toEqual([]);
  });

  test('distinguishes a regression in one incarnation from a loss in a crash', () => {
    expect(codesOf(started().set('n1', 1))).toEqual(whileRunning);
    expect(codesOf(started().crash('n1').set('n1', 1))).toEqual(afterRestart);
    expect(codesOf(started().crash('n1').set('n1', 2).set('n1', 1))).toEqual(whileRunning);
  });
});

test('a key may move to the second of two members that join together', () => {
  const stage = new Stage(checks.ringInvariants({ view, keys: ['k'] }));
  expect(codesOf(stage.set('n1', ring(['a'], 'a')).set('n1', ring(['a', 'b', 'c'], 'c')))).toEqual([]);
});

test('the wait of a participant counts from the latest of its vote, the healing and both restarts', async () => {
  const time = fc.integer({ min: 1, max: 5 });
  const property = fc.property(time, time, time, time, time, fc.boolean(), (vote, healedAt, a, b, maxWait, isUp) => {
    const stage = new Stage(checks.atomicCommitInvariants({ view, maxWait }), { healedAt, end: 8 });
    const coordinator = { coordinates: [['t', { participants: ['n2'] }]] };
    const participantAt = (at) => ({ takesPart: [['t', at < vote ? 'working' : 'prepared']] });
    for (let at = 0; at <= 5; at++) {
      if (at === a) stage.crash('n1');
      if (at === b) stage.crash('n2');
      stage.set('n1', coordinator, at).set('n2', participantAt(at), at);
    }
    if (!isUp) stage.crash('n2');
    const isLate = isUp && [vote, healedAt, a, b].every((at) => at + maxWait < 8);
    expect(codesOf(stage)).toEqual(isLate ? ['blocked-participant'] : []);
  });
  await fc.assert(property, { numRuns: 200 });
});

describe('SWIM accuracy', () => {
  const declaresDead = (id) => ({ incarnation: 0, members: [[id, { status: 'dead', incarnation: 0 }]] });
  function stageWith(options) {
    const list = checks.swimInvariants({ view, noticedWithin: 50, ...options });
    return new Stage(list, { firstFaultAt: 100, healedAt: 200 }).set('n3', { incarnation: 0, members: [] }, 0);
  }

  test.each([
    [{}, 250],
    [{ settle: 10 }, 210],
    [{ noticedWithin: { periods: 3 } }, 200],
  ])('with %j is not required from the first fault until %i', (options, last) => {
    const codes = [99, 100, last, last + 1].map((at) => codesOf(stageWith(options).set('n1', declaresDead('n3'), at)));
    expect(codes).toEqual([['false-positive'], [], [], ['false-positive']]);
  });

  test.each([
    ['n2', ['too-many-false-positives']],
    ['n1', []],
    ['n3', []],
  ])('counts each other member once: a second declaration by %s', (second, codes) => {
    const stage = stageWith({ falsePositives: 1 }).set('n1', declaresDead('n3'));
    expect(codesOf(stage.set(second, declaresDead('n3')))).toEqual(codes);
  });
});

describe('logs with snapshots', () => {
  test('an entry that was first seen after a snapshot takes the first prefix that appears', () => {
    const trie = new LogTrie();
    const [a, b, c] = ['a', 'b', 'c'].map((id) => new TrackedLog(trie, id));
    a.follow(logOf([1, 3], 2), 0, 0, true);
    b.follow(logOf([1, 3]), 0, 0, true);
    expect([b.holds(a.last), trie.clash]).toEqual([true, undefined]);
    c.follow(logOf([2, 3]), 0, 0, true);
    expect([c.holds(a.last), trie.clash.other.node]).toEqual([false, 'c']);
  });

  test.each([1, 2])('a restart from an older snapshot, at index %i, restores the same entries', (first) => {
    const log = new TrackedLog(new LogTrie(), 'a');
    const entries = () => [first - 1, first, 3].map((index) => log.at(index));
    log.follow(logOf([1, 2, 3]), 0, 0, true);
    const before = entries();
    log.follow(logOf([1, 2, 3], 3), 2, 1, false);
    log.follow(logOf([1, 2, 3], first), first - 1, 2, true);
    expect(entries()).toEqual(before);
  });

  test.each([
    [1, []],
    [3, ['replica-lacks-entry']],
  ])('copies are counted only for entries that the primary has not compacted: index %i', (acknowledged, codes) => {
    const primary = { epoch: 1, isPrimary: true, log: logOf([1, 1, 1], 3), acknowledged, inSync: ['n2'] };
    expect(codesOf(new Stage(checks.primaryBackupInvariants({ view })).set('n1', primary))).toEqual(codes);
  });
});

test.each([
  [[1], []],
  [[], ['leader-lacks-entry']],
])('a Raft leader that is elected late needs only the commits of earlier terms: %j', (terms, codes) => {
  const rest = { role: 'leader', votedFor: null, appliedIndex: 0, snapshotIndex: 0, snapshotTerm: 0 };
  const leader = (term, log) => ({ ...rest, term, log: logOf(log), commitIndex: log.length });
  const stage = new Stage(checks.raftInvariants({ view })).set('n1', leader(1, [1])).set('n3', leader(3, [1, 3]));
  expect(codesOf(stage.set('n2', leader(2, terms)))).toEqual(codes);
});

test.each([
  ['write', 'ok', ['too-few-replicas']],
  ['write', 'info', []],
  ['read', 'ok', []],
])('only an acknowledged write needs W replicas: %s, %s', (name, outcome, codes) => {
  const written = ({ f }) => (f === 'write' ? { key: 'k', stamp: 1 } : undefined);
  const options = { roles: ['replica'], clients: [], stamps: () => [['k', 1]], w: 2, written };
  const stage = new Stage(checks.quorumReplicaInvariants(options));
  stage.operate('c', name, 'k', 1, 1, outcome);
  expect(codesOf(stage.set('n1', {}))).toEqual(codes);
});

test.each([
  [7, 'n2', 'violated'],
  [7, 'n1', 'held'],
  [7, undefined, 'held'],
  [undefined, 'n2', 'held'],
])('ids with the worker number %s from n1 and %s: %s', (generator, other, status) => {
  const stage = new Stage([checks.generatedIds({ layout: () => ({ fields: {}, generator }) })]);
  for (const node of ['n1', other]) stage.operations[stage.operate('c', 'generate', '', undefined, 1)].node = node;
  expect(stage.verdicts()[0].status).toBe(status);
});

test.each([
  ['conservation.total', () => checks.conservation({ total: NaN, accounts: ['a'] })],
  ['conservation.accounts', () => checks.conservation({ total: 0, accounts: [] })],
  ['invariants: nodes', () => new Stage(checks.shardInvariants({ view, nodes: [] }))],
  ['withId', () => checks.withId('', checks.causal())],
])('%s rejects a value that leaves nothing to check', (field, create) => {
  expect(create).toThrow(checks.ConfigError);
  expect(create).toThrow(field);
});
