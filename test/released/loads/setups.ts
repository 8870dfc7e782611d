/** The machines of load-cases.ts. Their names are the keys of each release's `loads.json`. */
import { httpLoad } from '../../../entries/programs.ts';

const setup =
  (options, ...args) =>
  () => ({
    programs: {
      api: { main: 'app.cjs', args },
      users: httpLoad({ url: 'http://api:3000', users: 1, think: '300ms', ...options }),
    },
  });
// A Compose project sets `explore`, also when it replays a repro of 0.4.0, which did not have that option.
const DOCUMENT = { openapi: 'openapi.json', values: { key: 'k1' }, explore: true };

export const documented = setup(DOCUMENT);
export const rareDocumentPath = setup({ openapi: true, explore: true }, 'document');
export const graphql = setup({
  steps: [{ request: 'POST /graphql', body: { query: '{ notes { id } }' } }],
  duplicates: 1,
});
export const explored = documented;
export const random = setup({ ...DOCUMENT, explore: false });
export const rejectedNickname = setup(DOCUMENT, 'nickname');
export const discovered = setup({ openapi: true, explore: true });
export const mailDomain = setup({ openapi: true, explore: true }, 'domain');
export const originGuard = setup({ openapi: true, explore: true }, 'guard');
