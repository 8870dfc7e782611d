/** A gateway restarts, and all its clients reconnect at the same time. */
import { count, eventually, holds, kill, ms, s, violates } from '../sim/index.ts';
import type { DeviceState, PushGatewayOptions, ReconnectOptions } from '../models/index.ts';
import { RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { liveChannel, messageReceived, type LiveChannel } from './worlds/live-channel.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const CONNECTED = '90 % of devices reconnect';

/** A handshake needs asymmetric cryptography, so a gateway can complete about 12 per second. */
const HANDSHAKE = ms(80);

const connected = ({ devices }: LiveChannel) =>
  eventually(
    CONNECTED,
    (view) =>
      devices.filter(({ id }) => view.state<DeviceState>(id)?.isConnected === true).length >= 0.9 * devices.length,
    { within: s(6), roles: ['device'] },
  );

const design = defineVariants({
  tags: ['real-time messaging', 'WebSocket', 'thundering herd', 'backoff', 'jitter', 'admission control'],
  seed: 'reconnect-storm',
  params: {
    devices: count(60, {
      min: 2,
      max: 1_000,
      doc: 'number of devices; a gateway can complete 12 handshakes per second',
    }),
  },
  duration: s(16),
  recovery: false,
  build: (
    { world, params, duration },
    own: { reconnect: ReconnectOptions } & Pick<PushGatewayOptions, 'maxHandshakes'>,
  ) =>
    liveChannel({
      world,
      duration,
      rate: 1,
      devices: params.devices,
      quiet: s(3),
      device: { connectTimeout: ms(400), idleTimeout: s(3), startsWithin: s(4), reconnect: own.reconnect },
      gateway: {
        handshake: HANDSHAKE,
        pingInterval: s(1),
        pingTimeout: s(1),
        ...(own.maxHandshakes === undefined ? {} : { maxHandshakes: own.maxHandshakes }),
      },
    }),
  faults: () => [kill({ node: 'g1', at: s(5), for: ms(500) }), kill({ node: 'g2', at: s(5), for: ms(500) })],
  checks: (built) => [connected(built), messageReceived(built)],
  nemesis: {
    profiles: ['crashes', 'mixed'],
    limits: {
      roles: { gateway: RECOVERABLE_FAULTS, feed: [], device: [], client: [] },
      families: ['crash'],
      quietBefore: s(5),
      quietAfter: s(8),
    },
  },
});

export default linkFixes([
  design({
    name: 'reconnect-storm',
    title: 'Reconnect storm',
    question: 'Do devices get reconnected when gateways restart and all devices retry at the same time?',
    explanation:
      'All devices retry after the same 100 ms. Those at the back of the queue time out before their turn, but the gateway still performs their handshakes, and they queue again.',
    fixedBy: ['reconnect-storm-jitter'],
    with: { reconnect: { first: ms(100), max: ms(100), spread: 0 } },
    expect: violates(CONNECTED),
  }),
  design({
    name: 'reconnect-storm-jitter',
    title: 'Reconnect with jitter and admission control',
    question:
      'Do devices reconnect soon after a gateway restart when they back off with jitter and gateways shed excess load?',
    explanation:
      'Gateways immediately reject connections that would wait too long, so they waste no handshake on a device that has timed out. Backoff with jitter spreads the retries over time.',
    with: { reconnect: { first: ms(400), max: s(2), spread: 0.5 }, maxHandshakes: 4 },
    expect: holds(),
  }),
]);
