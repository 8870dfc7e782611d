import { bodyParser } from '@koa/bodyparser';
import Router from '@koa/router';
import Koa from 'koa';
import mount from 'koa-mount';
import { addPlayer, addTeam, closed, logIn, signUp } from './handlers.cjs';

const adapt = (handle) => (ctx) => {
  [ctx.status, ctx.body] = handle({
    body: ctx.request.body,
    id: ctx.params.id,
    query: (name) => ctx.query[name],
    header: (name) => ctx.get(name),
  });
};
const teams = new Router().post('/', adapt(addTeam)).post('/:id/players', adapt(addPlayer));
const api = new Router({ prefix: '/v1' }).use('/teams', teams.routes());
api.post('/signup', adapt(signUp)).post('/login', adapt(logIn));
api.put('/window', adapt(closed));

new Koa().use(new Router().post('/other-port', adapt(closed)).routes()).listen(9000);
new Koa()
  .use(bodyParser())
  .use(mount('/api', new Koa().use(api.routes())))
  .listen(3000);
