import fastify from 'fastify';
import { addPlayer, addTeam, closed, logIn, signUp } from './handlers.cjs';

const adapt =
  (handle) =>
  ({ body, params, query, headers }, reply) => {
    const [status, data] = handle({
      body,
      id: params.id,
      query: (name) => query[name],
      header: (name) => headers[name],
    });
    reply.code(status).send(data);
  };
const teams = async (app) => void app.post('/', adapt(addTeam)).post('/:id/players', adapt(addPlayer));

async function api(app) {
  app.post('/signup', adapt(signUp)).post('/login', adapt(logIn)).register(teams, { prefix: '/teams' });
  app.put('/window', adapt(closed));
}

await fastify().post('/other-port', adapt(closed)).listen({ port: 9000 });
await fastify()
  .register(api, { prefix: '/api/v1' })
  .all('*', (_, reply) => void reply.code(404).send())
  .listen({ port: 3000, host: '0.0.0.0' });
