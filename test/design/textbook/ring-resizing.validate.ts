/** Quorums overlap through bootstrap and decommission, whatever happens to single nodes meanwhile. */
import { expect, test } from '@jest/globals';
import seedrandom from 'seedrandom';
import { ring } from './rings.ts';
import { simulate } from './yaml.ts';

const STORES = ['cassandra', 'cassandra, r: 1, w: all', 'quorum store, bootstrap: yes'];

test.each(Array.from({ length: 45 }, (_, i) => i))('random changes and faults, seed %i', (i) => {
  const random = seedrandom(`ring-${i}`);
  const between = (min, max) => min + Math.floor(random() * (max - min + 1));
  const actions = [between(2000, 3000), between(3001, 5000)].map(
    (at) => `{ scale: db, to: ${between(3, 8)}, at: ${at}ms }`,
  );
  const faults = ['kill', 'pause', 'isolate'].map(
    (kind) => `{ ${kind}: db.${between(1, 5)}, at: ${between(1500, 5000)}ms, for: ${between(100, 2000)}ms }`,
  );
  const text = ring(
    `${STORES[i % STORES.length]}, nodes: 5, streaming rate: ${between(5, 100)}/s`,
    'read your writes: always, writes: never lost',
    `duration: 12s\nactions: [${actions}]\nfaults: [${faults}]\nnetwork: { latency: exponential 5ms }`,
  );
  expect(simulate(text, { seed: `ring-${i}` }).verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
});
