/** A lift breaks down between floors on its way to a waiting passenger. */
import { crash, fullJitter, holds, noAcknowledgedWriteLost, number, s, violates } from '../sim/index.ts';
import type { Check, Fault, RunView } from '../sim/index.ts';
import {
  requestMix,
  client,
  liftDispatch,
  openLoop,
  type LiftDispatch,
  type LiftDispatchOptions,
  type QueueState,
} from '../models/index.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes, type BuildContext } from './worlds/variants.ts';
import { someSuccess } from './worlds/stateful-checks.ts';

const NO_CALL_FORGOTTEN = 'no call is forgotten';
const FLOORS = 10;
/** Calls stop this long before the end of the run. By the end, each call has either been served or is still queued. */
const LAST_CALL = s(15);

interface World extends BuildContext {
  readonly params: { readonly rate: number };
}

function building({ world, duration, params }: World, own: LiftDispatchOptions): LiftDispatch {
  const built = liftDispatch(world, { floors: FLOORS, ...own });
  const people = client({
    ...requestMix({ sideEffects: true, keys: Array.from({ length: FLOORS }, (_, floor) => String(floor)) }),
    target: built.calls,
    workload: openLoop({ rate: params.rate, until: duration - LAST_CALL }),
    retry: fullJitter({ attempts: 5 }),
  });
  world.node('people', { actor: people });
  return built;
}

/** Crashes each lift in turn, twice. */
const liftsStop = ({ lifts }: LiftDispatch): Fault[] =>
  [...lifts, ...lifts].map((node, i) => crash({ node, at: s(20) + i * s(10), for: s(8) }));

/** Returns the calls that were served (or were for an invalid floor) and those that are still waiting. */
function remembered(view: RunView, { calls }: LiftDispatch): readonly unknown[] | undefined {
  const queue = view.state<QueueState>(calls);
  if (queue === undefined) return undefined;
  const answered = view.operations.filter(({ f, outcome }) => f === 'stop' && (outcome === 'ok' || outcome === 'fail'));
  return [...answered.map(({ input }) => input), ...queue.ready.map(({ id }) => id), ...Object.keys(queue.inFlight)];
}

const checks = (built: LiftDispatch): readonly Check[] => [
  noAcknowledgedWriteLost({ name: NO_CALL_FORGOTTEN, f: 'do', survivors: (view) => remembered(view, built) }),
  someSuccess('a lift arrives', 'stop', { roles: ['lift'] }),
];

const design = defineVariants({
  tags: ['applications', 'lift', 'elevator', 'work queue', 'acknowledgement', 'at-least-once'],
  seed: 'forgotten-call',
  params: { rate: number(0.5, { min: 0.01, max: 10, doc: 'calls per second' }) },
  duration: s(120),
  recovery: false,
  build: building,
  faults: liftsStop,
  checks,
  nemesis: healingNemesis({ roles: { broker: RECOVERABLE_FAULTS, lift: RECOVERABLE_FAULTS, client: CLIENT_FAULTS } }),
});

export default linkFixes([
  design({
    name: 'lift-dispatch-early-ack',
    title: 'Lift call acknowledged on assignment',
    question: 'Does another lift come when the assigned one breaks down and the call was removed on assignment?',
    explanation:
      'A lift removes a call from the queue as soon as it accepts it. When the lift breaks down on its way, no record of the call remains and no other lift comes.',
    fixedBy: ['lift-dispatch-ack-on-arrival'],
    with: { answered: 'taken' },
    expect: violates(NO_CALL_FORGOTTEN),
  }),
  design({
    name: 'lift-dispatch-ack-on-arrival',
    title: 'Lift call acknowledged on arrival',
    question: 'Is every call served when it stays in the queue until a lift has arrived?',
    explanation:
      'A call stays in the queue until a lift has arrived. When a lift stops reporting that it is on its way, its call becomes available to the other lifts.',
    expect: holds(),
  }),
]);
