import { describe, expect, test } from '@jest/globals';
import { lru, writeBehind } from '../../../models/index.ts';
import { requestCalls } from '../../../models/server/request-calls.ts';
import { diskFull, reject, tornWrite } from '../../../sim/index.ts';
import { repeat, Rig } from '../rig.ts';
import { storeOn } from './stores.ts';

/** The cache flushes every 100 ms. */
function behind(configure = {}, nodeOptions = {}) {
  const rig = new Rig();
  const store = storeOn(rig, { k: 1 });
  const options = typeof configure === 'function' ? configure(store.ref) : configure;
  const front = rig.node(
    'front',
    writeBehind({ store: store.ref, capacity: 9, policy: lru(), every: '100ms', ...options }),
    nodeOptions,
  );
  const start = (message, payload) => rig.start(front, message, { key: 'k', ...payload });
  const put = (value, key = 'k') => start('put', { key, value });
  const flush = () => (store.takeCalls(), rig.wait(100), store.takeCalls());
  return { rig, store, front, start, put, flush };
}

describe('a flush', () => {
  test.each([
    ['an unread key', [2], false, 'get cas'],
    ['a read key', [2], true, 'cas'],
    ['a read key with two writes', [2, 3], true, 'cas'],
    ['a key that has its old value again', [2, 1], true, ''],
  ])('of %s calls only what it needs', (_, values, isRead, calls) => {
    const { store, start, put, flush } = behind();
    if (isRead) start('get');
    values.forEach((value) => put(value));
    expect([flush(), store.data.k, flush()]).toEqual([calls, values.at(-1), '']);
  });

  test('keeps a key dirty that is written meanwhile, and then knows the value of the store', () => {
    const { rig, store, front, start, put, flush } = behind();
    start('get');
    put(2);
    store.delay = 10;
    rig.until(105);
    put(3);
    expect(rig.phase(front)).toBe('flushing');
    rig.until(150);
    expect([rig.state(front).table.entries.size, start('get').value.value]).toEqual([0, 3]);
    expect([flush(), store.data.k]).toEqual(['cas', 3]);
  });

  test.each([
    ['full', 'cas'],
    [reject('lost', 'lost', undefined, false), 'get cas'],
  ])('that fails with %s is followed by %s', (failure, calls) => {
    const { store, start, put, flush } = behind();
    start('get');
    put(2);
    store.failure = failure;
    flush();
    store.failure = undefined;
    expect([flush(), store.data.k]).toEqual([calls, 2]);
  });

  test('reads again if the store has another value, ten times at most', () => {
    const { rig, store, front, start, put, flush } = behind();
    start('get');
    put(2);
    store.data.k = 5;
    expect([flush(), store.data.k]).toEqual(['cas get cas', 2]);
    put(3);
    store.respond = () => ({ swapped: false, found: false });
    expect([flush().match(/cas/g).length, ...rig.counts(front, 'flush-failed')]).toEqual([10, 1]);
  });

  test('gives up on a read of the store at its timeout', () => {
    const { rig, store, front, put } = behind({ timeout: '20ms' });
    put(2);
    store.delay = 500;
    expect([119, 120].map((at) => (rig.until(at), rig.counts(front, 'flush-failed')[0]))).toEqual([0, 1]);
  });

  test('with via, uses generic requests', () => {
    const { store, start, put, flush } = behind((target) => ({ via: requestCalls([{ target }]) }));
    expect([start('get').value.value, store.takeCalls()]).toEqual([1, 'read']);
    put(2);
    expect([flush(), store.data.k]).toEqual(['write', 2]);
  });
});

describe('a request', () => {
  test('that reads during a write gets the new value, which the load does not replace', () => {
    const { rig, store, start, put } = behind();
    store.delay = 150;
    const read = start('get');
    store.delay = 0;
    put(2);
    expect([rig.finish(read).value.value, start('get').value.value]).toEqual([2, 2]);
  });

  test('that loads for longer than its value stays cached does not bring an old value back', () => {
    const { rig, store, start, put } = behind();
    store.delay = 150;
    start('get');
    store.delay = 0;
    put(2);
    rig.until(200);
    expect(start('get').value.value).toBe(2);
  });

  test.each(['put', 'remove', 'ask'])('%s needs no load', (message) => {
    const { store, start } = behind();
    start(message, { op: 'write', value: 2 });
    expect(store.calls).toEqual([]);
  });

  test('that adds to a string is rejected', () => {
    const { start, put } = behind();
    put('text');
    expect(start('add', { by: 1 }).value).toBe('not-a-number');
  });

  test('that repeats a generic write does not undo a later one', () => {
    const { start } = behind();
    const write = (operation, value) => (
      expect(start('ask', { op: 'write', operation, value }).value).toEqual({ by: 'front' }),
      start('get').value.value
    );
    expect([write('a', 2), write('b'), write('a', 2), write(undefined, 3), write(undefined, 4)]).toEqual([
      2,
      'b',
      'b',
      3,
      4,
    ]);
  });

  test('that finds too many dirty keys is rejected at its timeout', () => {
    const { rig, store, put } = behind({ maxDirty: 1, timeout: '30ms', every: '1s' });
    rig.wait(50);
    put(2);
    store.delay = 20;
    expect(rig.finish(put(2, 'other'))).toMatchObject({ at: 80, value: 'overloaded' });
  });

  test.each([
    [true, [5, 5, 0]],
    [false, [0, 0, 0]],
  ])('with journal: %s, a write and the reads of a dirty and a clean key end at %j', (journal, times) => {
    const { rig, front, start, put } = behind({ journal }, { fsync: 5 });
    const results = [put(2), start('get'), start('get', { key: 'clean' })];
    expect(results.map((one) => Math.min(5, rig.finish(one).at))).toEqual(times);
    expect(rig.world.named(front.id).disk.log('journal-0')).toHaveLength(Number(journal));
  });
});

