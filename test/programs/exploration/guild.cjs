// Each lost update is behind another obstacle. A session keeps the rights that its user had at the login.
const express = require('express');
const { Pool } = require('pg');

const { STRICT, ACTION = 'sign-off' } = process.env;
const pool = new Pool({ host: 'db', user: 'postgres' });
const first = async (text, ...values) => (await pool.query(text, values)).rows[0];
const reject = (status) => {
  throw Object.assign(new Error('rejected'), { status });
};
const found = async (...query) => (await first(...query)) ?? reject(404);
const sessions = new Map();
const app = express().use(express.json());

function limiter(limit) {
  let times = [];
  return (req, res, next) => {
    times = times.filter((time) => time > Date.now() - 15 * 60_000);
    if (times.length >= limit) return res.status(429).end();
    times.push(Date.now());
    next();
  };
}
if (STRICT) app.use('/auth/register', limiter(2)).use(limiter(30));

const open = (method, path, handle) =>
  app[method](path, (req, res) =>
    handle(req).then(
      (data) => res.json(data ?? {}),
      ({ status = 400 }) => res.status(status).end(),
    ),
  );
const route = (method, path, handle) =>
  open(method, path, async ({ headers, params, body }) => {
    const user = sessions.get(headers.authorization?.slice(7));
    return user?.expires > Date.now() ? handle(user, params.id, body) : reject(401);
  });
async function raise(table, column, id) {
  const row = await found(`select * from ${table} where id = $1`, id);
  await first(`update ${table} set ${column} = $2 where id = $1`, id, row[column] + 1);
}

open('post', '/auth/register', ({ body }) =>
  first('insert into users (email, password) values ($1, $2) returning id', body.email, body.password),
);
open('post', '/auth/login', async ({ body }) => {
  const user = await found('select * from users where email = $1 and password = $2', body.email, body.password);
  if (STRICT && !user.approved) reject(403);
  const token = crypto.randomUUID();
  sessions.set(token, { ...user, token, expires: Date.now() + (STRICT ? 600_000 : Infinity) });
  return { token };
});
route('post', '/auth/depart', (user) => sessions.delete(user.token));

if (STRICT)
  for (let i = 0; i < 12; i++) app.get(`/reports/r${i}`, (req, res) => void setTimeout(() => res.end(), 3000));

route('post', '/tours', (user) =>
  user.kind === 'guide' ? first('insert into tours default values returning id') : reject(403),
);
route('post', '/tours/:id/book', (user, id) => raise('tours', 'booked', id));
route('post', `/tours/:id/${ACTION}`, (user, id) => raise('tours', 'approvals', id));
route('post', '/huts/:id/visit', (user, id) => raise('huts', 'visits', id));
route('post', '/notices', async (user) => {
  const rank = await first('select name from user_ranks join ranks on id = rank_id where user_id = $1', user.id);
  return rank?.name === 'herald' ? first('insert into notices default values returning id') : reject(403);
});
route('post', '/vaults/:id/open', () => reject(403));

route('post', '/clubs/:id/join', (user, id) =>
  first('insert into members values ($1, $2) on conflict do nothing', user.id, id),
);
route('post', '/raffles/:id/enter', async (user, id) => {
  const raffle = await found('select * from raffles where id = $1', id);
  if (!(await first('select from members where user_id = $1 and club_id = $2', user.id, raffle.club_id))) reject(403);
  await raise('raffles', 'entries', id);
});

route('post', '/basket/lines', async (user, _, { tourId }) => {
  await found('select from tours where id = $1', tourId);
  await first('insert into basket_lines values ($1, $2)', user.id, tourId);
});
route('post', '/orders', (user) => found('delete from basket_lines where user_id = $1 returning copies', user.id));
route('patch', '/basket', async (user) => {
  const { copies } = await found('select copies from basket_lines where user_id = $1', user.id);
  await first('update basket_lines set copies = $2 where user_id = $1', user.id, copies + 1);
});
app.listen(3000);
