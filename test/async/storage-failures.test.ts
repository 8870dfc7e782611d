/** What the storage of a node returns while its disk is slow, fails, or has the writes of a killed process. */
import { expect, test } from '@jest/globals';
import { crash, diskSlow, fsyncFail, kill, tornWrite } from '../../sim/index.ts';
import { notesOf, now, play, sleep } from './play.ts';

const options = { bootTime: '1ms', disk: { fsync: { kind: 'constant', value: 200_000 } } };
const outcome = (promise) => promise.then(String, ({ code }) => code);
const keysOf = async (storage, range) => (await storage.list(range)).map(([key]) => key).join('');
const timed = async (read) => ((start) => read().then(() => now() - start >= 100))(now());

test('no read returns a change whose fsync has failed, not even one that was waiting for it', async () => {
  const main = async ({ storage }, note) => {
    await storage.put('a', 'old');
    await storage.list();
    await sleep(1_000 - now());
    const write = storage.batch(['a', 'b'].map((key) => ({ type: 'put', key, value: 'new' })));
    note(await Promise.all([write, storage.get('a'), keysOf(storage)].map(outcome)));
    await sleep(1_000);
    await storage.put('c', 1);
    note([await storage.get('a'), await keysOf(storage)]);
  };
  const faults = [fsyncFail({ node: 'a', at: '900ms', for: '400ms' })];
  expect(await notesOf(main, { options, faults })).toEqual([
    ['fsync-failed', 'old', 'a'],
    ['old', 'ac'],
  ]);
});

test('a read waits for the last change of its key, and for none that is durable or outside its range', async () => {
  const main = async ({ storage }, note) => {
    const first = storage.put('m', 1);
    await sleep(150);
    void storage.put('m', 2);
    for (const range of [{ end: 'm' }, { start: 'n' }]) note(await timed(() => storage.list(range)));
    await first;
    note(await timed(() => storage.get('m')));
    note(await timed(() => storage.get('m')));
  };
  expect(await notesOf(main, { options })).toEqual([false, false, true, false]);
});

test('a range waits for a change within it, beside one outside it', async () => {
  const main = async ({ storage }, note) => {
    for (const key of 'az') void storage.put(key, 1);
    note(await timed(() => storage.list({ end: 'm' })));
  };
  expect(await notesOf(main, { options })).toEqual([true]);
});

test('the first read after a kill makes the unsynced writes durable, and later reads are fast', async () => {
  const main = async ({ storage }, note) => {
    if (now() === 0) return void storage.put('x', 1);
    note([await timed(() => storage.get('y')), await timed(() => storage.get('y')), await storage.get('x')]);
  };
  const faults = [kill({ node: 'a', at: '10ms', for: '10ms' }), crash({ node: 'a', at: '1s', for: '10ms' })];
  expect(await notesOf(main, { options, faults })).toEqual([
    [true, false, 1],
    [false, false, 1],
  ]);
});

test('if the removal of a torn record is lost, an acknowledged write still survives', async () => {
  for (const length of [150, 250, 350, 450]) {
    const main = async ({ storage }, note) => {
      if (now() === 0) return void storage.put('torn', 1);
      if (now() > 2_000) return note(await keysOf(storage));
      const acknowledged = [];
      const put = (key, i) => sleep(i * 90).then(() => storage.put(key, 1).then(() => acknowledged.push(key)));
      await Promise.allSettled([...'abcdefgh'].map(put));
      note(acknowledged.join(''));
    };
    const faults = [
      tornWrite({ node: 'a', at: '0s', for: '50ms' }),
      fsyncFail({ node: 'a', at: '15ms', for: `${length}ms` }),
      ...['10ms', '3s'].map((at) => crash({ node: 'a', at, for: '10ms' })),
    ];
    const [acknowledged, kept] = await notesOf(main, { options, faults });
    expect([acknowledged.at(-1), [...acknowledged].filter((key) => !kept.includes(key))]).toEqual(['h', []]);
  }
});

test('a slow disk slows reads, which counts as the effect of the fault', async () => {
  let took;
  const main = async ({ storage }) => (await sleep(10), (took = await timed(() => storage.get('x'))));
  const { faults } = await play(main, { faults: [diskSlow({ node: 'a', at: '0s', factor: 5_000 })] });
  expect([took, faults[0].effects]).toEqual([true, 1]);
});

test('the ordered keys follow each kind of change, and a prefix includes the key that equals it', async () => {
  const main = async ({ storage }, note) => {
    await storage.list();
    for (const key of ['b', 'a', 'c', 'b', 'bb']) await storage.put(key, 1);
    for (const key of ['c', 'aa']) await storage.delete(key);
    const ranges = [
      {},
      { prefix: 'b' },
      { start: 'b', end: 'bb' },
      { prefix: 'b', end: 'a' },
      { limit: 0, reverse: false },
    ];
    for (const range of ranges) note(await keysOf(storage, range));
  };
  expect(await notesOf(main)).toEqual(['abbb', 'bbb', 'b', '', '']);
});

test('if the fsync after a kill fails, a read does not return the writes that it has lost', async () => {
  const main = async ({ storage }, note) => (now() === 0 ? void storage.put('x', 1) : note(await keysOf(storage)));
  const faults = [kill({ node: 'a', at: '10ms', for: '10ms' }), fsyncFail({ node: 'a', at: '15ms', for: '1s' })];
  expect(await notesOf(main, { options, faults })).toEqual(['']);
});

test('a failed fsync does not fail a later write that was already waiting for its own', async () => {
  const main = async ({ storage }, note) => {
    const put = (key, at) => sleep(at).then(() => outcome(storage.put(key, 1)));
    note([...(await Promise.all([put('a', 10), put('b', 150)])), await keysOf(storage)]);
  };
  const faults = [fsyncFail({ node: 'a', at: '0s', for: '250ms' })];
  expect(await notesOf(main, { options, faults })).toEqual([['fsync-failed', 'undefined', 'b']]);
});

test('a prefix selects its keys among earlier and later ones, in both directions', async () => {
  const main = async ({ storage }, note) => {
    await storage.batch(['g', 'f2', ...'abcde', 'f1'].map((key) => ({ type: 'put', key, value: 1 })));
    for (const reverse of [false, true]) note(await keysOf(storage, { prefix: 'f', reverse }));
  };
  expect(await notesOf(main)).toEqual(['f1f2', 'f2f1']);
});

test('a read returns the value at its start, although a later write begins while it waits', async () => {
  const main = async ({ storage }, note) => {
    void storage.put('x', 'first');
    const read = storage.get('x');
    await sleep(1);
    void storage.put('x', 'second');
    note(await read);
  };
  expect(await notesOf(main, { options })).toEqual(['first']);
});
