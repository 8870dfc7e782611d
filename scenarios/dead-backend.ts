/** A load balancer keeps sending requests to a server that has crashed. */
import { count, crash, holds, ms, NO_REQUEST_LOST, s, span, violates } from '../sim/index.ts';
import { roundRobin } from '../models/index.ts';
import {
  availabilityChecks,
  balancedService,
  deadServerNemesis,
  type BalancedServiceOptions,
  type Policy,
} from './worlds/balanced-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'load balancing',
    'load balancer',
    'health check',
    'retry',
    'outlier detection',
    'active health check',
    'passive health check',
  ],
  seed: 'dead-backend',
  params: {
    rate: count(150, { min: 10, max: 1_000, doc: 'total requests per second; one server can handle 500' }),
    faultFor: span('3s', 'how long the server is down'),
    within: span('1s', 'time allowed to detect the failure'),
  },
  duration: s(10),
  recovery: s(2),
  build: ({ world, params, duration }, own: Omit<BalancedServiceOptions['balancer'], 'policy'>) =>
    balancedService({ world, duration, rate: params.rate, balancer: { policy: roundRobin() as Policy, ...own } }),
  faults: ({ params }) => [crash({ node: 's1', at: s(3), for: params.faultFor })],
  checks: (built) => availabilityChecks(built, built.params.within),
  nemesis: deadServerNemesis,
});

export default linkFixes([
  design({
    name: 'dead-backend',
    title: 'Load balancer without health checks',
    question:
      'How long does a load balancer without health checks keep losing requests after one of five servers crashes?',
    explanation:
      'The load balancer does not know that a server has crashed, and keeps sending it one request in five. Those requests are lost until the outage ends, even though four servers are healthy.',
    fixedBy: ['dead-backend-health-checks'],
    with: { passive: false, attempts: 1 },
    expect: violates(NO_REQUEST_LOST),
  }),
  design({
    name: 'dead-backend-health-checks',
    title: 'Load balancer with health checks and retries',
    question: 'Does a load balancer with health checks and retries lose any request when one of five servers crashes?',
    explanation:
      'Requests are idempotent, so one that times out is retried on another server. A dead server adds 100 ms to the requests sent to it, and receives none after two failed health checks.',
    with: {
      idempotent: ['request'],
      timeout: ms(100),
      active: { interval: ms(200), timeout: ms(100), down: 2, up: 2 },
      passive: { failures: 3, ejectFor: ms(500) },
    },
    expect: holds(),
  }),
]);
