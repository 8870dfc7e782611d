/** A database falls behind and processes requests whose clients have timed out. */
import { count, holds, s, slow, span, violates } from '../sim/index.ts';
import { orderChain, orderChainChecks, orderChainNemesis, LITTLE_WASTED_WORK } from './worlds/order-chain.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['overload and resilience', 'deadline propagation', 'timeout', 'goodput', 'LIFO', 'load shedding'],
  seed: 'wasted-work',
  params: {
    rate: count(100, { min: 1, max: 190, doc: 'orders per second; the database can handle 200' }),
    faultFor: span('5s', 'how long the database is slow'),
  },
  duration: s(14),
  recovery: s(2),
  build: ({ world, params, duration }, own: { deadlines: boolean }) =>
    orderChain({ world, duration, rate: params.rate, ...own }),
  faults: ({ database, params }) => [slow({ node: database, at: s(3), for: params.faultFor, factor: 4 })],
  checks: orderChainChecks,
  nemesis: orderChainNemesis,
});

export default linkFixes([
  design({
    name: 'wasted-work',
    title: 'Wasted work without deadline propagation',
    question:
      'Does a database that is slow for 5 s waste its time on expired requests when only the clients know their deadlines?',
    explanation:
      "Each hop has its own timeout, and the client's is the shortest. The database serves its queue in order, so live requests expire while they wait behind expired ones.",
    fixedBy: ['wasted-work-deadlines'],
    with: { deadlines: false },
    expect: violates(LITTLE_WASTED_WORK, { also: ['goodput recovers'] }),
  }),
  design({
    name: 'wasted-work-deadlines',
    title: 'Deadline propagation',
    question: 'Does a database that is slow for 5 s work only on live requests when deadlines are propagated?',
    explanation:
      "The client's remaining time is passed through every hop. Expired requests are dropped from the queue and the newest is served first, because in FIFO order each would start just before it expires.",
    with: { deadlines: true },
    expect: holds(),
  }),
]);
