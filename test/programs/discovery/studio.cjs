// A service with mounted handlers, and with rules that only its rejections, its tables or its code show.
const express = require('express');
const { Pool } = require('pg');

const pool = new Pool({ host: 'db', user: 'postgres' });
const app = express().use(express.json());
const ok = (_req, res) => res.json({});
const makeWritable = (name) => (req, _res, next) => {
  Object.defineProperty(req, name, { ...Object.getOwnPropertyDescriptor(req, name), writable: true, value: req[name] });
  next();
};
app.use(makeWritable('query'));

const beta = express.Router().post('/count', ok);
app.use('/beta', (req, res, next) => beta(req, res, next));
app.use(['/rpc', '/excluded'], (_req, res) => res.sendStatus(404));
app.all('/proxy/*rest', (_req, res) => res.sendStatus(404));
app.use('/logged', (_req, _res, next) => next());
app.use('/health', ok);
app.use('/files', (_req, res) => res.sendStatus(401), express.static('files'));

const accounts = new Map();
app.post('/mcp/register', (_req, res) => res.status(201).json({ client_id: 'a', redirect_uris: [] }));
app.post('/auth/register', ({ body: { email, password } }, res) => {
  if (!email.endsWith('@studio.test')) return res.status(403).json({ error: 'Only @studio.test may join' });
  accounts.set(email, password);
  return res.json({});
});
app.post('/auth/login', ({ body: { email, password } }, res) =>
  accounts.get(email) === password ? res.json({ token: email }) : res.sendStatus(401),
);
app.use('/in', ({ headers }, res, next) =>
  headers['x-partner'] || !accounts.has(headers.authorization?.slice(7)) ? res.sendStatus(401) : next(),
);

const CUTS = { rough: 1, fine: 2 };
app.post('/in/films', ({ body: { phase } }, res) =>
  CUTS[phase] ? res.json({}) : res.status(400).json({ error: `No "${phase}" here. We have: rough, fine` }),
);
app.post('/in/trips', async ({ body: { goal, remark } }, res) => {
  const { rows } = await pool.query('select * from depots');
  res.sendStatus(remark && rows.some(({ label }) => label === goal) ? 200 : 400);
});
app.post('/in/tilt/:way', ({ params }, res) => res.sendStatus(['up', 'down'].includes(params.way) ? 200 : 400));
app.post('/in/lockers', ({ body }, res) => res.sendStatus(/^A\/\d$/.test(body.place) ? 200 : 400));
// This fails only while it is observed.
app.post('/in/shy', makeWritable('body'), ok);
app.use('/in', (_req, res) => res.sendStatus(404));
app.listen(3000);
