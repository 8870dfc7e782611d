/** The only server that issues IDs crashes. */
import { LATENCY_SLO, latencySlo, holds, number, s, violates } from '../sim/index.ts';
import { ticketChecks, ticketFaults, ticketIds, ticketNemesis } from './worlds/id-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['sharding and unique IDs', 'ticket server', 'ID generation', 'single point of failure', 'auto-increment'],
  seed: 'lone-ticket-server',
  params: { rate: number(200, { min: 30, max: 3_000, doc: 'IDs per second' }) },
  duration: s(7),
  recovery: s(1),
  build: ({ world, params, duration }, own: { servers: 1 | 2 }) =>
    ticketIds({ world, duration, rate: params.rate, ...own }),
  faults: ticketFaults,
  checks: () => [...ticketChecks(), latencySlo({ within: '150ms', share: 0.95 })],
  nemesis: ticketNemesis,
});

export default linkFixes([
  design({
    name: 'ticket-server-spof',
    title: 'Single ticket server',
    question: 'Can clients get IDs while the only ticket server is down?',
    explanation:
      'All IDs come from the counter of one server. It never issues an ID twice, but it issues none while it is down, so every client has to wait.',
    fixedBy: ['ticket-server-redundant'],
    with: { servers: 1 },
    expect: violates(LATENCY_SLO),
  }),
  design({
    name: 'ticket-server-redundant',
    title: 'Two ticket servers',
    question: 'Are IDs available and unique while one of two ticket servers is down?',
    explanation:
      'One server issues odd numbers and the other even numbers, so their IDs never collide and they need no coordination. When one is down, clients use the other.',
    with: { servers: 2 },
    expect: holds(),
  }),
]);
