/** Programs in which two parties conflict, and variants in which they do not. */
import { finalState, postgres, redis } from '../../../entries/programs.ts';
import { always } from '../../../sim/index.ts';

const app = (...args) => ({ main: 'conflicts.cjs', args });
const db = () => postgres({ migrations: 'accounts.sql' });

/** The first worker outlives its lock. The second asks for `key`, and the third for another one. */
export const lease = (key) => ({
  programs: {
    cache: redis(),
    slow: app('lease', '500', '400', 'lock:1'),
    rival: app('lease', '600', '10', key),
    bystander: app('lease', '650', '10', 'lock:3'),
  },
});

/** Two instances each add to an account, while a third request adds to another. */
export const bank = (account) => ({
  programs: {
    db: db(),
    a: app('bank'),
    b: app('bank'),
    user: app('visitor', '1000 http://a/1/10', '1020 http://a/3/7', `1040 http://b/${account}/5`),
  },
  checks: ({ db }) => [db.noRows('no deposit is lost', 'select id from accounts where id = 1 and balance <> 15')],
});

const sharing = (...visits) => ({
  programs: { db: db(), app: app('shared'), user: app('visitor', ...visits) },
  checks: ({ db }) => [db.noRows('the accounts exist', 'select count(*) from accounts having count(*) < 5')],
});

/** A request inserts a row at `at`, on the connection on which another has a transaction from 1 s to 1.1 s. */
export const rolledBack = (at) => sharing('1000 http://app/rollback', `${at} http://app/open/4`);

/** A request abandons its transaction after an error, but another on the same connection has committed it. */
export const committed = () => sharing('950 http://app/commit', '1000 http://app/fail/3');

/** A request loses its connection within a transaction, and continues on another. */
export const reconnecting = (mode) => ({
  ...sharing(),
  programs: { db: db(), app: app('reconnecting', mode), user: app('visitor', '1000 http://app/') },
});

/** The first worker is so slow that its job is requeued. */
export const requeued = (mode) => ({
  programs: {
    cache: redis(),
    slow: app('worker', '100', mode),
    rival: app('worker', '200', mode),
    boss: app('supervisor'),
  },
  checks: [always('no job is repeated', (view) => !view.state('slow')?.facts.isRepeated)],
});

/** The response to the first of two writes is lost. */
export const batcher = (mode) => ({
  programs: { cache: redis(), app: app('batcher', mode) },
  faults: [{ kind: 'connection-reset', from: ['cache'], to: ['app'], after: { node: 'cache', receives: 'RPUSH log' } }],
  checks: ({ cache }) => [finalState('the log has one entry', () => cache.list('log').length === 1 || 'more')],
});

/** A kill makes the program send one entry again. */
export const reporter = (mode) => ({
  programs: { cache: redis(), app: app('reporter', mode) },
  faults: [{ kind: 'kill', node: 'app', at: '700ms', for: '50ms' }],
  checks: ({ cache }) => [finalState('the log has six entries', () => cache.list('log').length === 12 || 'more')],
});

export const notebook = () => ({
  programs: { app: app('notebook'), user: app('depositor', '500 1', '700 2', '900 2') },
  faults: [{ kind: 'kill', node: 'app', at: '1s', for: '50ms' }],
  checks: [finalState('the end is reached', () => 'no')],
});

export const saves = (delay) => ({ programs: { app: delay === undefined ? app('saves') : app('saves', delay) } });

export const takeover = () => ({
  programs: { app: app('takeover'), user: app('visitor', '1000 http://app/200', '1010 http://app/50') },
});

export const tolerant = (args) => ({
  programs: { cache: redis(), app: app('tolerant', ...args.split(' ')) },
  checks: ({ cache }) => [finalState('the state is right', () => cache.get('state') === 'right' || 'wrong')],
});

/** Deposits overlap or, with `increment`, one is sent twice. Each writes a file just before the end of the run. */
export const wallet = (mode) => ({
  programs: {
    cache: redis(),
    app: app('wallet', mode),
    user: app('depositor', '1000 a', '1600 b', mode === 'increment' ? '1800 b' : '1620 c'),
  },
  checks: ({ cache }) => [
    finalState('each deposit counts once', () => Number(cache.get('balance')) === cache.members('deposits').length),
  ],
});
