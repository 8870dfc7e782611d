// A service without a document. Its responses never say what is wrong.
const express = require('express');
const { Pool } = require('pg');

const pool = new Pool({ host: 'db', user: 'postgres' });
const first = async (text, ...values) => (await pool.query(text, values)).rows[0];
const reject = (status) => {
  throw Object.assign(new Error('rejected'), { status });
};
const app = express().use(express.json());
const post = (path, handle) =>
  app.post(path, (req, res) =>
    handle(req, res).then(
      (data) => res.json(data ?? {}),
      ({ status = 500 }) => res.status(status).end(),
    ),
  );

post('/users', async ({ body: { email, password, fullName, role = 'user', invitation } }) => {
  if (invitation && !(await first('select 1 from vouchers where code = $1', invitation))) reject(400);
  return first(
    'insert into users (email, password, full_name, role) values ($1, $2, $3, $4) returning id',
    email,
    password,
    fullName,
    role,
  );
});

post('/sessions', async ({ body }, res) => {
  const user = (await first('select * from users where email = $1', body.email)) ?? reject(401);
  res.cookie('role', user.password === body.password ? user.role : reject(401));
});

app.use((req, res, next) => (req.headers.cookie ? next() : res.sendStatus(401)));

post('/crates', async ({ body, headers }) => {
  if (headers.cookie !== 'role=admin') reject(403);
  const row = { ...body };
  const places = Object.keys(row).map((_, i) => `$${i + 1}`);
  return first(
    `insert into crates (${Object.keys(row).join()}) values (${places.join()}) returning *`,
    ...Object.values(row),
  );
});

post('/dispatch', async ({ body: { items, mode, when, promo } }) => {
  if (!Array.isArray(items)) reject(400);
  if (promo && !(await first('select 1 from vouchers where code = $1', promo))) reject(404);
  const crate = (await first('select c.id from crates c where c.serial_no = $1', items[0].box)) ?? reject(404);
  return first(
    'insert into shipments (crate_id, speed, leaves) values ($1, $2, $3) returning id',
    crate.id,
    mode,
    when,
  );
});

// No carrier exists, so only a request without `choice` succeeds.
post('/reroute', async ({ body: { shipmentId, choice = null } }) => {
  const text = 'update shipments set carrier_id = $1 where id = $2 returning speed';
  return (await first(text, choice, shipmentId)) ?? reject(404);
});

post('/quotes', async ({ body }) => {
  if (!['road', 'rail'].includes(body.via)) reject(400);
  if (!(await first('select 1 from depots where lower(label) = lower($1)', body.origin))) reject(404);
  return (await first('select cents from tariffs where zone = $1', body.area)) ?? reject(404);
});

post(
  '/occupy/:id',
  async ({ params }) =>
    (await first('update bays set free = false where id = $1 returning free', params.id)) ?? reject(404),
);

// A missing field ends the process.
app.post('/labels', (req, res) => void setImmediate(() => res.json({ text: req.body.wording.trim() })));
post(/^\/legacy-\d+$/, async () => {});
app.listen(3000);
