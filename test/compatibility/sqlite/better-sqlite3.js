/** Prints what the API returns, then takes orders until the machine crashes. */
import Database from 'better-sqlite3';

const db = new Database('shop.db');
const count = () => db.prepare('SELECT count(*) FROM orders').pluck().get();
const show = (name, work) => {
  try {
    console.log(
      name,
      JSON.stringify(work(), (_, value) => (typeof value === 'bigint' ? `${value}n` : value)),
    );
  } catch (error) {
    console.log(name, error instanceof Database.SqliteError ? error.code : error.name);
  }
};

show('mode', () => db.pragma('journal_mode = WAL', { simple: true }));
db.exec('CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, item TEXT NOT NULL UNIQUE)');
show('orders', count);
const insert = db.prepare('INSERT INTO orders (item) VALUES (@item)');
const order = db.transaction((...items) => items.map((item) => insert.run({ item })));

if (count() === 0) {
  const select = db.prepare('SELECT item, ? AS n FROM orders WHERE id = 1');
  show('run', () => order('tea', 'milk'));
  show('rollback', () => order('sugar', 'tea'));
  show('no change', () => db.prepare('CREATE INDEX items ON orders (item)').run().changes);
  show('modes', () => [select.get(1), select.raw().get([2]), select.expand().get(3), select.pluck().all(4)]);
  show('flags', () => [select.reader, select.readonly, insert.reader, insert.readonly]);
  show('bigint', () =>
    db
      .prepare('SELECT ? + 1')
      .pluck()
      .safeIntegers()
      .bind(2n ** 60n)
      .get(),
  );
  show('blob', () => db.prepare('SELECT ?').pluck().get(Buffer.from('a')).toString());
  show('missing', () => insert.run({}));
  show('two', () => db.prepare('SELECT 1; SELECT 2'));
  show('write while iterating', () => {
    for (const _ of select.iterate(1)) insert.run({ item: 'jam' });
  });
  db.function('shout', (text) => text.toUpperCase());
  db.aggregate('product', { start: 3, step: (total, n) => total * n });
  show('functions', () => db.prepare('SELECT max(shout(item)), product(id) FROM orders').raw().get());
  await db.backup('copy.db');
  show('backup', () => new Database('copy.db').prepare('SELECT item FROM orders ORDER BY id').pluck().all());
  db.exec('PRAGMA cache_size = 1; BEGIN');
  for (let i = 0; i < 50; i++) insert.run({ item: String(i).repeat(1000) });
}
setInterval(() => undefined, 1000);
