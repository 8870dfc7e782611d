/** Crashes, and the storage that survives them. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crash, diskFull, fsyncFail, kill, nemesisOf, tornWrite } from '../../sim/index.ts';
import { notesOf, now, scenarioOf, sleep } from './play.ts';

const reboot = (at = '1s') => crash({ node: 'a', at, for: '100ms' });

test.each([crash, kill])('%p runs no continuation, timer or finally block, and keeps the storage', async (fault) => {
  const main = async ({ storage, call, listen }, note) => {
    const boot = ((await storage.get('boots')) ?? 0) + 1;
    await storage.put('boots', boot);
    listen(() => sleep(1400));
    setTimeout(note, 1400, `timer ${boot}`);
    try {
      await call('a', 'slow', 0, '2s');
      note(`reply ${boot}`);
    } finally {
      note(`finally ${boot}`);
    }
  };
  const faults = [fault({ node: 'a', at: '1s', for: '100ms' })];
  expect(await notesOf(main, { faults })).toEqual(['timer 2', 'reply 2', 'finally 2']);
});

const keys = fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 3 });
const ranges = fc.record(
  { prefix: keys, start: keys, end: keys, reverse: fc.boolean(), limit: fc.nat(3) },
  { requiredKeys: [], noNullPrototype: true },
);
const commands = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(fc.constant('put'), keys, fc.jsonValue({ maxDepth: 1 })) },
  fc.tuple(fc.constantFrom('delete', 'get'), keys),
  fc.tuple(fc.constant('list'), ranges),
  fc.tuple(
    fc.constant('batch'),
    fc.array(
      fc.record({ type: fc.constantFrom('put', 'delete'), key: keys, value: fc.nat() }, { noNullPrototype: true }),
    ),
  ),
);

function referenceOf(map = new Map()) {
  return {
    put: (key, value) => void map.set(key, value),
    delete: (key) => void map.delete(key),
    get: (key) => map.get(key),
    batch(changes) {
      for (const { type, key, value } of changes) this[type](key, value);
    },
    list({ prefix = '', start = '', end, reverse, limit } = {}) {
      const inRange = ([key]) => key.startsWith(prefix) && key >= start && (end === undefined || key < end);
      const entries = [...map].filter(inRange).sort(([a], [b]) => (a < b ? -1 : 1));
      return (reverse ? entries.reverse() : entries).slice(0, limit);
    },
  };
}

test('storage behaves like a sorted map, also after a crash', () =>
  fc.assert(
    fc.asyncProperty(fc.array(commands, { maxLength: 30, size: 'max' }), async (all) => {
      const main = async ({ storage }, note) => {
        if (now() > 0) return note(await storage.list());
        for (const [method, ...args] of all) note(await storage[method](...args));
      };
      const reference = referenceOf();
      const expected = [...all.map(([method, ...args]) => reference[method](...args)), reference.list()];
      expect(await notesOf(main, { faults: [reboot()] })).toEqual(expected);
    }),
  ));

test('storage holds copies', async () => {
  const main = async ({ storage }, note) => {
    const list = [1];
    await storage.put('list', list);
    list.push(2);
    (await storage.get('list')).push(3);
    note(await storage.get('list'));
  };
  expect(await notesOf(main)).toEqual([[1]]);
});

test('a crash can lose a write that was not awaited, and leaves the old value whole', async () => {
  const main = async ({ storage }, note) => {
    if (now() > 0) return note(await storage.get('x'));
    await storage.put('x', 'old');
    await sleep(900 - now());
    void storage.put('x', 'new');
  };
  const options = { disk: { fsync: { kind: 'constant', value: 200_000 } } };
  const seen = new Set();
  for (let seed = 0; seed < 20; seed++)
    seen.add((await notesOf(main, { seed: `${seed}`, options, faults: [reboot()] }))[0]);
  expect(seen).toEqual(new Set(['old', 'new']));
});

test('a read waits until what it returns is durable, and a read of another key does not', async () => {
  const main = ({ storage }, note) => {
    void storage.put('x', 1);
    for (const key of ['x', 'y']) void storage.get(key).then((value) => note([key, value, now() >= 200]));
    for (const prefix of ['x', 'y'])
      void storage.list({ prefix }).then(({ length }) => note([prefix, length, now() >= 200]));
  };
  const notes = await notesOf(main, { options: { disk: { fsync: { kind: 'constant', value: 200_000 } } } });
  expect(notes.map(String).sort()).toEqual(['x,1,true', 'x,1,true', 'y,,false', 'y,0,false']);
});

test('the writes after a torn one survive the next crash', async () => {
  const main = async ({ storage }, note) => {
    note(await storage.list());
    await storage.put(`boot ${Math.floor(now() / 1000)}`, true);
    if (now() < 1000) setTimeout(() => storage.put('torn', true), 900 - now());
  };
  const options = { disk: { fsync: { kind: 'constant', value: 200_000 } } };
  const faults = [tornWrite({ node: 'a', at: '0s', for: '1500ms' }), reboot(), reboot('3s')];
  expect((await notesOf(main, { options, faults })).at(-1).map(([key]) => key)).toEqual(['boot 0', 'boot 1']);
});

test.each([
  [diskFull, 'disk-full', true],
  [fsyncFail, 'fsync-failed', false],
])('under %p, a write rejects, and retries let time pass', async (fault, code, definite) => {
  const main = async ({ storage }, note) => {
    await sleep(10);
    const errors = new Set();
    while (await storage.put('x', 1).catch((error) => errors.add(`${error.code} ${error.definite}`)));
    note([...errors, now() >= 50]);
  };
  const faults = [fault({ node: 'a', at: '0s', for: '50ms' })];
  expect(await notesOf(main, { faults })).toEqual([[`${code} ${definite}`, true]]);
});

test('a search generates disk errors, even for a single node', () => {
  const nemesis = nemesisOf(scenarioOf(() => {}, { duration: '30s' }));
  const faults = nemesis.profiles.flatMap((profile) =>
    Array.from({ length: 60 }, (_, k) => nemesis.draw(profile, '1', k)),
  );
  const generated = new Set(faults.flat().map(({ kind }) => kind));
  expect([...generated]).toEqual(expect.arrayContaining(['disk-full', 'fsync-fail', 'torn-write']));
});

const SLOW_DISK = { fsync: { kind: 'constant', value: 200_000 } };

/** Returns the sets of keys that a crash leaves of the three that `write` stores, over many seeds. */
async function survivorsOf(write, disk = {}) {
  const main = async ({ storage }, note) => {
    if (now() > 0) return note((await storage.list()).map(([key]) => key).join(''));
    await sleep(900);
    write(storage, ['a', 'b', 'c']);
  };
  const seen = new Set();
  const options = { disk: { ...SLOW_DISK, ...disk } };
  for (let seed = 0; seed < 60; seed++)
    seen.add((await notesOf(main, { seed: `${seed}`, options, faults: [reboot()] }))[0]);
  return [...seen].sort();
}

