/** The machines of users.test.ts. */
import { httpLoad, redis } from '../../../entries/programs.ts';

const load = (options) => httpLoad({ url: 'http://api:3000', users: 1, think: '200ms', explore: true, ...options });
const libraryWith = (options, env?) => () => ({
  programs: { api: { main: 'library.mjs', env }, users: load({ openapi: '/openapi.json', ...options }) },
  settings: { defaultChecks: {} },
});

export const library = libraryWith({});
export const named = libraryWith({}, { REJECTION: '[403, "bad next"]' });
export const unnamed = libraryWith({}, { REJECTION: '[404]' });
export const crashing = libraryWith({}, { REJECTION: '[500]' });
export const closed = libraryWith({}, { CLOSED: '1' });

const body = { email: '{{email}}', password: '{{password}}' };
const login = [
  { request: 'POST /signup', body, capture: { userId: 'id' } },
  { request: 'POST /login', body, capture: { token: 'token' } },
];
const steps = [
  {
    request: 'POST /wishes',
    set: { code: '{{uuid}}' },
    body: { to: '{{other.email}}', code: '{{code}}' },
    capture: { wish: 'id' },
  },
  { request: 'PUT /wishes/{{wish}}/sponsor', user: 'other', body: { code: '{{code}}', owner: '{{first.userId}}' } },
];
const withAdmin = [{ request: 'POST /shelves', user: 'admin' }, ...steps];

export const inferred = libraryWith({ steps: withAdmin });
export const random = libraryWith({ steps: withAdmin, explore: false });
export const listed = libraryWith({ openapi: false, login, steps });
export const hidden = libraryWith({
  openapi: false,
  login,
  steps: [steps[0], { request: 'GET /wishes/{{wish}}', user: 'other' }],
});
export const misspelt = libraryWith({ steps: [{ request: 'POST /shelves', user: 'admn' }] });
export const wrongCapture = libraryWith({ steps: [{ request: 'POST /wishes', capture: { wish: 'data.0.id' } }] });

const guestsWith = (user) => () => ({
  programs: {
    cache: redis(),
    api: { main: 'guests.mjs' },
    users: load({
      steps: [
        { request: 'POST /offers/{{code}}', set: { code: '{{unique}}' } },
        { request: 'POST /acceptances/{{code}}', user },
      ],
    }),
  },
  settings: { defaultChecks: {} },
});

export const guests = guestsWith('other');
export const oneGuest = guestsWith(undefined);
