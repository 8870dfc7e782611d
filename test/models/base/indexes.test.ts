/** Compares each index with the scan that it stands for, and counts its work at two sizes. */
import { describe, expect, test } from '@jest/globals';
import { evictOldest } from '../../../models/base/evict-oldest.ts';
import { MerkleLeaves } from '../../../models/dynamo/merkle-tree.ts';
import { rangeOf } from '../../../models/dynamo/preference-list.ts';
import { rangesHeld } from '../../../models/dynamo/range-index.ts';
import { shardIndex } from '../../../models/hashing/shard-index.ts';
import { postgres } from '../../../models/isolation/index.ts';
import { pageOf } from '../../../models/isolation/statement.ts';
import { isolationState } from '../../../models/isolation/table-state.ts';
import { TransactionTable } from '../../../models/isolation/transaction-table.ts';
import { resetIndex, waitingMessage } from '../../../models/queue/queue-index.ts';
import { enqueue } from '../../../models/queue/queue-state.ts';
import { compileCalls } from '../../../models/server/compiled-calls.ts';
import { resetIndexes } from '../../../models/storage/cell-index.ts';
import { noTables } from '../../../models/storage/cell-state.ts';
import { handedOver, OWN, replace } from '../../../models/storage/cell-tables.ts';
import { keysWrittenAfter } from '../../../models/storage/written-keys.ts';
import { addToWindows, advanceWatermark, emptyWindows, slidingWindows } from '../../../models/streaming/index.ts';
import { SendOrder } from '../../../models/webhooks/send-order.ts';
import { RandomStream } from '../../../sim/index.ts';

const range = (length) => Array.from({ length }, (_, i) => i);
const randomFor = (name) => new RandomStream('indexes', name);

/** Counts the reads of a list or a map. Listing a map counts as reading all of it. */
function counting(target, counter) {
  return new Proxy(target, {
    get(_, key) {
      counter.reads +=
        target instanceof Map && ['keys', 'values', 'entries', Symbol.iterator].includes(key) ? target.size : 1;
      return target instanceof Map && typeof target[key] === 'function' ? target[key].bind(target) : target[key];
    },
  });
}

/** `prepare` returns one request to a structure of some size. The first request may build an index. */
function expectNoGrowth(prepare) {
  const [small, large] = [200, 2_000].map((size) => {
    const counter = { reads: 0 };
    const request = prepare(size, counter);
    request(0);
    counter.reads = 0;
    for (const i of range(20)) request(i + 1);
    return counter.reads;
  });
  expect(small).toBeGreaterThan(0);
  expect(large).toBeLessThan(1.6 * small);
}

describe('the calls to shards', () => {
  const shards = (name, of, by, times) =>
    range(of).map((nth) => ({ target: { id: `${name}-${nth}` }, times, only: { shard: { nth, of, by } } }));

  test.each([3, 30])('a request tests only its own of %i shards, in the order of the calls', (count) => {
    const given = [
      ...shards('a', count),
      { target: { id: 'b' } },
      ...shards('c', count, 'ring', 3),
      ...shards('d', 4, { range: 50 }),
    ];
    const { calls, candidates } = compileCalls(given, 0, 'calls', 0);
    for (const key of [undefined, ...range(10).map((i) => `k${5 * i}`)]) {
      const rules = { a: shardIndex(count), c: shardIndex(count, 'ring'), d: shardIndex(4, { range: 50 }) };
      const matters = ({ only, target, suffix, times, isRepeat }) =>
        !only || (times > 1 && !isRepeat) || rules[target.id[0]](key ? key + suffix : '') === only.shard.nth;
      expect(candidates({ key })).toEqual(range(calls.length).filter((i) => matters(calls[i])));
      expect(candidates({ key }).length).toBeLessThanOrEqual(7);
    }
  });
});