const oneByOne = (storage, all) => all.forEach((key) => storage.put(key, 1));

test('a crash keeps all of a batch or none', async () => {
  const atOnce = (storage, all) => storage.batch(all.map((key) => ({ type: 'put', key, value: 1 })));
  expect(await survivorsOf(atOnce)).toEqual(['', 'abc']);
});

test('a crash reorders writes that were not awaited, unless the disk keeps a prefix', async () => {
  expect(await survivorsOf(oneByOne)).toContain('bc');
  expect(await survivorsOf(oneByOne, { crashKeeps: 'prefix' })).toEqual(['', 'a', 'ab', 'abc']);
});

const millis = (max) => fc.nat(max).map((n) => `${n}ms`);
const diskFaults = fc.array(
  fc
    .tuple(fc.constantFrom(fsyncFail, fsyncFail, crash, kill, tornWrite), millis(300), fc.integer({ min: 1, max: 40 }))
    .map(([fault, at, length]) => fault({ node: 'a', at, for: `${length}ms` })),
  { maxLength: 8, size: 'max' },
);

test('every key that a read has returned or a write has acknowledged survives, under any disk faults', () =>
  fc.assert(
    fc.asyncProperty(diskFaults, fc.nat(), async (faults, seed) => {
      const main = async ({ storage }, note) => {
        if (now() > 900) return note({ kept: (await storage.list()).map(([key]) => key) });
        while (now() < 400) {
          const key = String(Math.random());
          void storage.put(key, 1).then(
            () => note(key),
            () => {},
          );
          void storage.get(key).then((value) => value && note(key));
          void storage.list().then((entries) => entries.slice(-3).forEach(([listed]) => note(listed)));
          await sleep(4);
        }
      };
      const options = { bootTime: '1ms', disk: { fsync: { kind: 'constant', value: 6_000 } } };
      const notes = await notesOf(main, { seed: `${seed}`, options, duration: '2s', faults: [...faults, reboot()] });
      const kept = new Set(notes.pop().kept);
      expect([kept.size > 0, notes.filter((key) => !kept.has(key))]).toEqual([true, []]);
    }),
    { numRuns: 40 },
  ));
