/** The machines of writes.test.ts. */
import { httpLoad } from '../../../entries/programs.ts';

const load = (options) => httpLoad({ url: 'http://api:3000/home', users: 1, think: '200ms', ...options });
const setup =
  (options, main = 'api.mjs', others = {}) =>
  () => ({ programs: { api: { main }, users: load(options), ...others } });
const steps = (...requests) => requests.map((request) => ({ request }));
const graphql = (query) => ({ request: 'POST /graphql', body: { query } });
const login = steps('POST /login');

export const rejected = setup({ login, steps: steps('POST /search', 'POST /posts', 'PUT /drafts/1') });
export const signUpInSteps = setup({
  steps: [{ request: 'POST /drafts', body: { password: '{{password}}' } }, ...steps('POST /posts')],
});
export const partly = setup({ login, steps: steps('POST /drafts', 'POST /posts') });
export const readOnly = setup({ steps: steps('GET /home') });
export const onlyLogin = setup({ login, steps: steps('GET /home') });
export const documented = setup({ openapi: 'openapi.json', login: false });
export const excluded = setup({ openapi: 'openapi.json', login: false, exclude: ['POST /posts'] });
export const notFound = setup({ openapi: true, url: 'http://api:3000' }, 'page.mjs');
export const unknownRoutes = setup({ openapi: true }, 'page.mjs');
export const unknownWrites = setup({ openapi: true });
export const twoServices = setup({ steps: steps('POST /drafts') }, 'api.mjs', {
  page: { main: 'page.mjs' },
  visitors: load({ openapi: true, url: 'http://page:3000' }),
});
export const mutation = setup({
  steps: [graphql('{ drafts { id } }'), graphql('mutation { publish }')],
  duplicates: 1,
});
export const queries = setup({ steps: [graphql('query { drafts { id } }')] });

const draft = { request: 'POST /drafts', headers: { 'idempotency-key': '{{uuid}}' }, body: { n: '{{unique}}' } };

export const uuids = setup({ steps: [draft], duplicates: 1 });
export const ownUuid = setup({
  steps: [{ request: 'POST /drafts', capture: { uuid: 'uuid' } }, ...steps('GET /drafts/{{uuid}}')],
});
