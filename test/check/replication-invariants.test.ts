/**
 * Tests the invariants of Paxos, primary-backup, chains and quorum replicas, with states that satisfy each and states
 * that violate only that one.
 */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  chainInvariants,
  paxosInvariants,
  primaryBackupInvariants,
  quorumReplicaInvariants,
  type PaxosOptions,
  type PaxosView,
  type PrimaryBackupView,
} from '../../sim/index.ts';
import { LogTrie, TrackedLog, type LogView } from '../../sim/check/invariants/log-trie.ts';
import { Stage } from './stage.ts';

const NODES = ['n1', 'n2', 'n3'];

describe('Paxos', () => {
  const stage = (options: Partial<PaxosOptions<PaxosView>> = {}): Stage =>
    new Stage(paxosInvariants<PaxosView>({ view: (state) => state, ...options }), { nodes: NODES });
  const acceptor = (
    promised: number,
    accepted: [number, number, string][] = [],
    rest: Partial<PaxosView> = {},
  ): PaxosView => ({
    promised,
    accepted: accepted.map(([slot, ballot, value]) => [slot, { ballot, value }]),
    ...rest,
  });

  test('a value that a majority accepted is chosen, and may be learned and applied', () => {
    const run = stage()
      .set('n1', acceptor(1, [[1, 1, 'a']]))
      .set('n2', acceptor(1, [[1, 1, 'a']]))
      .set('n3', acceptor(2, [], { learned: [[1, 'a']], appliedTo: 1 }))
      .set('n3', acceptor(2, [[1, 2, 'a']]));
    expect(run.violated()).toEqual([]);
    expect(run.verdict('one value is chosen per slot').message).toBe('1 chosen in 1 slots');
  });

  test('promises never decrease, and accepted values survive a crash', () => {
    const less = stage().set('n1', acceptor(2)).set('n1', acceptor(1));
    expect(less.violated()).toEqual(['promises never go back']);
    const restarted = stage().set('n1', acceptor(2)).crash('n1').set('n1', acceptor(-1));
    expect(restarted.verdict('promises never go back').witness).toMatchObject({
      nodes: ['n1'],
      facts: { from: 2, to: -1, restarted: true },
    });
    const forgot = (compactedTo: number): Stage =>
      stage()
        .set('n1', acceptor(1, [[1, 1, 'a']]))
        .crash('n1')
        .set('n1', acceptor(1, [], { compactedTo }));
    expect(forgot(0).violated()).toEqual(['promises never go back']);
    expect(forgot(1).violated()).toEqual([]);
  });

  test.each([1, 2, 3])('a restart keeps an accepted ballot 2 or a later one: ballot %i', (ballot) => {
    const run = stage()
      .set('n1', acceptor(2, [[1, 2, 'a']]))
      .crash('n1');
    run.set('n1', acceptor(3, [[1, ballot, 'a']]));
    expect(run.violated().includes('promises never go back')).toBe(ballot < 2);
  });

  test.each([1, 2])('objects are compared by content when they are accepted again or learned: %i', (id) => {
    const vote = (promised, id) => acceptor(promised, [[1, 1, { id }]]);
    const chosen = () => stage().set('n1', vote(1, 1)).set('n2', vote(2, 1));
    const again = chosen().set('n2', vote(2, id));
    const learned = chosen().set('n3', acceptor(1, [], { learned: [[1, { id }]] }));
    expect([again, learned].map((run) => run.violated().length > 0)).toEqual([id !== 1, id !== 1]);
  });

  test('nothing is accepted below a promise', () => {
    const run = stage()
      .set('n1', acceptor(3))
      .set('n1', acceptor(3, [[1, 2, 'a']]));
    expect(run.violated()).toEqual(['nothing is accepted below a promise']);
    expect(run.verdict('nothing is accepted below a promise').witness?.facts).toEqual({
      slot: 1,
      ballot: 2,
      promised: 3,
    });
  });

  test('a ballot has one value in each slot', () => {
    const run = stage()
      .set('n1', acceptor(1, [[1, 1, 'a']]))
      .set('n2', acceptor(1, [[1, 1, 'b']]));
    expect(run.violated()).toEqual(['one value per ballot']);
    const slots = stage()
      .set('n1', acceptor(1, [[1, 1, 'a']]))
      .set('n2', acceptor(1, [[2, 1, 'b']]));
    expect(slots.violated()).toEqual([]);
  });

  test('a later ballot with a different value is detected before it is chosen, whichever is seen first', () => {
    const chosen = (run: Stage): Stage =>
      run.set('n1', acceptor(1, [[1, 1, 'a']])).set('n2', acceptor(1, [[1, 1, 'a']]));
    const after = chosen(stage()).set('n3', acceptor(2, [[1, 2, 'b']]));
    expect(after.violated()).toEqual(['later ballots keep the chosen value']);
    const before = chosen(stage().set('n3', acceptor(2, [[1, 2, 'b']])));
    expect(before.violated()).toEqual(['later ballots keep the chosen value']);
    const below = stage().set('n3', acceptor(0, [[1, 0, 'b']]));
    expect(chosen(below).violated()).toEqual([]);
  });

  test('two values may not both be chosen', () => {
    const run = stage()
      .set('n1', acceptor(1, [[1, 1, 'a']]))
      .set('n2', acceptor(1, [[1, 1, 'a']]))
      .set('n2', acceptor(2, [[1, 2, 'b']]))
      .set('n3', acceptor(2, [[1, 2, 'b']]));
    expect(run.violated()).toEqual(['one value is chosen per slot', 'later ballots keep the chosen value']);
    expect(run.verdict('one value is chosen per slot').message).toBe(
      'in slot 1, {n1, n2} chose a in ballot 1, and {n2, n3} choose b in ballot 2',
    );
  });

  test('only chosen values are learned, and slots are applied without gaps', () => {
    const one = stage().set('n1', acceptor(1, [[1, 1, 'a']], { learned: [[1, 'a']] }));
    expect(one.violated()).toEqual(['only chosen values are learned']);
    const gap = stage()
      .set('n1', acceptor(1, [[2, 1, 'a']]))
      .set('n2', acceptor(1, [[2, 1, 'a']], { learned: [[2, 'a']], appliedTo: 2 }));
    expect(gap.violated()).toEqual(['slots are applied without gaps']);
    expect(gap.verdict('slots are applied without gaps').witness?.facts).toEqual({ slot: 1, appliedTo: 2 });
  });

  test('the sizes of the two quorums must make them intersect', () => {
    expect(stage({ quorum: 1, prepareQuorum: 2 }).violated()).toEqual(['quorums of both phases intersect']);
    expect(stage({ quorum: 1, prepareQuorum: 3 }).violated()).toEqual([]);
  });

  /**
   * Simulates acceptors and proposers without messages. If `keeps` is set, a proposer adopts the highest value that its
   * quorum has accepted.
   */
  const randomPaxos = (steps: readonly [number, number, number][], keeps: boolean): string[] => {
    const run = stage();
    const states = NODES.map(() => ({
      promised: -1,
      accepted: undefined as { ballot: number; value: string } | undefined,
    }));
    const show = (i: number): void => {
      const { promised, accepted } = states[i] as (typeof states)[number];
      run.set(
        NODES[i] as string,
        acceptor(promised, accepted === undefined ? [] : [[0, accepted.ballot, accepted.value]]),
      );
    };
    steps.forEach(([first, second, accepts], ballot) => {
      const quorum = [...new Set([first, second])];
      if (quorum.length < 2) return;
      for (const i of quorum) {
        (states[i] as (typeof states)[number]).promised = ballot;
        show(i);
      }
      const highest = quorum
        .map((i) => states[i]?.accepted)
        .filter((accepted) => accepted !== undefined)
        .toSorted((a, b) => b.ballot - a.ballot)[0];
      const value = keeps && highest !== undefined ? highest.value : `v${ballot}`;
      for (const i of quorum.slice(0, accepts)) {
        (states[i] as (typeof states)[number]).accepted = { ballot, value };
        show(i);
      }
    });
    return run.violated();
  };
  const steps = fc.array(fc.tuple(fc.nat(2), fc.nat(2), fc.nat(2)), { minLength: 1, maxLength: 12 });

  test('holds in any order of ballots if proposers adopt accepted values, and is violated if they do not', async () => {
    await fc.assert(
      fc.property(steps, (drawn) => expect(randomPaxos(drawn, true)).toEqual([])),
      { numRuns: 300 },
    );
    const broken = (await fc.sample(steps, { numRuns: 200, seed: 1 })).flatMap((drawn) => randomPaxos(drawn, false));
    expect(new Set(broken)).toEqual(new Set(['one value is chosen per slot', 'later ballots keep the chosen value']));
  });
});

