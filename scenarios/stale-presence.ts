/** A user who has disconnected is still shown as online. */
import { undecided } from '../sim/base/diagnostics/undecided.ts';
import { count, crash, holds, hours, ms, s, violates, type Check } from '../sim/index.ts';
import { connectionsOf, type ConnectionDirectoryState, type DeviceState } from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { liveChannel, messageReceived, type LiveChannel } from './worlds/live-channel.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const PRESENCE = 'the presence directory matches the open connections';

const presence = ({ devices, gateways }: LiveChannel): Check => {
  return endCheck({
    name: PRESENCE,
    kind: 'eventually',
    promise: 'eventually the directory lists each connected device at its gateway, and no other device',
    evaluate(view) {
      const directory = view.state<ConnectionDirectoryState>('directory');
      if (directory === undefined) return undecided('state-unreadable', 'the directory is down');
      for (const { id } of devices) {
        const device = view.state<DeviceState>(id);
        if (device === undefined) continue;
        const truth = device.isConnected ? (gateways[device.gateway]?.id ?? 'nowhere') : 'nowhere';
        const shown = connectionsOf(directory, id, view.now)[0]?.gateway.id ?? 'nowhere';
        if (shown === truth) continue;
        const sentence = `${id} is connected to ${truth}, but the directory shows ${shown}`;
        return violated(sentence, { at: view.end, operations: [] });
      }
      return held(`the directory is correct for all ${devices.length} devices`);
    },
  });
};

const design = defineVariants({
  tags: ['real-time messaging', 'presence', 'heartbeat', 'TTL', 'WebSocket'],
  seed: 'ghost-online',
  params: { devices: count(8, { min: 2, max: 500, doc: 'number of devices; half of them disconnect after 10 s' }) },
  duration: s(18),
  recovery: false,
  build: ({ world, params, duration }, own: { expires: number }) =>
    liveChannel({
      world,
      duration,
      rate: 2,
      devices: params.devices,
      quiet: s(3),
      leaveAfter: s(10),
      directory: { ttl: own.expires },
      device: { connectTimeout: s(1), idleTimeout: s(1), reconnect: { first: ms(200), max: s(1) } },
      gateway: { reportInterval: ms(500) },
    }),
  faults: () => [crash({ node: 'g1', at: s(4), for: s(1) })],
  checks: (built) => [presence(built), messageReceived(built)],
  nemesis: {
    profiles: ['crashes', 'mixed'],
    limits: {
      roles: { gateway: RECOVERABLE_FAULTS, directory: RECOVERABLE_FAULTS, feed: [], device: [], client: [] },
      families: ['crash', 'pause', 'partition'],
      quietAfter: s(9),
    },
  },
});

export default linkFixes([
  design({
    name: 'stale-presence',
    title: 'Stale presence after a gateway crash',
    question:
      'Are disconnected users still shown as online after a gateway crash, if presence relies on connect and disconnect events?',
    explanation:
      'The directory marks a user as offline only when the gateway reports a disconnect. A crashed gateway reports nothing, so its entries stay and users who have left are still shown as online.',
    fixedBy: ['stale-presence-ttl'],
    with: { expires: hours(24) },
    expect: violates(PRESENCE),
  }),
  design({
    name: 'stale-presence-ttl',
    title: 'Presence with heartbeats and a TTL',
    question:
      'Does presence become correct after a gateway crash when gateways refresh their entries and stale ones expire?',
    explanation:
      'Gateways refresh their entries every 500 ms, and an entry expires after 1.5 s without a refresh. The entries of a crashed gateway therefore disappear by themselves.',
    with: { expires: ms(1_500) },
    expect: holds(),
  }),
]);
