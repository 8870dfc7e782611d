/** A database falls behind, and works for clients who have given up. */
import { count, holds, s, slow, span, violates } from '../sim/index.ts';
import { orderChain, orderChainChecks, orderChainNemesis, WORK_IS_WANTED } from './worlds/order-chain.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
  seed: 'wasted-work',
  params: {
    rate: count(100, { min: 1, max: 190, doc: 'orders a second; the database can do 200' }),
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

export default [
  // Every hop has a timeout of its own, and the clients' is the shortest. The database does the orders in its queue in turn, and those behind
  // the ones that nobody waits for are too late when it comes to them.
  design({
    name: 'wasted-work',
    question:
      'A database is slow for five seconds: does it work for clients who still wait, if only they know for how long?',
    with: { deadlines: false },
    expect: violates(WORK_IS_WANTED, { also: ['goodput returns'] }),
  }),
  // The time that a client still has travels with its order through every hop. What has expired leaves the queue, and the newest is done first:
  // in order of arrival each would be begun just before it expires.
  design({
    name: 'wasted-work-deadlines',
    question:
      'A database is slow for five seconds: does it work for clients who still wait, when deadlines travel along?',
    with: { deadlines: true },
    expect: holds(),
  }),
];
