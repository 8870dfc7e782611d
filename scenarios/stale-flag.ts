/** A faulty feature is disabled by a flag, but a server that cannot reach the flag store keeps running it. */
import {
  count,
  holds,
  instantText,
  ms,
  partitionPartial,
  s,
  sometimes,
  violates,
  type Check,
  type Operation,
} from '../sim/index.ts';
import { flagStore, type FlagOptions } from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { rolloutService, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Flagged {
  readonly servers: readonly Server[];
}

const OFF_AT = s(5);
const WITHIN = s(2);
const OFF = 'a disabled feature is off everywhere within 2 s';

/** The feature is the only source of this error. */
const isHit = ({ error }: Operation): boolean => error === 'error';

const offEverywhere: Check = endCheck({
  name: OFF,
  kind: 'slo',
  promise: 'the feature fails no later request',
  evaluate({ operations }) {
    const late = operations.filter((one) => isHit(one) && one.invokedAt > OFF_AT + WITHIN);
    const [first] = late;
    if (first === undefined) return held('the feature failed no request after the deadline');
    const message = `the feature failed ${late.length} requests after the deadline, the first at ${instantText(first.invokedAt)}`;
    return violated(message, { at: first.invokedAt, operations: [first.id] });
  },
});

const design = defineVariants({
  tags: ['deployment', 'feature flag', 'kill switch', 'TTL', 'network partition'],
  seed: 'stale-flag',
  params: { rate: count(200, { min: 10, max: 2_000, doc: 'requests per second' }) },
  duration: s(14),
  recovery: false,
  build({ world, duration, params: { rate } }, own: Pick<FlagOptions, 'trust'>): Flagged {
    const switches = [{ at: OFF_AT, flag: 'new basket', isOn: false }];
    const from = world.node('flags', { actor: flagStore({ flags: { 'new basket': true }, switches }) });
    const versions = { old: { flagged: { flag: 'new basket', errorRate: 0.3 } } };
    const server = { versions, flags: { from, every: ms(500), ...own } };
    return { servers: rolloutService({ world, duration, servers: 4, server, rate, attempts: 1 }) };
  },
  faults: ({ servers }) => [partitionPartial({ at: s(4), for: s(7), pairs: [['flags', (servers[2] as Server).id]] })],
  checks: () => [
    offEverywhere,
    sometimes('the feature fails a request', ({ operations }) => operations.some(isHit), { roles: ['client'] }),
  ],
  nemesis: { profiles: ['crashes', 'partitions'], limits: RELEASE_LIMITS },
});

export default linkFixes([
  design({
    name: 'stale-flag',
    title: 'Stale feature flag',
    question: 'Does a server that cannot reach the flag store keep running a feature that was disabled?',
    explanation:
      'Servers poll for feature flags, and keep the last values when a poll fails. A server that cannot reach the flag store never learns that the faulty feature was disabled, and keeps running it.',
    fixedBy: ['stale-flag-expires'],
    expect: violates(OFF),
  }),
  design({
    name: 'stale-flag-expires',
    title: 'Feature flags with a TTL',
    question: 'Is a feature disabled everywhere in time when flags that cannot be refreshed default to off?',
    explanation:
      'A server trusts its flags for only 1.2 s after the last successful poll, and then treats them as off. An isolated server therefore disables the feature by itself.',
    with: { trust: ms(1_200) },
    expect: holds(),
  }),
]);
