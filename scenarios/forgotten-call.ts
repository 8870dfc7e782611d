/** A lift stops between two floors, on its way to somebody who waits. */
import { crash, fullJitter, holds, noAcknowledgedWriteLost, number, s, sometimes, violates } from '../sim/index.ts';
import type { Check, Fault, Micros, RunView, WorldBuilder } from '../sim/index.ts';
import {
  requestMix,
  client,
  liftDispatch,
  openLoop,
  type LiftDispatch,
  type LiftDispatchOptions,
  type QueueState,
} from '../models/index.ts';
import { ALL_THAT_HEALS, COMES_BACK, STAYS_UP } from './worlds/claims.ts';
import { sharing } from './worlds/sharing.ts';

const NO_CALL_FORGOTTEN = 'no call is forgotten';
const FLOORS = 10;
/** After that nobody calls: what waits then is still in the queue when the run ends, or a lift has come. */
const LAST_CALL = s(15);

interface World {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  readonly params: { readonly rate: number };
}

function building({ world, duration, params }: World, own: LiftDispatchOptions): LiftDispatch {
  const built = liftDispatch(world, { floors: FLOORS, ...own });
  const people = client({
    ...requestMix({ does: true, keys: Array.from({ length: FLOORS }, (_, floor) => String(floor)) }),
    target: built.calls,
    workload: openLoop({ rate: params.rate, until: duration - LAST_CALL }),
    retry: fullJitter({ attempts: 5 }),
  });
  world.node('people', { actor: people });
  return built;
}

/** One after the other, and then all over again. */
const liftsStop = ({ lifts }: LiftDispatch): Fault[] =>
  [...lifts, ...lifts].map((node, i) => crash({ node, at: s(20) + i * s(10), for: s(8) }));

/** Calls that a lift has come to (or that were for no floor), and those that still wait for one. */
function remembered(view: RunView, { calls }: LiftDispatch): readonly unknown[] | undefined {
  const queue = view.state<QueueState>(calls);
  if (queue === undefined) return undefined;
  const answered = view.operations.filter(({ f, outcome }) => f === 'stop' && (outcome === 'ok' || outcome === 'fail'));
  return [...answered.map(({ input }) => input), ...queue.ready.map(({ id }) => id), ...Object.keys(queue.inFlight)];
}

const checks = (built: LiftDispatch): readonly Check[] => [
  noAcknowledgedWriteLost({ name: NO_CALL_FORGOTTEN, f: 'do', survivors: (view) => remembered(view, built) }),
  sometimes('a lift comes', ({ operations }) => operations.some(({ f, outcome }) => f === 'stop' && outcome === 'ok'), {
    roles: ['lift'],
  }),
];

const design = sharing({
  seed: 'forgotten-call',
  params: { rate: number(0.5, { min: 0.01, max: 10, doc: 'calls a second' }) },
  duration: s(120),
  recovery: false,
  build: building,
  faults: liftsStop,
  checks,
  nemesis: {
    profiles: ALL_THAT_HEALS,
    limits: { roles: { broker: COMES_BACK, lift: COMES_BACK, client: STAYS_UP } },
  },
});

export default [
  // It has taken the call, and the call went with it.
  design({
    name: 'forgotten-call',
    question: 'A lift stops on its way: does another one come when a call is over as soon as a lift has taken it?',
    with: { answered: 'taken' },
    expect: violates(NO_CALL_FORGOTTEN),
  }),
  // A lift that does not say any more that it is on its way has lost the call to the others.
  design({
    name: 'forgotten-call-kept',
    question: 'Does a lift come to each call that stays until one has been there?',
    with: {},
    expect: holds(),
  }),
];
