/** A shop with accounts, orders and notes. Each argument adds a bug, or a correct behaviour that resembles one. */
const { Client, Pool } = require('pg');

const has = (flag) => process.argv.includes(flag);
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const settings = { host: 'db', user: 'postgres', query_timeout: 1000, connectionTimeoutMillis: 1000 };
const pool = new Pool(settings); // pool
if (!has('no-listener')) pool.on('error', () => {});
const single = has('one-client') && new Client(settings).on('error', () => {});
const one = async (sql, ...values) => (await pool.query(sql, values)).rows[0];

async function write(isAtomic, act) {
  if (!isAtomic) return act(pool);
  const client = await pool.connect();
  if (client.listenerCount('error') === 0) client.on('error', () => {});
  try {
    await client.query('BEGIN');
    const result = await act(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

/** The sixth call for a table fails, and the later ones succeed. */
const calls = {};
const flaky = (table, value) => ((calls[table] = (calls[table] ?? 0) + 1) === 6 && has(table) ? null : value);

const routes = {
  async 'POST /signup'({ email }) {
    if (await one('SELECT 1 FROM users WHERE email = $1', email)) return [409, { message: 'exists' }];
    return write(!has('split'), async (db) => {
      await db.query(`INSERT INTO users VALUES ($1) ${has('racy') ? '' : 'ON CONFLICT DO NOTHING'}`, [email]); // user
      await db.query('INSERT INTO passwords VALUES ($1)', [flaky('passwords', email)]);
      return [201, {}];
    });
  },
  async 'POST /login'({ email }) {
    const user = await one('SELECT 1 FROM users JOIN passwords USING (email) WHERE email = $1', email);
    return user ? [200, { token: `token-${Date.now()}` }] : [401, { message: 'wrong password' }];
  },
  async 'POST /orders'() {
    if (has('limited') && Date.now() - began > 15_000) return [429, {}];
    // The conflict comes late and only in runs with faults, as a rare one does by chance.
    if (has('conflict') && hasSeenError) await one('INSERT INTO users SELECT email FROM users');
    if (has('outside')) await fetch('https://api.example.com/rates');
    if (has('spawns')) require('node:child_process').execFileSync('df');
    return write(!has('split'), async (db) => {
      const [{ id }] = (await db.query('INSERT INTO orders DEFAULT VALUES RETURNING id')).rows;
      await db.query('INSERT INTO items VALUES ($1)', [id]);
      return [201, {}];
    });
  },
  async 'GET /orders'() {
    const { rows } = await (single || pool).query('SELECT to_json(i) AS item FROM orders LEFT JOIN items i USING (id)'); // list
    if (has('throws')) rows.missing.sort(); // throws
    return [200, { count: rows.length }];
  },
  async 'POST /notes'() {
    const id = crypto.randomUUID();
    const saved = sleep(has('early') ? 20 : 0).then(() => pool.query('INSERT INTO notes VALUES ($1)', [id])); // note
    if (has('early')) saved.catch(() => {});
    else await saved;
    return [has('accepted') ? 202 : 201, { id }];
  },
  async 'GET /notes/{id}'(_, id) {
    const age = has('expiring') ? '8 s' : '1 day';
    const note = await one('SELECT id FROM notes WHERE id = $1 AND at > now() - $2::interval', id, age);
    return note ? [200, note] : [404, {}];
  },
  async 'PUT /notes/{id}'(_, id) {
    return [
      200,
      await one('UPDATE notes SET id = $2 WHERE id = $1 RETURNING id', id, has('renaming') ? crypto.randomUUID() : id),
    ];
  },
  async 'DELETE /notes/{id}'(_, id) {
    await one("UPDATE notes SET at = '-infinity' WHERE id = $1", id);
    return [200, {}];
  },
};

/** A folder may be inside another, and disappears with any of its ancestors. */
if (has('cascade')) {
  for (const route of Object.keys(routes)) if (/orders|notes/.test(route)) delete routes[route];
  routes['POST /folders'] = async ({ folderId }) => [
    201,
    await one(
      'INSERT INTO folders (parent) VALUES ((SELECT id FROM folders WHERE id::text = $1)) RETURNING id',
      folderId,
    ),
  ];
  for (const [method, sql] of [
    ['GET', 'SELECT id FROM folders WHERE id::text = $1'],
    ['DELETE', 'DELETE FROM folders WHERE id::text = $1 RETURNING id'],
  ])
    routes[`${method} /folders/{id}`] = (_, id) => one(sql, id).then((row) => [row ? 200 : 404, row]);
}

const paths = {};
for (const [method, path] of Object.keys(routes).map((route) => route.toLowerCase().split(' '))) {
  const required = /signup|login/.test(path) ? ['email', 'password'] : [has('cascade') ? 'folderId' : 'title'];
  const schema = {
    type: 'object',
    required,
    properties: Object.fromEntries(required.map((name) => [name, { type: 'string' }])),
  };
  (paths[path] ??= {})[method] =
    method[0] === 'p' ? { requestBody: { content: { 'application/json': { schema } } } } : {};
}
routes['GET /openapi.json'] = async () => [200, { openapi: '3.0.0', paths }];

/** Prints the routes that have left a row without its counterpart. */
async function printOrphans() {
  const { orders, users } = await one(`SELECT
    EXISTS (SELECT id FROM orders EXCEPT SELECT id FROM items) AS orders,
    EXISTS (SELECT email FROM users EXCEPT SELECT email FROM passwords) AS users`);
  console.log('orphans', orders ? 'POST /orders' : '', users ? 'POST /signup' : '');
}
if (has('orphans')) setInterval(() => printOrphans().catch(() => {}), 4000);

let hasSeenError = false;
const began = Date.now();
const server = require('http').createServer(async (request, response) => {
  const text = (await request.toArray()).join('');
  const [, name, id] = request.url.split('/');
  const isExpired =
    has('short-tokens') &&
    /notes|orders/.test(name) &&
    Date.now() - request.headers.authorization?.split('-')[1] > 3000;
  const route = isExpired ? async () => [401] : routes[`${request.method} /${name}${id ? '/{id}' : ''}`];
  const [status, body = {}] = (await route?.(JSON.parse(text || '{}'), id).catch((error) => {
    console.error(error.stack);
    hasSeenError = true;
    if (has('exits')) process.exit(1);
    return [500, { message: 'Internal error' }];
  })) ?? [404];
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
});

pool
  .query(
    `CREATE TABLE IF NOT EXISTS users (email text PRIMARY KEY);
     CREATE TABLE IF NOT EXISTS passwords (email text NOT NULL);
     CREATE TABLE IF NOT EXISTS orders (id serial);
     CREATE TABLE IF NOT EXISTS items (id int NOT NULL);
     CREATE TABLE IF NOT EXISTS folders (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), parent uuid REFERENCES folders ON DELETE CASCADE);
     CREATE TABLE IF NOT EXISTS notes (id text, at timestamptz DEFAULT now())`,
  )
  .then(() => has('slow-start') && one('SELECT pg_sleep(0.5)').then(() => sleep(400)))
  .then(() => {
    if (has('slow-start') && Date.now() - began > 1500) throw new Error('too slow');
  })
  .then(() => single && single.connect())
  .then(() => server.listen(80));
