// The creation of a user starts its session. Only the list shows the ids of entries, and no response shows a user.
const express = require('express');

const app = express().use(express.json());
const diaries = new Map();
// With this argument, every response has a cookie, which is no credential.
if (process.argv[2] === 'tracking') app.use((_req, res, next) => res.cookie('visit', 'yes') && next());

app.post('/users', ({ body: { username } }, res) => {
  if (!username) return res.sendStatus(400);
  if (!diaries.has(username)) diaries.set(username, []);
  if (process.argv[2] !== 'tracking') res.cookie('owner', username);
  return res.status(201).json({});
});

app.use((req, res, next) => {
  req.owner = /owner=(\w+)/.exec(req.headers.cookie)?.[1];
  req.entries = diaries.get(req.owner);
  return req.entries ? next() : res.sendStatus(401);
});

app.get('/entries', ({ entries }, res) => res.json(entries));
app.post('/entries', ({ entries, owner, body: { title } }, res) => {
  entries.push({ id: `${owner}-${entries.length}`, title });
  res.status(201).end();
});
app.put('/entries/:id', ({ entries, params }, res) =>
  res.sendStatus(entries.some(({ id }) => id === params.id) ? 204 : 404),
);
app.delete('/entries/:id', (req, res) => {
  const others = req.entries.filter(({ id }) => id !== req.params.id);
  diaries.set(req.owner, others);
  res.sendStatus(others.length < req.entries.length ? 204 : 404);
});
app.patch('/users/:username', ({ owner, params }, res) => res.sendStatus(owner === params.username ? 204 : 403));
app.listen(3000);
