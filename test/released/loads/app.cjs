// A service that prints each request. Its argument selects a variant.
const express = require('express');

const [variant] = process.argv.slice(2);
const app = express();
const users = new Map();
const notes = [{ id: 1, title: 'welcome', owner: 'admin' }];

app.use(express.json(), (req, res, next) => {
  const { origin, cookie } = req.headers;
  res.on('finish', () => console.log(req.method, req.originalUrl, res.statusCode, origin, cookie));
  next();
});
if (variant === 'document') app.get('/docs/openapi.json', (req, res) => res.json(require('./openapi.json')));

app.post('/auth/register', (req, res) => {
  const { email, username, password, nickname } = req.body ?? {};
  if (variant === 'domain' && !String(email).endsWith('@campus.test'))
    return res.status(400).json({ message: 'email must end with @campus.test' });
  if (variant === 'nickname' && nickname !== undefined) return res.status(500).end();
  users.set(email, { username, password });
  if (variant === 'guard') res.cookie('visit', 'a');
  res.status(201).json({});
});
app.post('/auth/login', (req, res) => {
  if (req.headers.cookie?.includes('visit')) return res.status(403).json({ message: 'missing origin' });
  const { email, password } = req.body ?? {};
  const user = users.get(email);
  return user !== undefined && user.password === password ? res.json({ token: email }) : res.status(401).end();
});

const forUser = (handle) => (req, res) => {
  const user = users.get(req.headers.authorization?.replace('Bearer ', ''));
  return user === undefined ? res.status(401).end() : handle(req, res, user);
};
const respond = (res, isAllowed, status) => res.status(isAllowed ? 200 : status).json({});

app.get('/tags', (req, res) => res.json([]));
app.get(
  '/notes',
  forUser((req, res) => res.json(notes.map(({ id, title }) => ({ id, title })))),
);
// The response does not have the id of the new note.
app.post(
  '/notes',
  forUser((req, res, owner) => {
    notes.push({ id: notes.length + 1, title: req.body?.title, owner });
    res.status(201).json({});
  }),
);
app.delete(
  '/notes/:id',
  forUser((req, res, user) => respond(res, notes[req.params.id - 1]?.owner === user, 403)),
);
app.put(
  '/users/:username',
  forUser((req, res, user) => respond(res, req.params.username === user.username, 403)),
);
app.post(
  '/shares',
  forUser((req, res) => respond(res, req.body?.reader !== undefined, 403)),
);
app.post(
  '/pages/:size',
  forUser((req, res) => respond(res, ['a4', 'letter'].includes(req.params.size), 400)),
);
app.post(
  '/search',
  forUser((req, res) => respond(res, true)),
);
app.post(
  '/exports',
  forUser((req, res) => respond(res, false, 400)),
);
// This fails while its parameters are observed.
app.post('/plain', (req, res) => respond(res, 'value' in Object.getOwnPropertyDescriptor(req, 'params'), 500));
app.post('/graphql', (req, res) => res.json({ data: {} }));
app.use('/rpc', (req, res) => res.status(404).end());
app.listen(3000);
