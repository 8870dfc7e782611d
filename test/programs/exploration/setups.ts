/** The machines of exploration.test.ts. */
import { httpLoad, postgres } from '../../../entries/programs.ts';

const load = (host, options) =>
  httpLoad({ url: `http://${host}:3000`, openapi: '/openapi.json', explore: true, ...options });

const marketWith = (options, env) => () => ({
  programs: Object.fromEntries(
    ['accounts', 'catalogue', 'shop'].flatMap((name) => [
      [name, { main: 'market.mjs', args: [name], env }],
      [`${name}-users`, load(name, options)],
    ]),
  ),
});

export const market = marketWith();
export const separate = marketWith({ explore: false });
export const blocked = marketWith({}, { LABEL: 'only this' });
export const billing = () => ({
  programs: { db: postgres({ migrations: 'schema.sql' }), api: { main: 'billing.mjs' }, users: load('api') },
});
export const unequal = () => ({
  programs: { shop: { main: 'market.mjs', args: ['shop'] }, few: load('shop'), many: load('shop', { users: 9 }) },
});
export const withWorker = () => ({
  programs: {
    ...market().programs,
    worker: { main: '../writes/page.mjs' },
    'worker-users': load('worker', { openapi: true }),
  },
});
export const forum = () => ({ programs: { api: { main: 'forum.mjs' }, users: load('api') } });
export const trap = () => ({ programs: { api: { main: 'forum.mjs', env: { TRAP: '1' } }, users: load('api') } });
const vouchersWith = (options) => () => ({ programs: { api: { main: 'vouchers.mjs' }, users: load('api', options) } });
export const vouchers = vouchersWith();
export const vouchersWithSteps = vouchersWith({ steps: [{ request: 'POST /redemptions', body: { code: 'SPRING' } }] });
const guildWith = (env, options) => ({
  programs: {
    db: postgres({ migrations: 'guild.sql' }),
    api: { main: 'guild.cjs', env },
    users: load('api', { openapi: true, ...options }),
  },
  settings: { defaultChecks: true },
});
export const guild = (action = 'sign-off') => guildWith({ ACTION: action });
export const strictGuild = () => guildWith({ STRICT: '1' });
export const untouchedGuild = () => guildWith({}, { prepareRows: false });
export const campus = () => ({
  programs: {
    db: postgres({ migrations: 'campus.sql' }),
    api: { main: 'campus.cjs' },
    job: { main: 'campus-job.cjs' },
    users: load('api', { openapi: true }),
  },
  settings: { defaultChecks: true },
});
