/**
 * A gray failure: one of five servers is 20 times slower, but passes every health check and fails no request (P. Huang
 * et al., "Gray failure: the Achilles' heel of cloud-scale systems", HotOS 2017).
 */
import { LATENCY_SLO, choice, count, holds, ms, number, s, slow, sometimes, span, violates } from '../sim/index.ts';
import { leastConnections, peakEwma, powerOfChoices, roundRobin } from '../models/index.ts';
import { balancedService, latencyChecks, slowServerNemesis, type Policy } from './worlds/balanced-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'load balancing',
    'load balancer',
    'gray failure',
    'round robin',
    'least connections',
    'peak EWMA',
    'power of two choices',
  ],
  seed: 'gray-backend',
  params: {
    rate: count(150, { min: 10, max: 1_000, doc: 'total requests per second; one server can handle 500' }),
    factor: number(20, { min: 2, max: 100, doc: 'slowdown factor' }),
    faultFor: span('4s', 'how long the server is slow'),
  },
  duration: s(11),
  recovery: s(2),
  build: ({ world, params, duration }, own: { policy: Policy }) =>
    balancedService({
      world,
      duration,
      rate: params.rate,
      balancer: { ...own, active: { interval: '200ms', timeout: '100ms' }, passive: { failures: 3 } },
    }),
  faults: ({ params }) => [slow({ node: 's1', at: s(3), for: params.faultFor, factor: params.factor })],
  checks: latencyChecks,
  nemesis: slowServerNemesis,
});

const POLICIES = {
  'peak-ewma': () => peakEwma() as Policy,
  'least-connections': () => leastConnections() as Policy,
  'two-choices': () => powerOfChoices() as Policy,
};

export default linkFixes([
  design({
    name: 'gray-failure-round-robin',
    title: 'Round robin with a slow server',
    question:
      'Does round robin meet the latency SLO when one of five servers is 20 times slower but passes its health checks?',
    explanation:
      'The slow server passes its health checks and fails no request, so it stays in rotation. Round robin ignores load and gives it every fifth request, and those requests queue up and miss the SLO.',
    fixedBy: ['gray-failure-load-aware'],
    with: { policy: roundRobin() as Policy },
    expect: violates(LATENCY_SLO),
  }),
  design({
    name: 'gray-failure-load-aware',
    title: 'Load-aware balancing around a slow server',
    question:
      'Does a load-aware policy meet the latency SLO when one of five servers is 20 times slower but passes its health checks?',
    explanation:
      'Peak EWMA avoids the slow server after its first slow response. Least connections and power of two choices need no timing: a slow server has more requests in flight, so it gets fewer new ones.',
    params: {
      policy: choice<keyof typeof POLICIES>(
        'peak-ewma',
        ['peak-ewma', 'least-connections', 'two-choices'],
        'load balancing policy',
      ),
    },
    with: ({ policy }) => ({ policy: POLICIES[policy]() }),
    // No response has to miss the SLO here. A response over 70 ms always occurs with the fault, and in one run in four
    // without it.
    checks: (built) => [
      ...latencyChecks(built).filter(({ kind }) => kind !== 'sometimes'),
      sometimes(
        'a response takes more than 70 ms',
        ({ metrics }) => built.clients.some(({ id }) => metrics.histogram(id, 'latency').max > ms(70)),
        { roles: ['client'] },
      ),
    ],
    expect: holds(),
  }),
]);
