/** Exercises node:sqlite. It prints the same lines in a plain Node that has the module. */
const fs = require('node:fs');
const { DatabaseSync } = require('node:sqlite');

function show(name, work) {
  try {
    console.log(
      name,
      JSON.stringify(work(), (_, value) => (typeof value === 'bigint' ? `${value}n` : value)),
    );
  } catch ({ code, errcode, message }) {
    console.log(name, code, errcode ?? '-', message);
  }
}

const folder = fs.mkdtempSync(`${require('node:os').tmpdir()}/sqlite-`);
const db = new DatabaseSync(`${folder}/shop.db`);
const get = (sql, ...values) => db.prepare(sql).get(...values);
db.exec('CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT UNIQUE, price REAL)');
const insert = db.prepare('INSERT INTO items (name, price) VALUES (:name, ?)');

show('insert', () =>
  [insert.run({ name: 'tea' }, 2.5), insert.run({ ':name': 'caf\u00e9\u{1F375}' }, null)].map((result) => [
    result.changes,
    result.lastInsertRowid,
  ]),
);
show('unique', () => insert.run({ name: 'tea' }, 1));
show('unknown', () => insert.run({ other: 1 }));
show('boolean', () => get('SELECT ?', true));
show('syntax', () => db.exec('SELEC 1'));
show('rows', () => db.prepare('SELECT * FROM items').all());
show('blob', () => [...get('SELECT ? AS b', Uint8Array.of(0, 255)).b]);
show('large', () => get('SELECT 1 << 60'));
show('bigint', () => {
  const statement = db.prepare('SELECT ? + 1 AS n');
  statement.setReadBigInts(true);
  return statement.get(2n ** 60n);
});
show('columns', () => db.prepare('SELECT name AS n, 1 FROM items').columns());
db.function('twice', (x) => 2 * x);
db.function('broken', () => {
  throw Object.assign(new Error('out of tea'), { code: 'OWN' });
});
db.aggregate('joined', { start: '', step: (text, x) => text + x });
show('function', () => get('SELECT twice(21) AS n'));
show('throwing', () => get('SELECT broken()'));
show('groups', () => db.prepare(`SELECT joined(value) AS j FROM json_each('[1,2,3,4]') GROUP BY value % 2`).all());
show('no rows', () => get('SELECT joined(id) AS j FROM items WHERE 0'));
show('many statements', () => {
  const all = Array.from({ length: 600 }, (_, i) => db.prepare(`SELECT ${i} AS n`));
  return all.reduce((sum, statement) => sum + statement.get().n, 0);
});
show('growth', () => get('SELECT length(?) AS n', 'x'.repeat(20_000_000)));

const other = new DatabaseSync(`${folder}/shop.db`);
const count = () => other.prepare('SELECT count(*) AS n FROM items').get().n;
for (const mode of ['delete', 'wal']) {
  db.exec(`PRAGMA journal_mode = ${mode}; BEGIN EXCLUSIVE; INSERT INTO items DEFAULT VALUES`);
  show(`${mode} read`, count);
  show(`${mode} write`, () => other.exec('PRAGMA busy_timeout = 5; DELETE FROM items'));
  db.exec('COMMIT');
  show(`${mode} committed`, count);
}
other.close();
db.close();
show('closed', () => insert.run());
show('files', () => fs.readdirSync(folder));
show('read-only', () => new DatabaseSync(`${folder}/shop.db`, { readOnly: true }).exec('DELETE FROM items'));
show('missing', () => new DatabaseSync(`${folder}/none/shop.db`));
fs.rmSync(folder, { recursive: true });
