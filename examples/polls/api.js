import express from 'express';
import pg from 'pg';

const db = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  query_timeout: 2000,
  connectionTimeoutMillis: 2000,
});
db.on('error', (error) => console.error(error.message));

const POLLS = `select *, (select json_agg(c order by votes desc) from choices c where poll = id) as choices from polls`;
const CREATE = `with poll as (insert into polls (question) values ($1) returning id)
  insert into choices (poll, number, label)
  select id, number, label from poll, unnest($2::text[]) with ordinality as given (label, number) returning poll as id`;
const withLeader = (poll) => ({ ...poll, leader: poll.choices[0].label });

const app = express().use(express.json());

app.post('/polls', async ({ body: { question, choices } }, response) => {
  if (!question || !(choices?.length >= 2)) return response.sendStatus(400);
  const { rows } = await db.query(CREATE, [question, choices]);
  response.status(201).json(rows[0]);
});

app.post('/polls/:id/votes', async ({ params, body }, response) => {
  const key = [params.id, body.choice];
  const { rows } = await db.query('select votes from choices where poll = $1 and number = $2', key);
  if (rows.length === 0) return response.sendStatus(404);
  await db.query('update choices set votes = $3 where poll = $1 and number = $2', [...key, rows[0].votes + 1]);
  response.sendStatus(204);
});

app.get('/polls', async (_request, response) => {
  const { rows } = await db.query(`${POLLS} order by id`);
  response.json(rows.map(withLeader));
});

app.get('/polls/:id', async ({ params }, response) => {
  const { rows } = await db.query(`${POLLS} where id = $1`, [params.id]);
  if (rows.length === 0) return response.sendStatus(404);
  response.json(withLeader(rows[0]));
});

app.listen(3000);
