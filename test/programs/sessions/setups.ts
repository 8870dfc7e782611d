/** The machines of sessions.test.ts. */
import { httpLoad, requestsSucceed, smtp } from '../../../entries/programs.ts';

const setup = (style, options) => () => ({
  programs: {
    api: { main: 'server.mjs', env: { STYLE: JSON.stringify(style) } },
    ...(style.mail && { mail: smtp({ port: 1025 }) }),
    users: httpLoad({ url: 'http://api:3000', openapi: true, users: 2, think: '100ms', ...options }),
  },
  checks: [requestsSucceed('users', { within: '2s' })],
});

export const link = setup({ mail: 'link', delay: 2000 });
export const code = setup({ mail: 'code', scheme: 'Token', prefix: '/api' });
export const direct = setup({ mail: 'direct', scheme: 'key', docs: '/spec/v3' });
export const cookie = setup({ scheme: 'cookie', isBare: true });
export const signUpLogsIn = setup({ scheme: 'cookie', signUpLogsIn: true });
export const expiring = setup({ lifetime: 1000 }, { duplicates: 0 });
export const limited = setup({ signUps: 3 });
export const admin = setup({}, { login: { email: 'admin@api', password: 'secret' }, exclude: ['GET /reports'] });
export const wrongPassword = setup({}, { login: { email: 'admin@api', password: 'wrong' } });
export const wrongDocument = setup({}, { openapi: '/nothing' });
export const wrongPort = setup({}, { url: 'http://api:1' });
export const silent = setup({ isSilent: true }, { timeout: '500ms' });
export const noDocument = setup({ docs: 'none' });

const script = (token) => ({
  openapi: false,
  login: [
    { request: 'POST /auth/register', body: { email: '{{email}}', password: '{{password}}' } },
    { mail: '{{email}}', capture: { link: 'https:\\S+\\w' } },
    { request: 'GET {{link}}' },
    { request: 'POST /auth/login', form: { username: '{{email}}', password: '{{password}}' }, capture: { token } },
  ],
  steps: [
    { request: 'POST /notes', body: { title: 'note {{unique}}' }, capture: { id: 'id' } },
    { request: 'GET /notes/{{id}}' },
    { request: 'DELETE /notes/{{id}}' },
  ],
});

export const steps = setup(
  { mail: 'direct', scheme: 'Own' },
  { ...script('tokens.access.token'), duplicates: 1, headers: { Authorization: 'Own {{token}}' } },
);
export const expiringSteps = setup({ mail: 'direct', lifetime: 250 }, script('tokens.access.token'));
export const wrongCapture = setup({ mail: 'direct' }, script('jwt'));
export const unusedAccount = setup({ docs: 'none' }, { login: { email: 'admin@api', password: 'secret' } });
export const cookieParameters = () => ({
  programs: {
    api: { main: 'cookie-server.mjs' },
    users: httpLoad({ url: 'http://api:3000', openapi: true, users: 1, think: '1s', values: { key: 'k1' } }),
  },
});
export const roles = setup({ roles: ['writer', 'root', 'analyst'] }, { duplicates: 0 });
export const fixedRole = setup({ roles: ['writer', 'analyst'] }, { values: { role: 'writer' } });
export const rivals = setup({ hasCars: true }, { duplicates: 1 });
export const misspelt = setup(
  { scheme: 'cookie' },
  {
    login: { email: 'admin@api', password: 'secret', tenant: 'a' },
    values: { titel: 'a', old_password: 'b', region: 'c' },
    exclude: ['GET /report', 'DELETE /notes/*'],
    headers: { 'x-region': '{{region}}', 'x-token': '{{token}}' },
  },
);
