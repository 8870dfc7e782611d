/** The machines of experiments.test.ts. */
import { httpLoad, httpStub, postgres, redis } from '../../../entries/programs.ts';

const login = [{ request: 'POST /members', body: { name: 'Ada' }, capture: { token: 'id' } }];
const steps = [
  {
    request: 'POST /rooms',
    body: { seats: 90, floor: 2, doors: 2, lamps: 8, width: 9, depth: 7, height: 3 },
    capture: { room: 'id' },
  },
  { request: 'GET /rooms/{{room}}' },
  { request: 'GET /rooms/{{room}}/title' },
  { request: 'PUT /rooms/{{room}}', body: { title: 'Hall {{unique}}' } },
];

const clubWith = (env, defaultChecks) => () => ({
  programs: {
    db: postgres({ migrations: 'schema.sql' }),
    cache: redis(),
    bank: httpStub({ responses: { 'POST /debits': {} } }),
    api: { main: 'club.cjs', env },
    shop: { main: 'club.cjs', env },
    collector: { main: 'club.cjs', args: ['collector'], env },
    users: httpLoad({ url: 'http://api:3000', login, steps }),
  },
  settings: { defaultChecks },
});

export const broken = clubWith({}, {});
export const fixed = clubWith({ FIXED: '1' }, {});
export const ignoring = clubWith({}, { ignore: ['members.points'], caches: false, partialWrites: false });
export const stateless = () => ({
  programs: { api: { main: '../writes/page.mjs' }, users: httpLoad({ url: 'http://api:3000', steps }) },
  settings: { defaultChecks: true },
});

const depotWith = (env) => () => ({
  programs: {
    db: postgres({ migrations: 'depot.sql' }),
    cache: redis(),
    bank: httpStub({ responses: { 'POST /debits': {}, 'POST /credits': {} } }),
    api: { main: 'depot.cjs', env },
    users: httpLoad({ url: 'http://api:3000', steps: [{ request: 'GET /sales' }] }),
  },
  settings: { defaultChecks: {} },
});

export const brokenDepot = depotWith({});
export const fixedDepot = depotWith({ FIXED: '1' });
