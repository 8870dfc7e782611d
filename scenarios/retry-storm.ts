/** Retries keep a service overloaded after its database has recovered. */
import { count, fixedBackoff, fullJitter, holds, ms, s, slow, span, violates } from '../sim/index.ts';
import {
  dependentService,
  dependentServiceChecks,
  dependentServiceNemesis,
  type DependentServiceOptions,
} from './worlds/dependent-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'overload and resilience',
    'retry budget',
    'metastable failure',
    'exponential backoff',
    'jitter',
    'load shedding',
    'retry amplification',
    'start here',
  ],
  seed: 'retry-storm',
  params: {
    rate: count(150, { min: 1, max: 225, doc: 'requests per second; the database can handle 250' }),
    attempts: count(5, { min: 1, max: 10, doc: 'maximum attempts per request, including the first' }),
    faultFor: span('3s', 'how long the database is slow'),
  },
  duration: s(18),
  build: ({ world, params, duration }, own: Pick<DependentServiceOptions, 'retry' | 'budget' | 'sheds'>) =>
    dependentService({ world, rate: params.rate, duration, ...own }),
  faults: ({ database, params }) => [slow({ node: database, at: s(5), for: params.faultFor, factor: 10 })],
  checks: dependentServiceChecks,
  nemesis: dependentServiceNemesis,
});

export default linkFixes([
  design({
    name: 'retry-storm',
    title: 'Retry storm',
    question:
      'Does a service recover by itself from a three-second slowdown of its database when clients retry aggressively?',
    explanation:
      'While the database is slow, its queue fills with requests whose callers have timed out and retried. After it recovers, the retries alone exceed its capacity, so every response is late and causes another retry. The outage outlasts its trigger, which is called a metastable failure.',
    fixedBy: ['retry-storm-budgeted'],
    with: ({ attempts }) => ({ retry: fixedBackoff({ attempts, base: ms(10), cap: ms(10) }), sheds: false }),
    expect: violates('goodput recovers'),
  }),
  design({
    name: 'retry-storm-budgeted',
    title: 'Retry storm with a retry budget',
    question:
      'Does a service recover from a three-second slowdown of its database with a retry budget, jitter and load shedding?',
    explanation:
      'Retries are limited to 10 % of requests and spread by jitter, queues shed requests that have waited for 50 ms, and expired requests are not processed. The service recovers as soon as its database does.',
    with: ({ attempts }) => ({
      retry: fullJitter({ attempts, base: ms(20), cap: ms(500) }),
      budget: { share: 0.1 },
      sheds: true,
    }),
    expect: holds(),
  }),
]);
