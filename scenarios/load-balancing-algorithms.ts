/** Runs one workload and one server crash with any load balancing algorithm. The servers' metrics show the spread. */
import { choice, crash, holds, ms, s } from '../sim/index.ts';
import {
  leastConnections,
  powerOfChoices,
  randomBackend,
  roundRobin,
  smoothWeightedRoundRobin,
  sourceHash,
} from '../models/index.ts';
import { availabilityChecks, balancedService, deadServerNemesis, type Policy } from './worlds/balanced-service.ts';
import { bundledScenario } from './worlds/variants.ts';

const POLICIES = {
  'round-robin': roundRobin,
  'weighted-round-robin': smoothWeightedRoundRobin,
  random: randomBackend,
  'least-connections': leastConnections,
  'two-choices': powerOfChoices,
  'ip-hash': sourceHash,
};
type Name = keyof typeof POLICIES;

export default bundledScenario({
  name: 'load-balancing-algorithms',
  title: 'Load balancing algorithms compared',
  question: 'How does each load balancing algorithm spread requests over five servers, of which one crashes?',
  explanation:
    'Round robin and random spread requests evenly, and weighted round robin gives s1 three times the share of each other server. Least connections and power of two choices prefer servers with fewer requests in flight, and IP hash keeps each client on one server. With any of them, health checks and retries hide the crash.',
  tags: [
    'load balancing',
    'load balancer',
    'least connections',
    'IP hash',
    'reverse proxy',
    'smooth weighted round robin',
  ],
  params: { policy: choice<Name>('weighted-round-robin', Object.keys(POLICIES) as Name[], 'load balancing algorithm') },
  duration: s(8),
  recovery: s(2),
  build: ({ world, duration, params: { policy } }) =>
    balancedService({
      world,
      duration,
      rate: 60,
      balancer: {
        policy: POLICIES[policy]() as Policy,
        ...(policy === 'weighted-round-robin' && { weights: [3, 1, 1, 1, 1] }),
        idempotent: ['request'],
        timeout: ms(100),
        active: { interval: ms(200), timeout: ms(100), down: 2, up: 2 },
        passive: { failures: 3, ejectFor: ms(500) },
      },
    }),
  faults: () => [crash({ node: 's1', at: s(3), for: s(1) })],
  checks: (built) => availabilityChecks(built, s(1)),
  nemesis: deadServerNemesis,
  expect: holds(),
});
