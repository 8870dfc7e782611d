/**
 * Commits numbered batches of rows, and checks the database after each start. A transaction spans several callbacks and
 * overflows the page cache, so a crash can leave uncommitted pages in the files.
 */
const { DatabaseSync } = require('node:sqlite');
const { setTimeout: sleep } = require('node:timers/promises');

const db = new DatabaseSync('ledger.db');
const mode = db.prepare(`PRAGMA journal_mode = ${process.env.MODE}`).get().journal_mode;
db.exec(`PRAGMA synchronous = ${process.env.SYNC ?? 'FULL'}; PRAGMA cache_size = 2`);
db.exec('CREATE TABLE IF NOT EXISTS entries (batch INTEGER, data BLOB)');

const sizes = db.prepare('SELECT count(*) AS size FROM entries GROUP BY batch').all();
const { integrity_check: integrity } = db.prepare('PRAGMA integrity_check').get();
const { last } = db.prepare('SELECT coalesce(max(batch), 0) AS last FROM entries').get();
const isWhole = sizes.length === last && sizes.every(({ size }) => size === 6);
console.log(JSON.stringify({ found: last, isWhole, integrity, mode }));

async function main() {
  const insert = db.prepare('INSERT INTO entries VALUES (?, randomblob(3000))');
  for (let batch = last + 1; ; batch++) {
    db.exec('BEGIN');
    for (let i = 0; i < 6; i++) {
      insert.run(batch);
      await sleep(5);
    }
    db.exec('COMMIT');
    console.log(JSON.stringify({ committed: batch }));
  }
}

main();
