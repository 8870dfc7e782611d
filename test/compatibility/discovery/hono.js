import { serve } from '@hono/node-server';
import { Hono } from 'hono';
import { addPlayer, addTeam, closed, logIn, signUp } from './handlers.cjs';

const adapt =
  (handle) =>
  async ({ req, json }) => {
    const [status, data] = handle({
      body: await req.json(),
      id: req.param('id'),
      query: (name) => req.query(name),
      header: (name) => req.header(name),
    });
    return json(data, status);
  };
const teams = new Hono()
  .use('/:id', (_, next) => next())
  .post('/', adapt(addTeam))
  .post('/:id{[0-9]+}/players', adapt(addPlayer));
const api = new Hono().post('/signup', adapt(signUp)).post('/login', adapt(logIn)).route('/teams', teams);
api.mount('/old', new Hono().post('/count', adapt(closed)).fetch);
api.put('/window', adapt(closed));

serve({ fetch: new Hono().post('/other-port', adapt(closed)).fetch, port: 9000 });
serve({ fetch: new Hono().basePath('/api').route('/v1', api).fetch, port: 3000 });