describe('a work queue', () => {
  test('does not read a blocked backlog again', () =>
    expectNoGrowth((size, counter) => {
      const message = (i) => ({ group: 'a', priority: 0, sequence: i + 1 });
      const ready = counting(range(size).map(message), counter);
      const index = resetIndex({});
      index.delivered(message(-1));
      return (i) => {
        enqueue(ready, message(size + i));
        index.firstFree(ready);
        waitingMessage(ready, size / 2);
      };
    }));
});

describe('the cells of a ring node', () => {
  function ringNode(textOf = String) {
    const ctx = { self: {}, disk: { append() {}, truncate() {} } };
    const settings = { fsync: 'never', ranges: 4, treeDepth: 2, versioning: { textOf } };
    const state = { ...noTables(), written: 0 };
    resetIndexes(ctx.self);
    return {
      self: ctx.self,
      state,
      write: (key, cell, owner = OWN) => replace(state, owner, key, cell, settings, ctx),
      remove: (key, owner = OWN) =>
        handedOver(state, owner, key, (state.hints[owner] ?? state.cells)[key]?.record ?? -1, settings, ctx),
      ranges: () => rangesHeld(ctx.self, state, settings),
    };
  }

  test('have current Merkle trees and changed keys after writes, handoffs and restarts', () => {
    const random = randomFor('cells');
    const { self, state, write, remove, ranges } = ringNode();
    for (const round of range(200)) {
      if (round % 30 === 29) {
        state.written = 0;
        delete state.cells.k1;
        for (const entry of Object.values(state.cells)) entry.record = 0;
        resetIndexes(self);
      }
      const before = state.written;
      for (const i of range(random.int(8))) {
        const owner = random.pick([OWN, OWN, 'peer']);
        const key = `k${random.int(owner === OWN ? 12 : 2)}`;
        if (random.chance(0.6)) write(key, `${round}.${i}`, owner);
        else remove(key, owner);
      }
      const keys = Object.keys(state.cells);
      expect(keysWrittenAfter(before, self, state).filter((key) => keys.includes(key))).toEqual(
        keys.filter((key) => state.cells[key].record > before),
      );
      expect(state.hints.peer).not.toEqual({});
      for (const nth of range(4)) {
        const entries = keys.filter((key) => rangeOf(key, 4) === nth).map((key) => [key, state.cells[key].cell]);
        const rebuilt = new MerkleLeaves(2);
        for (const [key, version] of entries.toReversed()) rebuilt.set(key, version);
        expect(ranges().get(nth)?.tree).toEqual(entries.length === 0 ? undefined : rebuilt.tree);
      }
    }
    expect(keysWrittenAfter(0, {}, state)).toBeUndefined();
  });

  test('are hashed only when they change', () =>
    expectNoGrowth((size, counter) => {
      const { write, ranges } = ringNode(() => String(counter.reads++));
      for (const i of range(size)) write(`k${i}`, 1);
      return (i) => {
        write(`k${i}`, 2);
        ranges();
      };
    }));
});

describe('a transactional table', () => {
  const table = new TransactionTable(postgres('repeatable read'));
  const read = (state, id, where, page) => table.execute(state, id, { op: 'read', where, page }).outcome.rows;

  test('returns the same prefixes and pages as a full scan, to old and new snapshots', () => {
    const random = randomFor('table');
    const state = isolationState();
    let old = table.begin(state);
    for (const round of range(200)) {
      const id = table.begin(state);
      const key = `${random.pick(['a', 'b'])}${random.int(12)}`;
      table.execute(state, id, random.chance(0.6) ? { op: 'write', key, value: round } : { op: 'delete', key });
      for (const reader of [id, old]) {
        const all = read(state, reader, { all: true });
        const some = all.filter(([name]) => name.startsWith('a'));
        const page = { most: 3, ...random.pick([{ skip: random.int(4) }, { after: `a${random.int(12)}` }]) };
        expect(read(state, reader, { startsWith: 'a' })).toEqual(some);
        expect(read(state, reader, { startsWith: 'a' }, page)).toEqual(pageOf(some, page));
        expect(read(state, reader, { all: true }, page)).toEqual(pageOf(all, page));
      }
      if (random.chance(0.3)) {
        table.commit(state, old);
        old = table.begin(state);
      }
      table.commit(state, id);
    }
  });

  test('reads only the rows of a prefix or a page', () =>
    expectNoGrowth((size, counter) => {
      const state = isolationState(range(size).map((i) => [`k${i}`, i]));
      state.rows = counting(state.rows, counter);
      return (i) => {
        const id = table.begin(state);
        read(state, id, { startsWith: 'outbox' });
        read(state, id, { all: true }, { most: 5, after: 'k5' });
        table.execute(state, id, { op: 'write', key: `outbox${i}`, value: i });
        table.commit(state, id);
      };
    }));
});

