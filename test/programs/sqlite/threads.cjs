/** A worker and the main thread take turns to write to one database in WAL mode. */
const { DatabaseSync } = require('node:sqlite');
const { Worker, isMainThread, parentPort } = require('node:worker_threads');

const db = new DatabaseSync('shared.db');
db.exec('PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS turns (n)');
const port = isMainThread ? new Worker(__filename) : parentPort;

function turn() {
  const { n } = db.prepare('SELECT count(*) AS n FROM turns').get();
  console.log(n);
  db.exec('INSERT INTO turns VALUES (1)');
  if (n === 4) port.terminate();
  else port.postMessage('next');
}

port.on('message', turn);
if (isMainThread) turn();