describe('the journal', () => {
  const files = (rig) => [0, 1].map((i) => rig.world.named('front').disk.log(`journal-${i}`).length);

  test('restores only the writes that were not flushed', () => {
    const { rig, store, front, put, flush } = behind({ journal: true });
    put(2);
    put(2, 'b');
    flush();
    put(3, 'b');
    rig.restart(front);
    store.data.k = 7;
    expect([flush(), store.data]).toEqual(['get cas', { k: 7, b: 3 }]);
  });

  test('keeps a flushed key dirty while the disk has no space for its marker', () => {
    const { rig, front, put, flush } = behind({ journal: true });
    put(2);
    rig.inject(diskFull, { node: 'front', for: '150ms' });
    const step = () => [flush(), rig.state(front).dirty.size, rig.state(front).table.entries.size];
    expect(repeat(2, step)).toEqual([
      ['get cas', 1, 0],
      ['', 0, 1],
    ]);
  });

  const write = (value, number = value) => ({ key: 'k', value, number });
  const commit = (generation, copied = 1) => ({ generation, copied });

  test.each([
    ['a complete copy', [write(1)], [write(2), commit(1)], 2, [0, 3]],
    ['a copy without its marker', [write(1)], [write(2)], 1, [2, 0]],
    ['a copy that has lost a record', [write(1)], [write(2), commit(1, 2)], 1, [2, 0]],
    ['two generations', [write(3), commit(2)], [write(2), commit(1)], 3, [3, 0]],
    [
      'the marker of an older write',
      [write(1), write(2), { key: 'k', flushed: 1 }, { key: 'x', flushed: 9 }],
      [],
      2,
      [5, 0],
    ],
  ])('after a crash with %s, the right file is used and the other removed', (_, first, second, value, lengths) => {
    const { rig, store, front, flush } = behind({ journal: true });
    rig.spawn('front', function* (ctx) {
      [first, second].forEach((records, i) => records.forEach((record) => ctx.disk.append(`journal-${i}`, record)));
      yield* ctx.disk.fsync();
    });
    rig.restart(front);
    store.data.k = 0;
    flush();
    expect([store.data.k, files(rig), rig.state(front).compacting]).toEqual([value, lengths, false]);
  });

  test('a torn record does not hide the writes after the restart', () => {
    const { rig, store, front, put, start } = behind({ journal: true }, { fsync: 5 });
    store.failure = 'down';
    put(2);
    rig.inject(tornWrite, { node: 'front', for: '2ms' });
    rig.wait(1);
    rig.restart(front);
    rig.wait(10);
    rig.finish(put(3));
    rig.restart(front);
    expect(rig.finish(start('get')).value.value).toBe(3);
  });

  /** Writes `count` times while the store is down, and lets the next flush compact the journal. */
  function fill({ rig, store, put }, count) {
    store.failure = 'down';
    put(0, 'a');
    put(0, 'b');
    repeat(count - 2, (i) => put(i + 1, 'a'));
    rig.wait(100);
  }

  test('is compacted into the other file once it has a thousand records more than dirty keys @slow', () => {
    const setting = behind({ journal: true });
    const { rig, store, front, flush } = setting;
    expect([1_002, 2, 997, 3].map((count) => (fill(setting, count), files(rig)))).toEqual([
      [1_002, 0],
      [0, 3],
      [0, 1_000],
      [3, 0],
    ]);
    rig.restart(front);
    store.failure = undefined;
    flush();
    expect(store.data).toEqual({ k: 1, a: 1, b: 0 });
  });

  test('keeps a write during a flush after a compaction and a restart @slow', () => {
    const setting = behind({ journal: true });
    const { rig, store, front, put, start } = setting;
    fill(setting, 1_003);
    rig.restart(front);
    Object.assign(store, { failure: undefined, delay: 10 });
    repeat(1_000, () => put(0, 'b'));
    rig.wait(105);
    put('latest', 'a');
    rig.wait(500);
    expect([store.data.a, start('get', { key: 'a' }).value.value]).toEqual(['latest', 'latest']);
  });
});
