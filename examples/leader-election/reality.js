/**
 * Reproduces the bug without the simulator: two candidates in the same term request a liferaft server's vote
 * concurrently, and both get it.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Log from 'liferaft/log.js';
import LifeRaft from 'liferaft';
import memdown from 'memdown';
import { keepVotes } from './votes-on-disk.js';

const server = new LifeRaft('a', { 'election min': 5_000, 'election max': 9_000, Log, adapter: memdown });
if (process.env.VOTES === 'on disk') keepVotes(server, join(mkdtempSync(join(tmpdir(), 'votes-')), 'vote.json'));

const ask = (candidate) =>
  new Promise((answered) => {
    const last = { index: 0, term: 0 };
    const packet = { state: LifeRaft.CANDIDATE, term: 2, address: candidate, type: 'vote', leader: '', last };
    server.emit('data', packet, answered);
  });

for (const [candidate, answer] of Object.entries({ b: ask('b'), c: ask('c') }))
  console.log(`${candidate}: vote of term 2 ${(await answer).data.granted ? 'granted' : 'refused'}`);
process.exit();
