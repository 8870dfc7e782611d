// A stand-in for a service with Better Auth, which rejects a write that has a cookie but no origin.
const app = require('express')();

app.all('/id/*rest', ({ path, headers }, res) => {
  if (path === '/id/ok') return res.json({ ok: true });
  if (!/^\/id\/sign-(up|in)\/email$/.test(path)) return res.sendStatus(404);
  return headers.cookie ? res.status(403).json({ message: 'no origin' }) : res.cookie('session', 'a').json({});
});
app.post('/notes', ({ headers }, res) => res.sendStatus(headers.cookie ? 201 : 401));
app.listen(3000);
