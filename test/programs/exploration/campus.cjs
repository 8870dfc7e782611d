// No rejection states its reason.
const express = require('express');
const { Pool } = require('pg');

const pool = new Pool({ host: 'db', user: 'postgres' });
const first = async (text, ...values) => (await pool.query(text, values)).rows[0];
const app = express().use(express.json());
const post = (path, status, handle) =>
  app.post(path, (req, res) =>
    handle(req).then(
      (row) => (row ? res.json(row) : res.sendStatus(status)),
      () => res.sendStatus(400),
    ),
  );
// This check reads no field that could be observed.
app.use(({ url }, res, next) => (url.includes('cursor=') ? res.sendStatus(400) : next()));

post('/auth/register', 400, ({ body }) =>
  first('insert into users (email, password) values ($1, $2) returning id', body.email, body.password),
);
post('/auth/login', 401, ({ body }) =>
  first('select email as token from users where email = $1 and password = $2', body.email, body.password),
);
post('/halls', 403, async ({ headers }) => {
  const { ranks, permits } = await first('select * from users where email = $1', headers.authorization.slice(7));
  return ranks.includes('admin') && permits.includes('build') && first('insert into halls default values returning id');
});
post('/bells/:id/ring', 404, async ({ params, query }) => {
  const bell = await first('select * from bells where id = $1', params.id);
  return !query.cursor && bell && first('update bells set rings = rings + 1 where id = $1 returning id', bell.id);
});
app.post('/posters', ({ body }, res, next) => (body.title ? next() : res.sendStatus(400)));
// These reads make the exploration outlast the job.
for (let i = 0; i < 4; i++) app.get(`/reports/r${i}`, (req, res) => void setTimeout(() => res.end(), 3000));

// As with the `save` of an ORM, an edit inserts a row that is missing.
post('/memos', 400, () => first('insert into memos default values returning id'));
post('/memos/:id/edit', 404, async ({ params: { id } }) => {
  if (!(await first('select id from memos where id = $1', id))) return undefined;
  if (await first('select edits from memos where id = $1', id))
    return first('update memos set edits = edits + 1 where id = $1 returning id', id);
  return first('insert into memos default values returning id');
});
app.delete('/memos/:id', async ({ params }, res) =>
  res.sendStatus((await first('delete from memos where id = $1 returning id', params.id)) ? 204 : 404),
);
app.listen(3000);
