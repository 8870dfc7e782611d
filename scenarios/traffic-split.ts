/** Half of the traffic goes to a new version, and some users get the old version again on their next request. */
import { count, holds, ms, s, sometimes, violates, type Check, type Operation } from '../sim/index.ts';
import {
  requestMix,
  client,
  openLoop,
  rollout,
  trafficCanary,
  trafficSplit,
  versionedServer,
  type ComponentResponse,
  type ComponentRequest,
} from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const STAYS = 'a user who has seen the new version stays on it';

/** Returns the user of an operation: `customers.7` for `customers.7-12`. */
const personOf = (operation: string): string => operation.slice(0, operation.lastIndexOf('-'));

const answeredBy = ({ output }: Operation, side: string): boolean => output === side;

/** Checks that no user returns to the old version during the trial, which lasts until the end of the run. */
const staysOnItsSide: Check = endCheck({
  name: STAYS,
  kind: 'history',
  promise: "after the new version has served a user, the old version serves none of that user's later requests",
  evaluate({ operations }) {
    const since = new Map<string, Operation>();
    for (const one of operations) {
      const person = personOf(String(one.input));
      const first = since.get(person);
      if (answeredBy(one, 'next') && one.completedAt < (first?.completedAt ?? Infinity)) since.set(person, one);
    }
    const back = operations.find((one) => {
      const first = since.get(personOf(String(one.input)));
      return answeredBy(one, 'live') && first !== undefined && first.completedAt < one.invokedAt;
    });
    if (back === undefined) return held(`${since.size} users have seen the new version`);
    const person = personOf(String(back.input));
    const message = `${person} was served by the new version, and then by the old one again`;
    const operationsOf = [since.get(person) as Operation, back].map(({ id }) => id);
    return violated(message, { at: back.invokedAt, operations: operationsOf });
  },
});

const design = defineVariants({
  tags: ['deployment', 'canary release', 'traffic splitting', 'sticky sessions', 'A/B testing'],
  seed: 'changed-sides',
  params: {
    rate: count(60, { min: 10, max: 2_000, doc: 'requests per second' }),
    people: count(20, { min: 2, max: 1_000, doc: 'number of users' }),
  },
  duration: s(16),
  recovery: false,
  build({ world, duration, params: { rate, people } }, { isPinned }: { readonly isPinned: boolean }) {
    const options = { versions: { old: {}, new: {} }, version: 'old', startUp: ms(500) };
    const live = world.node('live', { actor: versionedServer(options) });
    const next = world.node('next', { actor: versionedServer({ ...options, spare: true }) });
    const sessionOf = (_message: string, { operation = '' }: ComponentRequest): string => personOf(operation);
    const pinned = isPinned ? { sessionOf: sessionOf as (message: string, payload: unknown) => string } : {};
    const split = world.node('split', { actor: trafficSplit({ sides: { live, next }, ...pinned }) });
    // The first canary analysis is due after the run has ended.
    const strategy = trafficCanary({ split, servers: [next], stepWeight: 50, maxWeight: 50, interval: '10m' });
    world.node('release', { actor: rollout({ servers: [live], from: 'old', to: 'new', at: s(2), strategy }) });
    const actor = client({
      ...requestMix({ sideEffects: true, users: people }),
      outcome: (reply) => ({ outcome: 'ok', output: (reply as ComponentResponse).by }),
      target: split,
      workload: openLoop({ rate, until: duration - s(1) }),
      timeout: ms(500),
    });
    world.node('customers', { actor });
  },
  faults: () => [],
  checks: () => [
    staysOnItsSide,
    sometimes(
      'the new version serves a request',
      ({ operations }) => operations.some((one) => answeredBy(one, 'next')),
      {
        roles: ['client'],
      },
    ),
  ],
  nemesis: {
    profiles: ['crashes', 'partitions', 'network', 'load'],
    limits: { roles: { rollout: [], server: RECOVERABLE_FAULTS, split: RECOVERABLE_FAULTS, client: CLIENT_FAULTS } },
  },
});

export default linkFixes([
  design({
    name: 'traffic-split-by-request',
    title: 'Traffic split by request',
    question: 'Do users stay on the new version when half of all requests are routed to it?',
    explanation:
      'The router chooses a version for each request, regardless of who sent it. A user who has seen the new version gets the old one again on about half of the later requests.',
    fixedBy: ['traffic-split-by-user'],
    with: { isPinned: false },
    expect: violates(STAYS),
  }),
  design({
    name: 'traffic-split-by-user',
    title: 'Traffic split by user',
    question: 'Do users stay on the new version when half of all users are routed to it, even if servers crash?',
    explanation:
      "The router chooses the version from the user's identity, so each user always gets the same one. It keeps no state that a crash could lose.",
    with: { isPinned: true },
    expect: holds(),
  }),
]);
