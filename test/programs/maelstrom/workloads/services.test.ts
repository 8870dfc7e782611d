import * as fc from 'fast-check';
import { SERVICES } from '../../../../programs/maelstrom/services/index.ts';
import { History } from '../../../../sim/history/history.ts';
import { checkLinearizable, checkSequential, RandomStream, register } from '../../../../sim/index.ts';

function serviceOf(name, seed = 0) {
  const service = SERVICES[name](new RandomStream(String(seed), name));
  return {
    handle: service.handle,
    read: (src, key) => service.handle(src, { type: 'read', key }).value,
    write: (src, key, value) => service.handle(src, { type: 'write', key, value }),
    cas: (src, key, from, to, more = {}) => service.handle(src, { type: 'cas', key, from, to, ...more }),
  };
}

const outcomesOf = (experiment) => new Set(Array.from({ length: 200 }, (_, seed) => experiment(seed)));

/** Three nodes take turns at random to read two keys and to write unique values. */
function historyOf(name, seed) {
  const kv = serviceOf(name, seed);
  const random = new RandomStream(String(seed), 'test');
  const history = new History();
  for (let i = 0; i < 150; i++) {
    const src = random.pick(['a', 'b', 'c']);
    const key = random.pick(['x', 'y']);
    const isRead = random.chance(0.6);
    const id = history.invoke(src, i, isRead ? { f: 'read', key } : { f: 'write', key, input: i });
    history.complete(id, i, 'ok', isRead ? (kv.read(src, key) ?? null) : void kv.write(src, key, i));
  }
  return history.operations;
}

test.each([
  ['lin-kv', 'held', 'held'],
  ['seq-kv', 'violated', 'held'],
  ['lww-kv', 'violated', 'violated'],
])('%s: linearizability is %s and sequential consistency is %s', async (name, linearizable, sequential) => {
  const property = fc.property(fc.nat(), (seed) => {
    const operations = historyOf(name, seed);
    expect(checkLinearizable(register(), operations).status).toBe(linearizable);
    expect(checkSequential(operations).status).toBe(sequential);
  });
  await fc.assert(property, { numRuns: 20 });
});

describe.each(['lin-kv', 'seq-kv'])('%s, used by one node', (name) => {
  test('compares keys and values structurally and exactly', () => {
    const kv = serviceOf(name);
    kv.write('a', { x: 1, y: [2] }, { n: 2n ** 60n, m: null });
    expect(kv.cas('a', { y: [2], x: 1 }, { m: null, n: 2n ** 60n + 1n }, 0).code).toBe(22);
    expect(kv.cas('a', { y: [2], x: 1 }, { m: null, n: 2n ** 60n }, 2n ** 63n + 1n).type).toBe('cas_ok');
    expect(kv.read('a', { x: 1, y: [2] })).toBe(2n ** 63n + 1n);
    kv.write('a', 1, null);
    expect([kv.read('a', 1), kv.handle('a', { type: 'read', key: '1' }).code]).toEqual([null, 20]);
  });

  test('creates a key in a compare-and-set only on request', () => {
    const kv = serviceOf(name);
    expect(kv.cas('a', 'k', 1, 2).code).toBe(20);
    expect(kv.cas('a', 'k', 1, 2, { create_if_not_exists: true }).type).toBe('cas_ok');
    expect(kv.cas('a', 'k', 1, 3, { create_if_not_exists: true }).code).toBe(22);
    expect(kv.read('a', 'k')).toBe(2);
  });
});

describe('seq-kv', () => {
  function after(writes, seed) {
    const kv = serviceOf('seq-kv', seed);
    for (let i = 1; i <= writes; i++) kv.write('a', 'k', i);
    return kv;
  }

  test('serves any of the last 32 states', () => {
    expect(outcomesOf((seed) => after(2, seed).read('b', 'k'))).toEqual(new Set([undefined, 1, 2]));
    expect(Math.min(...outcomesOf((seed) => after(100, seed).read('b', 'k')))).toBe(69);
  });

  test('is up to date for a node that has just written a new value', () => {
    const read = (kv) => kv.write('b', 'other', 1) && kv.read('b', 'k');
    expect(outcomesOf((seed) => read(after(5, seed)))).toEqual(new Set([5]));
  });

  test('can reject a compare-and-set on a stale state, but never accepts one that would change it', () => {
    expect(outcomesOf((seed) => after(2, seed).cas('b', 'k', 2, 3).code)).toEqual(new Set([20, 22, undefined]));
    expect(outcomesOf((seed) => after(2, seed).cas('b', 'k', 1, 3).code)).toEqual(new Set([20, 22]));
  });

  test('can order a write of an earlier value in the past', () => {
    const read = (kv) => kv.write('b', 'k', 1) && kv.write('a', 'other', 0) && kv.read('a', 'k');
    expect(outcomesOf((seed) => read(after(2, seed)))).toEqual(new Set([1, 2]));
  });
});

describe('lww-kv', () => {
  test("can miss a node's own write", () => {
    const read = (kv) => kv.write('a', 'k', 1) && kv.read('a', 'k');
    expect(outcomesOf((seed) => read(serviceOf('lww-kv', seed)))).toEqual(new Set([undefined, 1]));
  });

  test('converges on one of the written values, which need not be the last', () => {
    const winners = outcomesOf((seed) => {
      const kv = serviceOf('lww-kv', seed);
      for (const value of [1, 2, 3]) kv.write('a', 'k', value);
      const reads = Array.from({ length: 600 }, () => kv.read('a', 'k'));
      return [...new Set(reads.slice(-30))].join();
    });
    expect(winners).toEqual(new Set(['2', '3']));
  });
});

test('lin-tso counts from 0', () => {
  const { handle } = serviceOf('lin-tso');
  expect(['a', 'b', 'a'].map((src) => handle(src, { type: 'ts' }).ts)).toEqual([0, 1, 2]);
});

test.each(Object.keys(SERVICES))('%s ignores a message of an unknown type', (name) => {
  expect(serviceOf(name).handle('a', { type: 'error', code: 10 })).toBeUndefined();
});
