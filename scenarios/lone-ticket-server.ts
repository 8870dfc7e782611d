/** The only server that gives out ids crashes. */
import { ANSWERED_IN_TIME, latencySlo, holds, number, s, violates } from '../sim/index.ts';
import { ticketChecks, ticketFaults, ticketIds, ticketNemesis } from './worlds/id-group.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
  seed: 'lone-ticket-server',
  params: { rate: number(200, { min: 30, max: 3_000, doc: 'ids a second' }) },
  duration: s(7),
  recovery: s(1),
  build: ({ world, params, duration }, own: { servers: 1 | 2 }) =>
    ticketIds({ world, duration, rate: params.rate, ...own }),
  faults: ticketFaults,
  checks: () => [...ticketChecks(), latencySlo({ within: '150ms', share: 0.95 })],
  nemesis: ticketNemesis,
});

export default [
  // It never gives an id out twice; and while it is down, nobody gets any.
  design({
    name: 'lone-ticket-server',
    question: 'Are ids to be had while the ticket server is down?',
    with: { servers: 1 },
    expect: violates(ANSWERED_IN_TIME),
  }),
  // The second server gives out even numbers, and the first one odd ones.
  design({
    name: 'lone-ticket-server-pair',
    question: 'Are ids to be had, and unique, while one of two ticket servers is down?',
    with: { servers: 2 },
    expect: holds(),
  }),
];
