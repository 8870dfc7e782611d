/** A user has the same page open in two tabs, and both connect to one gateway. */
import { count, crash, holds, ms, s, violates } from '../sim/index.ts';
import type { PushGatewayOptions } from '../models/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH } from './worlds/tolerated-faults.ts';
import { RECEIVED_BY_ALL, receivedByAll, liveChannel, messageReceived } from './worlds/live-channel.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['real-time messaging', 'WebSocket', 'fan-out', 'multiple devices', 'push gateway'],
  seed: 'two-tabs',
  params: { rate: count(5, { min: 1, max: 500, doc: 'messages per second' }) },
  duration: s(18),
  recovery: false,
  build: ({ world, params, duration }, gateway: Pick<PushGatewayOptions, 'sendsTo'>) =>
    liveChannel({
      world,
      duration,
      rate: params.rate,
      devices: 2,
      quiet: s(7),
      gateway,
      device: { connectTimeout: s(1), idleTimeout: s(1), reconnect: { first: ms(200), max: s(1) } },
    }),
  faults: () => [crash({ node: 'g1', at: s(4), for: s(1) })],
  checks: (built) => [receivedByAll(built), messageReceived(built)],
  nemesis: {
    profiles: ['crashes', 'partitions', 'mixed'],
    limits: {
      roles: { feed: RECOVERABLE_FAULTS, gateway: RECOVERABLE_FAULTS, device: [], client: [] },
      families: EXCEPT_BANDWIDTH,
      quietAfter: s(8),
    },
  },
});

export default linkFixes([
  design({
    name: 'two-tabs',
    title: 'One connection tracked per user',
    question: "Do both of a user's tabs receive every message when a gateway tracks one connection per user?",
    explanation:
      'The gateway tracks one connection per user. When both tabs connect to the same gateway, the second connection replaces the first, which stays open but receives nothing.',
    fixedBy: ['two-tabs-each-connection'],
    with: { sendsTo: 'newest' },
    expect: violates(RECEIVED_BY_ALL),
  }),
  design({
    name: 'two-tabs-each-connection',
    title: 'One cursor per connection',
    question: 'Do both tabs receive every message when each connection has its own cursor?',
    explanation:
      'The gateway tracks every connection of a user, each with its own position in the feed. It sends each message to all of them, so one tab does not affect the other.',
    with: { sendsTo: 'all' },
    expect: holds(),
  }),
]);
