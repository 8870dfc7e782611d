/** The only load balancer crashes. It was added to remove a single point of failure, and is one itself. */
import { choice, count, crash, holds, ms, NO_REQUEST_LOST, s, span, violates } from '../sim/index.ts';
import { roundRobin } from '../models/index.ts';
import {
  availabilityChecks,
  balancedService,
  deadBalancerNemesis,
  REDUNDANCIES,
  type BalancedServiceOptions,
  type Policy,
  type Redundancy,
} from './worlds/balanced-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'load balancing',
    'load balancer',
    'single point of failure',
    'VRRP',
    'virtual IP',
    'failover',
    'high availability',
    'redundancy',
    'active-passive',
  ],
  seed: 'lone-balancer',
  params: {
    rate: count(150, { min: 10, max: 1_000, doc: 'total requests per second; one server can handle 500' }),
    faultFor: span('3s', 'how long the load balancer is down'),
    within: span('1s', 'time allowed to detect the failure'),
  },
  duration: s(10),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<BalancedServiceOptions, 'redundancy'>) =>
    balancedService({
      world,
      duration,
      rate: params.rate,
      attempts: 6,
      balancer: {
        policy: roundRobin() as Policy,
        idempotent: ['request'],
        timeout: ms(100),
        active: { interval: ms(200), timeout: ms(100), down: 2, up: 2 },
        passive: { failures: 3, ejectFor: ms(500) },
      },
      ...own,
    }),
  faults: ({ params }) => [crash({ node: 'lb1', at: s(3), for: params.faultFor })],
  checks: (built) => availabilityChecks(built, built.params.within),
  nemesis: deadBalancerNemesis,
});

export default linkFixes([
  design({
    name: 'load-balancer-spof',
    title: 'Load balancer as a single point of failure',
    question: 'Can clients reach five healthy servers when the only load balancer crashes?',
    explanation:
      'All traffic passes through one load balancer, which has no standby. When it crashes, five healthy servers are unreachable, and neither health checks nor client retries help.',
    fixedBy: ['load-balancer-redundant'],
    with: { redundancy: 'one' },
    expect: violates(NO_REQUEST_LOST),
  }),
  design({
    name: 'load-balancer-redundant',
    title: 'Redundant load balancers',
    question: 'When one of two load balancers crashes, does the other take over before clients run out of retries?',
    explanation:
      'With a virtual IP address, the standby takes over after it has missed a little more than three advertisements (VRRP, RFC 5798). If clients know both load balancers, they use the other one on the next attempt. Either way, a retried request succeeds.',
    params: {
      redundancy: choice<Redundancy>(
        'shared-address',
        REDUNDANCIES.slice(1),
        'a shared virtual IP address, or two addresses known to clients',
      ),
    },
    with: ({ redundancy }) => ({ redundancy }),
    expect: holds(),
  }),
]);
