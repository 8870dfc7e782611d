// Its argument selects the kind of write that it has.
const app = require('express')().get('/stock', (_req, res) => res.json([]));

if (process.argv[2] === 'routes') app.post(['/stock', '/returns'], (_req, res) => res.json({}));
if (process.argv[2] === 'middleware') app.use((req, res) => res.sendStatus(req.method === 'POST' ? 201 : 404));
app.use((_req, res) => res.send('fallback')).listen(3000);
