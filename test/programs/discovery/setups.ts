/** The machines of discovery.test.ts. */
import { httpLoad, postgres } from '../../../entries/programs.ts';

const load = (options) => httpLoad({ url: 'http://api:3000', openapi: true, explore: true, ...options });
const plain = (kind, options) => () => ({
  programs: { api: { main: 'plain.cjs', args: [kind] }, users: load(options) },
});

export const depot = () => ({
  programs: { db: postgres({ migrations: 'schema.sql' }), api: { main: 'depot.cjs' }, users: load() },
});
export const mirror = () => ({ programs: { api: { main: 'mirror.cjs' }, users: load() } });
export const documented = plain('routes', { openapi: 'openapi.json' });
export const onlySteps = plain('routes', { openapi: undefined, steps: [{ request: 'POST /stock' }] });
export const notExplored = plain('routes', { explore: false });
export const readOnly = plain('none');
export const middleware = plain('middleware');
export const diary = () => ({ programs: { api: { main: 'diary.cjs' }, users: load() } });
export const tracking = () => ({ programs: { api: { main: 'diary.cjs', args: ['tracking'] }, users: load() } });
export const brokenLogin = plain('middleware', {
  openapi: undefined,
  users: 1,
  login: [{ request: 'POST /accounts' }, { request: 'PUT /sessions' }],
  steps: [{ request: 'POST /stock' }],
});
export const studio = () => ({
  programs: {
    db: postgres({ migrations: 'schema.sql' }),
    api: { main: 'studio.cjs' },
    users: load({ exclude: ['/excluded/*'] }),
  },
});
export const wildcardLogin = () => ({ programs: { api: { main: 'better-auth/dist/index.cjs' }, users: load() } });
