const express = require(process.argv[2]);
const { signUp, logIn, addTeam, addPlayer, closed } = require('./handlers.cjs');

const adapt = (handle) => (req, res) => {
  const [status, data] = handle({
    body: req.body,
    id: req.params.id,
    query: (name) => req.query[name],
    header: (name) => req.get(name),
  });
  res.status(status).json(data);
};
const players = express.Router({ mergeParams: true }).post('/', adapt(addPlayer));
const teams = express.Router().use('/:id/players', [(req, res, next) => next()], players);
teams
  .route('/')
  .all((req, res, next) => next())
  .post(adapt(addTeam));
const api = express().post('/signup', adapt(signUp)).post('/login', adapt(logIn)).use('/teams', teams);
api.put('/window', adapt(closed));

express().post('/other-port', adapt(closed)).listen(9000);
express()
  .use(express.json())
  .use('/api/v1', api)
  .all(/.*/, (req, res) => res.sendStatus(404))
  .listen(3000);
