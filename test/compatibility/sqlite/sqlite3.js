/** Prints what the API returns, then leaves a transaction open until the machine crashes. */
import { once } from 'node:events';
import sqlite3 from 'sqlite3';

const call = (db, method, ...args) =>
  new Promise((resolve) => {
    db[method](...args, function (error, result) {
      resolve(error?.code ?? result ?? [this.lastID, this.changes]);
    });
  });
const show = async (name, result) => console.log(name, JSON.stringify(await result));

const db = new (sqlite3.verbose().Database)('shop.db');
db.serialize(() => {
  db.run('CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, item TEXT UNIQUE)');
  const insert = db.prepare('INSERT OR IGNORE INTO orders (item) VALUES (?)');
  for (const item of ['tea', 'milk']) insert.run(item);
  insert.finalize();
});
await show('orders', call(db, 'all', 'SELECT item FROM orders ORDER BY id'));
await show('run', call(db, 'run', 'INSERT INTO orders (item) VALUES ($item)', { $item: 'jam' }));
await show('get', call(db, 'get', 'SELECT ? AS yes, "text" AS quoted', [true]));
await show('syntax', call(db, 'all', 'SELEC 1'));
await show(
  'each',
  new Promise((resolve) =>
    db.each(
      'SELECT 1 UNION SELECT 2',
      () => {},
      (_, n) => resolve(n),
    ),
  ),
);

const other = new sqlite3.Database('shop.db');
await call(db, 'exec', 'BEGIN IMMEDIATE');
setTimeout(() => db.run('COMMIT'), 100);
await show('waits for the lock', call(other, 'run', 'UPDATE orders SET id = id'));
other.get('SELECT 1', () => other.get('SELECT 2 AS n', (_, row) => show('before close', row)));
await once(other.close(), 'close');
await show('closed', call(other, 'get', 'SELECT 1'));

await call(db, 'exec', 'PRAGMA cache_size = 1; BEGIN; INSERT INTO orders (item) VALUES (zeroblob(100000))');
setInterval(() => undefined, 1000);
