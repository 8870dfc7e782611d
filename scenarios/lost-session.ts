/** A web server restarts and loses the sessions that it held in memory. */
import { count, crash, holds, s, span, violates } from '../sim/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { STAYS_LOGGED_IN, webTier, webTierChecks, webTierNemesis } from './worlds/web-tier.ts';

const design = defineVariants({
  tags: ['load balancing', 'load balancer', 'sticky sessions', 'session store', 'stateless', 'stateful web tier'],
  seed: 'lost-session',
  params: {
    visitors: count(12, { min: 1, max: 200, doc: 'number of visitors; each requests a page about every 200 ms' }),
    faultFor: span('1s', 'how long the server is down'),
  },
  duration: s(12),
  build: ({ world, params, duration }, own: { shared: boolean }) =>
    webTier({ world, duration, visitors: params.visitors, ...own }),
  faults: ({ servers, params }) => [crash({ node: servers[0] ?? 'w1', at: s(4), for: params.faultFor })],
  checks: webTierChecks,
  nemesis: webTierNemesis,
});

export default linkFixes([
  design({
    name: 'lost-session',
    title: 'Sticky sessions lost on restart',
    question: 'Do visitors stay logged in when a web server that holds their sessions in memory restarts?',
    explanation:
      'With sticky sessions held in memory, one crash logs out a third of the visitors. A visitor who fails over to another server during a partition is also logged out.',
    fixedBy: ['lost-session-stateless'],
    with: { shared: false },
    expect: violates(STAYS_LOGGED_IN),
  }),
  design({
    name: 'lost-session-stateless',
    title: 'Stateless servers with a session store',
    question: 'Do visitors stay logged in when a web server restarts and all servers share a session store?',
    explanation:
      'The servers are stateless. Visitors move to another server, which reads their sessions from the shared store.',
    with: { shared: true },
    expect: holds(),
  }),
]);
