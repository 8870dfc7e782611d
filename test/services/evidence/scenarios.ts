/** Programs and checks whose violations need evidence. */
import { finalState, postgres, redis } from '../../../entries/programs.ts';
import { noAcknowledgedWriteLost } from '../../../sim/index.ts';

const app = (...args) => ({ main: 'app.cjs', args });
const scenario =
  (programs, check, persistence = 'aof-always') =>
  () => ({
    programs: { cache: redis({ persistence }), ...programs },
    checks: ({ cache }) => [check(cache)],
  });
const final = (holds) => (cache) =>
  finalState('the state is right', (view) => holds(cache, view) || 'wrong '.repeat(100));
const staysUp = final((_, view) => !view.state('app').exitCode);

export const unhandled = scenario({ app: app('unhandled') }, staysUp);
export const careless = () => ({
  programs: { cache: redis(), app: app('careless') },
  settings: { defaultChecks: { crashes: true } },
});
export const listener = scenario({ app: app('listener') }, staysUp);
export const consumer = scenario(
  { app: app('consumer') },
  final((cache) => Number(cache.get('polls')) > 2),
);
export const adder = scenario(
  { app: app('adder') },
  (cache) => noAcknowledgedWriteLost({ survivors: () => cache.members('seen').map(Number) }),
  'none',
);
export const signup = scenario(
  { app: app('signup'), user: app('visitor') },
  final((cache) => cache.members('users').length === cache.list('mail').length),
);
const counters = (delay) =>
  scenario(
    { a: app('counter', '700'), b: app('counter', delay), idle: app('consumer') },
    final((cache) => cache.get('hits') === '3'),
  );
export const locker = scenario(
  { app: app('locker') },
  final((cache) => Number(cache.get('rounds')) > 5),
);
export const mover = scenario(
  { app: app('mover') },
  final((cache) => [1, 2, 3].every((n) => cache.get(`done:${n}`))),
);
export const retrier = scenario(
  { app: app('retrier') },
  final(() => false),
);
export const proxy = scenario({ app: app('proxy'), user: app('visitor') }, staysUp);
export const claimer = scenario({ db: postgres(), app: app('claimer') }, (cache) =>
  noAcknowledgedWriteLost({ survivors: () => cache.members('seen').map(Number) }),
);
export const racing = counters('710');
export const serial = counters('900');
export const early = scenario(
  { app: app('early'), a: app('visitor', '300'), b: app('visitor') },
  final((cache) => cache.members('users').length === 2),
);
export const snapshot = scenario({ app: { ...app('snapshot'), node: { disk: { crashKeeps: 'nothing' } } } }, staysUp);
export const hanging = () => ({
  programs: { ...racing().programs, idle: app('waiter') },
  settings: { defaultChecks: { hangs: true, within: '1s' } },
});
