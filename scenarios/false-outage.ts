/** A health checker cannot reach a region that everybody else can. */
import { count, holds, ms, partitionPartial, s, sometimes, violates } from '../sim/index.ts';
import type { Check, RunView, Witness } from '../sim/index.ts';
import type { NameServerState } from '../models/index.ts';
import { globalService, type GlobalService } from './worlds/global-service.ts';
import { sharing } from './worlds/sharing.ts';

const TAKEN_OUT = 'no region is taken out that serves';

/**
 * A region serves that has answered somebody just now, and also between the three checks that take it out, of which the first began 550 ms ago.
 * One that was away for all three is rightly taken out, even if it is back by then.
 */
const WINDOWS = [
  [ms(540), ms(300)],
  [ms(120), 0],
] as const;

const staysIn = ({ names, sites }: GlobalService): Check => {
  const base = { check: TAKEN_OUT, kind: 'always' } as const;
  const serves = ({ operations, now }: RunView, site: string): boolean =>
    WINDOWS.every(([from, to]) =>
      operations.some((one) => one.output === site && one.completedAt > now - from && one.completedAt <= now - to),
    );
  return {
    name: TAKEN_OUT,
    kind: 'always',
    promise: 'a region that answers users is not found unhealthy',
    watches: () => [names.id],
    begin(view) {
      const out = new Set<string>();
      let witness: Witness | undefined;
      return {
        handled() {
          const { health = {} } = view.state<NameServerState>(names) ?? {};
          for (const { id } of sites) {
            if (health[id]?.isHealthy !== false) out.delete(id);
            else if (!out.has(id)) {
              out.add(id);
              if (!serves(view, id)) continue;
              witness ??= { sentence: `${id} is taken out, and serves`, at: view.now, operations: [], nodes: [id] };
            }
          }
        },
        finish: () =>
          witness === undefined
            ? { ...base, status: 'held', message: 'every region that was taken out had stopped to serve' }
            : { ...base, status: 'violated', message: witness.sentence, witness },
      };
    },
  };
};

const checks = (built: GlobalService): readonly Check[] => [
  staysIn(built),
  sometimes(
    'a check fails',
    ({ metrics }) => built.checkers.some(({ id }) => metrics.counter(id, 'failures').value > 0),
    { roles: ['checker'] },
  ),
];

const design = sharing({
  seed: 'false-outage',
  params: { rate: count(60, { min: 1, max: 500, doc: 'requests a second' }) },
  duration: s(12),
  build: ({ world, params, duration }, own: { checkers: number }) =>
    globalService({ world, duration, rate: params.rate, ...own }),
  faults: () => [partitionPartial({ at: s(2), for: s(3), pairs: [['k1', 'east']] })],
  checks,
  // Regions and checkers are cut off, in any combination; where there are five checkers, no fault aims at the last one.
  nemesis: {
    profiles: ['partitions', 'mixed'],
    limits: ({ checkers }) => ({
      roles: { client: [], name: [], resolver: [], 'name-server': [] },
      families: ['partition'],
      spare: checkers.slice(4).map(({ id }) => id),
    }),
  },
});

export default [
  design({
    name: 'false-outage',
    question: 'The only health checker is cut off from a region that serves: what becomes of the region?',
    with: { checkers: 1 },
    expect: violates(TAKEN_OUT),
  }),
  design({
    name: 'false-outage-many-checkers',
    question:
      'One health checker of five is cut off from a region: does it stay in when one that reaches it is enough?',
    with: { checkers: 5 },
    expect: holds(),
  }),
];