const logOf = (...entries: readonly [epoch: number, command: string][]): LogView => ({
  firstIndex: 1,
  lastIndex: entries.length,
  termAt: (i) => entries[i - 1]?.[0] as number,
  commandAt: (i) => entries[i - 1]?.[1],
});

describe('primary-backup', () => {
  const stage = (): Stage =>
    new Stage(primaryBackupInvariants<PrimaryBackupView>({ view: (state) => state }), { nodes: NODES });
  const member = (epoch: number, log: LogView, rest: Partial<PrimaryBackupView> = {}): PrimaryBackupView => ({
    epoch,
    isPrimary: false,
    log,
    acknowledged: 0,
    inSync: [],
    ...rest,
  });
  const none = logOf();
  const one = logOf([1, 'a']);
  const two = logOf([1, 'a'], [1, 'b']);
  const acknowledged = (): Stage =>
    stage()
      .set('n2', member(1, two))
      .set('n1', member(1, two, { isPrimary: true, acknowledged: 2, inSync: ['n1', 'n2'] }));

  test('holds if the in-sync replicas and the next primary have every acknowledged entry', () => {
    const run = acknowledged().set('n2', member(2, two, { isPrimary: true }));
    expect(run.violated()).toEqual([]);
    expect(run.verdict('a new primary has every acknowledged entry').message).toBe('2 entries acknowledged');
  });

  test('a replica that is not participating is not read', () => {
    const view = (state: PrimaryBackupView | 'away'): PrimaryBackupView | undefined =>
      state === 'away' ? undefined : state;
    const run = new Stage(primaryBackupInvariants<PrimaryBackupView | 'away'>({ view }), { nodes: NODES });
    run.set('n1', member(2, none)).crash('n1').set('n1', 'away').set('n1', member(2, none));
    expect(run.violated()).toEqual([]);
  });

  test('the entries that a primary acknowledges again after a restart are checked again', () => {
    const again = (inSync) =>
      acknowledged()
        .set('n3', member(1, one))
        .crash('n1')
        .set('n1', member(2, two, { isPrimary: true, acknowledged: 2, inSync }));
    expect(again(['n1', 'n2']).violated()).toEqual([]);
    expect(again(['n1', 'n3']).violated()).toHaveLength(1);
  });

  test('one primary per epoch', () => {
    const run = stage()
      .set('n1', member(1, none, { isPrimary: true }))
      .set('n2', member(1, none, { isPrimary: true }));
    expect(run.violated()).toEqual(['one primary per epoch']);
  });

  test('epochs never decrease, even across restarts', () => {
    expect(stage().set('n1', member(2, none)).crash('n1').set('n1', member(1, none)).violated()).toEqual([
      'epochs never go back',
    ]);
  });

  test.each([
    ['not there', member(1, one)],
    ['not on the disk', member(1, two, { durableIndex: 1 })],
    ['another', member(1, logOf([1, 'a'], [0, 'x']))],
  ])('an in-sync replica lacks an acknowledged entry: %s', (_name, backup) => {
    const run = stage()
      .set('n2', backup)
      .set('n1', member(1, two, { isPrimary: true, acknowledged: 2, inSync: ['n2'] }));
    expect(run.violated()).toEqual(['acknowledged entries are on every in-sync replica']);
    expect(run.verdict('acknowledged entries are on every in-sync replica').witness?.nodes).toEqual(['n1', 'n2']);
  });

  test('a new primary without an acknowledged entry', () => {
    const run = acknowledged().set('n3', member(2, one, { isPrimary: true }));
    expect(run.violated()).toEqual(['a new primary has every acknowledged entry']);
    expect(run.verdict('a new primary has every acknowledged entry').witness?.facts).toMatchObject({
      index: 2,
      epoch: 2,
    });
  });

  test('copies of an entry agree', () => {
    const run = stage()
      .set('n1', member(1, one))
      .set('n2', member(1, logOf([1, 'other'])));
    expect(run.violated()).toEqual(['copies of an entry agree']);
  });

  test('no replica in a chain is ahead of its predecessor', () => {
    const chain = (names: readonly string[]) =>
      new Stage(chainInvariants<LogView>({ log: (state) => state, chain: () => names }), { nodes: NODES });
    const history = logOf([0, 'a'], [0, 'b']);
    const good = chain(NODES)
      .set('n1', history)
      .set('n2', history)
      .set('n3', logOf([0, 'a']));
    expect(good.violated()).toEqual([]);
    const longer = chain(NODES)
      .set('n1', logOf([0, 'a']))
      .set('n2', history);
    expect(longer.violated()).toEqual(['no replica in the chain is ahead of its predecessor']);
    const other = chain(NODES)
      .set('n1', history)
      .set('n2', logOf([0, 'x']));
    expect(other.violated()).toEqual(['no replica in the chain is ahead of its predecessor']);
    const outside = chain(['n1', 'n3'])
      .set('n1', logOf([0, 'a']))
      .set('n2', history)
      .set('n3', logOf([0, 'a']));
    expect(outside.violated()).toEqual([]);
  });
});

