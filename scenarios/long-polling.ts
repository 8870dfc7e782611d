/** A message arrives between two long polls, when the client has no request open. */
import { count, crash, holds, ms, s, violates } from '../sim/index.ts';
import type { DeviceOptions } from '../models/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { RECEIVED_BY_ALL, receivedByAll, liveChannel, messageReceived } from './worlds/live-channel.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const POLLS = { by: 'long-polling', pollInterval: ms(20), hold: s(1), connectTimeout: s(1) } as const;
const COMES_AGAIN = { first: ms(200), max: s(1) } as const;

const design = defineVariants({
  tags: ['real-time messaging', 'long polling', 'WebSocket', 'cursor', 'reconnect', 'real-time delivery'],
  seed: 'gap-between-polls',
  params: { rate: count(10, { min: 1, max: 500, doc: 'messages per second' }) },
  duration: s(18),
  recovery: s(4),
  build: ({ world, params, duration }, own: Omit<DeviceOptions, 'channel' | 'gateways'>) =>
    liveChannel({
      world,
      duration,
      rate: params.rate,
      devices: 4,
      quiet: s(7),
      device: { reconnect: COMES_AGAIN, ...own },
    }),
  faults: () => [crash({ node: 'g1', at: s(4), for: s(1) })],
  checks: (built) => [receivedByAll(built), messageReceived(built)],
  // The guarantee covers faults of the gateways and the feed. A permanently disconnected device cannot receive
  // anything.
  nemesis: healingNemesis({
    roles: { feed: RECOVERABLE_FAULTS, gateway: RECOVERABLE_FAULTS, device: [], client: [] },
    families: EXCEPT_BANDWIDTH,
    quietAfter: s(8),
  }),
});

export default linkFixes([
  design({
    name: 'long-polling-gap',
    title: 'Long polling without a cursor',
    question: 'Does a device miss messages when it receives only those that arrive while a long poll is open?',
    explanation:
      'The gateway sends a message only to the polls that are open when it arrives. A device has no poll open between one response and its next request, so it never receives the messages of that gap.',
    fixedBy: ['long-polling-cursor', 'long-polling-server-sent-events', 'long-polling-websocket'],
    with: { ...POLLS, resumes: false },
    expect: violates(RECEIVED_BY_ALL),
  }),
  design({
    name: 'long-polling-cursor',
    title: 'Long polling with a cursor',
    question: 'Does a device receive every message when each poll carries the position of the last one received?',
    explanation:
      'Each poll carries the position of the last message that the device has received. The gateway responds with everything after it, including the messages that arrived between two polls.',
    with: POLLS,
    expect: holds(),
  }),
  design({
    name: 'long-polling-server-sent-events',
    title: 'Server-sent events with Last-Event-ID',
    question: 'Does a device receive every message over an event stream that resumes from its last event?',
    explanation:
      'The gateway keeps one HTTP response open and writes each message to it, so there is no gap between requests. When the stream breaks, the device reconnects with the ID of its last event and receives everything after it.',
    with: { by: 'events', connectTimeout: s(1), idleTimeout: s(1) },
    expect: holds(),
  }),
  design({
    name: 'long-polling-websocket',
    title: 'WebSocket that resumes from a cursor',
    question:
      'Does a device receive every message over a WebSocket that resumes from its last position on another gateway?',
    explanation:
      'A WebSocket stays open, so there is no gap between requests. When its gateway crashes, the device connects to another and resumes from the position of its last message.',
    with: { by: 'websocket', connectTimeout: s(1), idleTimeout: s(1) },
    expect: holds(),
  }),
]);
