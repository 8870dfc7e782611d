/** Half of the people try a new version, and some of them get the old one again at the next click. */
import { count, holds, ms, s, sometimes, violates, type Check, type Operation } from '../sim/index.ts';
import {
  requestMix,
  client,
  openLoop,
  rollout,
  trafficCanary,
  trafficSplit,
  versionedServer,
} from '../models/index.ts';
import type { ComponentResponse, ComponentRequest } from '../models/index.ts';
import { COMES_BACK, STAYS_UP } from './worlds/claims.ts';
import { sharing } from './worlds/sharing.ts';

const STAYS = 'who has seen the new version keeps it';

/** Of `customers.7-12`: `customers.7`. */
const personOf = (operation: string): string => operation.slice(0, operation.lastIndexOf('-'));

const answeredBy = ({ output }: Operation, side: string): boolean => output === side;

/** As long as the trial lasts, which is to the end of the run. */
const staysOnItsSide: Check = {
  name: STAYS,
  kind: 'history',
  promise: 'once the new version has answered somebody, the old one does not answer what he asks later',
  begin: ({ operations }) => ({
    finish() {
      const common = { check: STAYS, kind: 'history' } as const;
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
      if (back === undefined) return { ...common, status: 'held', message: `${since.size} people have seen it` };
      const person = personOf(String(back.input));
      const message = `${person} was answered by the new version, and then by the old one again`;
      const operationsOf = [since.get(person) as Operation, back].map(({ id }) => id);
      const witness = { sentence: message, at: back.invokedAt, operations: operationsOf };
      return { ...common, status: 'violated', message, witness };
    },
  }),
};

const design = sharing({
  seed: 'changed-sides',
  params: {
    rate: count(60, { min: 10, max: 2_000, doc: 'requests a second' }),
    people: count(20, { min: 2, max: 1_000, doc: 'how many people ask' }),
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
    // The trial is judged after the run.
    const strategy = trafficCanary({ split, servers: [next], stepWeight: 50, maxWeight: 50, interval: '10m' });
    world.node('release', { actor: rollout({ servers: [live], from: 'old', to: 'new', at: s(2), strategy }) });
    const actor = client({
      ...requestMix({ does: true, people }),
      outcome: (reply) => ({ outcome: 'ok', output: (reply as ComponentResponse).by }),
      target: split,
      workload: openLoop({ rate, until: duration - s(1) }),
      deadline: ms(500),
    });
    world.node('customers', { actor });
  },
  faults: () => [],
  checks: () => [
    staysOnItsSide,
    sometimes('the new version answers', ({ operations }) => operations.some((one) => answeredBy(one, 'next')), {
      roles: ['client'],
    }),
  ],
  nemesis: {
    profiles: ['crashes', 'partitions', 'network', 'load'],
    limits: { roles: { rollout: [], server: COMES_BACK, split: COMES_BACK, client: STAYS_UP } },
  },
});

export default [
  design({
    name: 'changed-sides',
    question: 'Do those who try a new version keep it when half of all requests go there?',
    with: { isPinned: false },
    expect: violates(STAYS),
  }),
  // Whose request it is decides, and nobody has to remember it: not even a server that comes back.
  design({
    name: 'changed-sides-pinned',
    question: 'Do those who try a new version keep it when half of all people go there, also while servers crash?',
    with: { isPinned: true },
    expect: holds(),
  }),
];