describe('tracked logs', () => {
  const terms = fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 6 });

  test('share an entry exactly when they share its whole prefix', async () => {
    await fc.assert(
      fc.property(fc.array(terms, { minLength: 2, maxLength: 8 }), (versions) => {
        const book = new LogTrie();
        const logs = [new TrackedLog(book, 'a'), new TrackedLog(book, 'b')] as const;
        const shown: [number[], number[]] = [[], []];
        versions.forEach((version, i) => {
          const which = (i % 2) as 0 | 1;
          shown[which] = version;
          const before = logs[which].lastIndex;
          const old = Array.from({ length: before }, (_, k) => logs[which].at(k + 1));
          const view = logOf(...version.map((term): [number, string] => [term, `c${term}`]));
          const lost = logs[which].follow(view, 0, i, true);
          const same = old.findIndex((entry, k) => entry !== logs[which].at(k + 1));
          expect(lost).toBe(same < 0 ? undefined : same + 1);
          const [one, other] = shown;
          for (let index = 1; index <= Math.min(one.length, other.length); index++) {
            const isSame = one.slice(0, index).join() === other.slice(0, index).join();
            expect(logs[0].at(index) === logs[1].at(index)).toBe(isSame);
          }
        });
      }),
      { numRuns: 300 },
    );
  });

  test('are updated incrementally when entries are truncated and appended', async () => {
    const changes = fc.array(fc.tuple(fc.nat(5), fc.nat(3)), { minLength: 1, maxLength: 10 });
    await fc.assert(
      fc.property(changes, (drawn) => {
        const log = new TrackedLog(new LogTrie(), 'a');
        let entries: [number, string][] = [];
        let fresh = 0;
        for (const [kept, added] of drawn) {
          const before = entries.length;
          entries = [
            ...entries.slice(0, kept),
            ...Array.from({ length: added }, (): [number, string] => [1, `c${fresh++}`]),
          ];
          const lost = log.follow(logOf(...entries), 0, 0, false);
          expect(lost).toBe(kept < before ? kept + 1 : undefined);
          expect(entries.map((_, i) => log.at(i + 1)?.sample)).toEqual(entries.map(([, command]) => command));
        }
      }),
      { numRuns: 300 },
    );
  });
});