describe('a webhook sender', () => {
  test.each([false, true])('takes the oldest event that is due (ordered: %s)', (isOrdered) => {
    const random = randomFor('webhooks');
    const pending = new Map([['recovered', { key: 0, due: 0 }]]);
    const order = new SendOrder(pending, isOrdered);
    for (const now of range(1_000)) {
      order.accept(`e${now}`);
      if (random.chance(0.3)) pending.set(`e${now}`, { key: random.int(4), due: 0 });
      if (random.chance(0.02)) {
        for (const event of pending.values()) event.due = random.pick([0, now + 5]);
        order.reschedule(pending);
      }
      const isAllowed = (due) => now % 7 > 0 || due > 0;
      const expected = [...pending].find(
        ([id, { key, due }], i, all) =>
          due <= now &&
          isAllowed(due) &&
          !order.underWay.has(id) &&
          (!isOrdered || all.findIndex(([, one]) => one.key === key) === i),
      );
      expect(order.take(pending, now, isAllowed)).toBe(expected?.[0]);
      if (order.underWay.size === 0 || random.chance(0.3)) continue;
      const id = random.pick([...order.underWay.keys()]);
      if (random.chance(0.5)) pending.delete(id);
      else pending.get(id).due = now + random.int(10);
      order.ended(id, pending);
    }
  });

  test('does not read the events that wait for a retry', () =>
    expectNoGrowth((size, counter) => {
      const pending = counting(new Map(range(size).map((key) => [`e${key}`, { key, due: 1_000 }])), counter);
      const order = new SendOrder(pending, false);
      return (now) => {
        pending.set(`new${now}`, { key: 0, due: 0 });
        order.accept(`new${now}`);
        order.take(pending, now, () => true);
      };
    }));
});

describe('a watermark', () => {
  const rule = { windowing: slidingWindows(100, 30), aggregate: 'count', lateness: 45 };

  test('fires and discards every window that it has passed', () => {
    const random = randomFor('windows');
    const state = emptyWindows();
    for (let time = 0; time < 1_000; time += random.int(5)) {
      addToWindows(rule, state, { key: 'k', time: time + random.int(50) });
      advanceWatermark(rule, state, time);
      const isOverdue = ({ end, answered }) => end + (answered === undefined ? 0 : rule.lateness) <= time;
      expect(state.open.get('k').filter(isOverdue)).toEqual([]);
    }
  });

  test('visits no key until a window ends', () => {
    const counter = { reads: 0 };
    const state = emptyWindows();
    addToWindows(rule, state, { key: 'k', time: 1 });
    advanceWatermark(rule, { ...state, open: counting(state.open, counter) }, 5);
    expect(counter.reads).toBe(0);
  });
});

test('a bounded set keeps its newest keys, and is listed only once', () => {
  const random = randomFor('set');
  const set = new Set();
  let listings = 0;
  set.keys = () => {
    listings++;
    return set.values();
  };
  for (const _ of range(500)) {
    set.delete(`k${random.int(40)}`);
    const expected = [...set.add(`k${random.int(40)}`)].slice(-5);
    evictOldest(set, 5);
    expect([...set]).toEqual(expected);
  }
  expect(listings).toBe(1);
});
