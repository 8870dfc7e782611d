/** The machines of har.test.ts. */
import { httpLoad, smtp } from '../../../entries/programs.ts';
import { entry, harText, withFile } from './builder.ts';

const LOAD = { url: 'http://api:3000', users: 2, think: '20ms', duplicates: 0 };

/** The file exists only while it is read. */
function loadFrom(entries) {
  const prepare = (folder) => withFile(harText(entries), (har) => httpLoad({ ...LOAD, har }).prepare(folder));
  return { ...httpLoad({ ...LOAD, har: 'session.har' }), prepare };
}

/** Playwright recorded session.zip in Chromium, with these two services on ports 38101 and 38102. */
export const playwright = () => ({
  programs: {
    api: { main: 'boards.mjs' },
    orders: { main: 'orders.mjs' },
    users: httpLoad({
      ...LOAD,
      har: { file: 'session.zip', hosts: { 'localhost:38101': 'api', 'localhost:38102': 'orders:4000' } },
    }),
  },
});

/** Chrome's sanitised export does not show that the service expects `Authorization: Token …`. */
export const sanitised = () => ({
  programs: {
    api: { main: '../sessions/server.mjs', env: { STYLE: JSON.stringify({ mail: 'code', scheme: 'Token' }) } },
    mail: smtp({ port: 1025 }),
    users: loadFrom([
      entry('POST /auth/register', { email: 'ann@corp.test', password: 'Tr0ub4dor&3x' }),
      entry('POST /auth/confirm', { email: 'ann@corp.test', code: '481516' }),
      entry(
        'POST /auth/login',
        { username: 'ann@corp.test', password: 'Tr0ub4dor&3x' },
        { tokens: { refresh: { token: 'f00d'.repeat(8) }, access: { token: 'c0de'.repeat(8) } } },
      ),
      entry('POST /notes', { title: 'Milk' }, { id: 1 }),
      entry('GET /notes/1', undefined, { id: 1 }),
    ]),
  },
});

export const credentials = () => ({
  programs: {
    api: { main: 'echo.mjs' },
    users: loadFrom([
      entry('POST /login', { email: 'ann@corp.test', password: 'Tr0ub4dor3x' }),
      entry('POST /notes?access_token=Zq81mmPx0Lk2', {}, {}, { headers: { 'X-Api-Key': 'k-93Hd72Lq0aa' } }),
      entry('POST /broken', { secret: 'Jw7Pq2Xn5Rt8' }),
    ]),
  },
});

/** A sanitised export has no trace of the login before it. */
const withoutLogin = (main) => () => ({
  programs: { api: { main, env: { STYLE: '{}' } }, users: loadFrom([entry('POST /notes', { title: 'Milk' })]) },
});
export const afterLogin = withoutLogin('../sessions/server.mjs');
export const anonymous = withoutLogin('echo.mjs');
