/**
 * Fixes two bugs in liferaft. It keeps its term and vote only in memory, so a restarted server can vote twice in one
 * term. It also awaits its log between checking its vote and casting it, so a second candidate can get a vote in
 * between.
 *
 * This function syncs the term and the vote to a file before any packet reveals them, and handles one packet at a time.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';

export function keepVotes(server, file) {
  if (fs.existsSync(file)) {
    const { term, vote } = JSON.parse(fs.readFileSync(file, 'utf8'));
    server.change({ term });
    server.votes.for = vote;
  }
  let kept = '';
  const keep = () => {
    const now = JSON.stringify({ term: server.term, vote: server.votes.for });
    if (now === kept) return;
    fs.writeFileSync(`${file}.new`, now, { flush: true });
    fs.renameSync(`${file}.new`, file);
    // The rename is durable only when its directory has been synced.
    const directory = fs.openSync(dirname(file), 'r');
    fs.fsyncSync(directory);
    fs.closeSync(directory);
    kept = now;
  };

  const [take] = server.listeners('data');
  let last = Promise.resolve();
  server.removeAllListeners('data');
  server.on('data', (packet, write) => {
    const answer = async (result) => {
      const own = await result;
      keep();
      // A response to one of this server's own packets comes without a function to reply.
      write?.(own);
    };
    last = last.then(() => take(packet, answer)).catch((error) => server.emit('error', error));
  });
  return keep;
}
