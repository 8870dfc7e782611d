/** The sentences that explain a counterexample appear for the right events, and name their subjects. */
import { expect, test } from '@jest/globals';
import {
  cache,
  cacheAside,
  cacheServer,
  lru,
  singleCache,
  singleFlight,
  UNKNOWN_VALUE,
} from '../../../models/index.ts';
import { repeat, Rig } from '../rig.ts';
import { storeOn } from './stores.ts';

const SIZE = { capacity: 2, policy: lru() };

function narrated(create) {
  const rig = new Rig({ narrated: true });
  const store = storeOn(rig, { key1: 'red' });
  const front = rig.node('front', create(store.ref, rig));
  return {
    rig,
    store,
    say: (message, payload) => rig.narrate(() => rig.start(front, message, { key: 'key1', ...payload })),
  };
}

const naming = (...patterns) => patterns.map((one) => expect.stringMatching(one));
const KEY = /key1(?!.*red)/;
const ENTRY = /key1.*red/;

test('a miss names the key, and a fill and a hit also the value', () => {
  const { say } = narrated((store) => cache({ ...SIZE, store, ttl: '1s' }));
  expect(repeat(2, () => say('get'))).toEqual([naming(KEY, ENTRY), naming(ENTRY)]);
});

test('a reader that shares a load has one more sentence', () => {
  const { store, say } = narrated((ref) => cache({ ...SIZE, store: ref, refresh: singleFlight() }));
  store.delay = 10;
  expect(repeat(2, () => say('get').length)).toEqual([1, 2]);
});

test.each([
  ['ignore', 'ignore', 1],
  ['invalidate', 'drop', 0],
])('a write with %s or %s is reported', (ofCache, onWrite, count) => {
  expect(narrated((store) => cache({ ...SIZE, store, onWrite: ofCache })).say('put', { value: 1 })).toEqual(
    naming(KEY),
  );
  const aside = narrated((store, rig) => cacheAside({ store, tier: singleCache(rig.stub('server').ref), onWrite }));
  expect(aside.say('put', { value: 1 })).toHaveLength(count);
});

test('a server names the sender of a fill, and a value only if it knows it', () => {
  const { say } = narrated(() => cacheServer(SIZE));
  const [miss] = say('lookup');
  expect(say('fill', { found: { found: true, value: 'red' } })).toEqual(naming(/key1.*red.*tester/));
  expect(say('lookup')).toEqual(naming(ENTRY));
  const plain = repeat(2, () => say('ask', { op: 'read' })[0]);
  say('fill', { found: { found: true, value: UNKNOWN_VALUE } });
  expect([plain[0], plain[1] === miss, ...say('lookup')]).toEqual([miss, false, plain[1]]);
});

test('a server that is marked as down is noted, with the share of the keys that move', () => {
  const rig = new Rig({ narrated: true });
  const servers = repeat(2, (i) => Object.assign(rig.stub(`s${i}`), { failure: 'down' }).ref);
  const holders = (key, away) =>
    (key === 'k' || Number(key.slice(4)) % 4 === 0) && !away.has('s0') ? servers : servers.slice(1);
  const app = rig.node(
    'app',
    cacheAside({ store: storeOn(rig).ref, tier: { name: 'quarters', holders }, failures: 2 }),
  );
  const notes = [];
  rig.world.note = (_node, text) => notes.push(text);
  const notesAfter = () => (
    rig.call(app, 'get', { key: 'k' }),
    notes.splice(0).map((text) => /\d+(?= %)/.exec(text)[0])
  );
  expect(repeat(2, notesAfter)).toEqual([[], ['25']]);
});