describe('quorum replicas', () => {
  type Stamps = Record<string, number>;
  const options = { stamps: (state: Stamps) => Object.entries(state), roles: ['replica'] };
  const stage = (w?: number): Stage =>
    new Stage(
      quorumReplicaInvariants<Stamps, number>(
        w === undefined
          ? options
          : {
              ...options,
              w,
              clients: ['client'],
              written: ({ f, key, input }) => (f === 'write' ? { key, stamp: input as number } : undefined),
            },
      ),
      { nodes: [...NODES, 'c1'], roles: { c1: 'client' } },
    );

  test('the timestamp of a key never decreases, even across restarts', () => {
    expect(stage().set('n1', { x: 2 }).set('n1', { x: 3, y: 1 }).violated()).toEqual([]);
    const back = stage().set('n1', { x: 2 }).crash('n1').set('n1', { x: 1 });
    expect(back.verdict('timestamps never go back').message).toBe('n1 goes back from timestamp 2 of x to 1');
  });

  test('a write is on W replicas when it is acknowledged', () => {
    const told = (...holders: string[]): Stage => {
      const run = stage(2);
      for (const id of holders) run.set(id, { x: 5 });
      run.operate('c1', 'write', 'x', 5);
      return run.set('c1', {}).set('n1', { x: 5 }).set('n2', { x: 5 });
    };
    expect(told('n1', 'n2').violated()).toEqual([]);
    expect(told('n1').violated()).toEqual(['acknowledged writes are on W replicas']);
    expect(told('n1').verdict('acknowledged writes are on W replicas').witness).toMatchObject({
      operations: [0],
      facts: { holders: ['n1'], w: 2 },
    });
  });

  test('the option w is rejected without the options that it needs', () => {
    expect(() => quorumReplicaInvariants({ ...options, w: 2 })).toThrow(
      /w: got 2, expected to be given together with roles, clients and written/,
    );
  });
});
