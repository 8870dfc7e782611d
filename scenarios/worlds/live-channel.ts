/** A channel on which things are posted, two gateways, and devices that want to hear of everything at once. What differs is how they listen, and how they come back. */
import { fixedBackoff, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, Duration, Micros, NodeRef, WorldBuilder } from '../../sim/index.ts';
import {
  requestMix,
  client,
  connectionDirectory,
  device,
  messageFeed,
  openLoop,
  pushGateway,
} from '../../models/index.ts';
import type {
  ConnectionDirectoryOptions,
  DeviceOptions,
  DeviceProtocol,
  DeviceState,
  PushGatewayOptions,
  PushGatewayProtocol,
} from '../../models/index.ts';

export interface LiveChannel {
  readonly devices: readonly NodeRef[];
  readonly gateways: readonly NodeRef[];
}

export interface LiveChannelOptions {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Messages a second. */
  readonly rate: number;
  readonly devices: number;
  readonly device: Omit<DeviceOptions, 'channel' | 'gateways'>;
  readonly gateway?: Omit<PushGatewayOptions, 'feed'>;
  /** The last message is posted so long before the end. */
  readonly quiet: Duration;
  /** `directory` hears from the gateways who is connected where. Default: there is none. */
  readonly directory?: ConnectionDirectoryOptions;
  /** Every other device hangs up so long after its boot. Default: nobody does. */
  readonly leaveAfter?: Duration;
}

/** Places `feed`, the gateways g1 and g2, devices d1…, and `author`. */
export function liveChannel({ world, duration, rate, quiet, ...options }: LiveChannelOptions): LiveChannel {
  world.links({ transport: 'stream' });
  const feed = world.node('feed', { actor: messageFeed() });
  const gateways = world.refs<PushGatewayProtocol>('g', 2);
  const known = options.directory && {
    directory: world.node('directory', { actor: connectionDirectory(options.directory) }),
  };
  const gateway = pushGateway({ feed, pingInterval: ms(500), pingTimeout: ms(500), ...known, ...options.gateway });
  for (const ref of gateways) world.node(ref, { actor: gateway });
  const devices = world.refs<DeviceProtocol>('d', options.devices);
  const actor = device({ gateways, channel: 'news', ...options.device });
  const leaving =
    options.leaveAfter === undefined
      ? actor
      : device({ gateways, channel: 'news', staysFor: options.leaveAfter, ...options.device });
  for (const [i, ref] of devices.entries()) world.node(ref, { actor: i % 2 === 0 ? actor : leaving });
  const until = duration - Number(quiet);
  world.node('author', {
    actor: client({
      ...requestMix({ does: true, keys: ['news'] }),
      target: feed,
      workload: openLoop({ rate, from: s(1), until }),
      deadline: ms(300),
      retry: fixedBackoff({ attempts: 20, base: ms(200), cap: ms(200) }),
    }),
  });
  return { devices, gateways };
}

/** As the check is called. */
export const HEARD_BY_ALL = 'every device hears each message once, in one order';

export const heardByAll = ({ devices }: LiveChannel): Check => {
  const base = { check: HEARD_BY_ALL, kind: 'history' } as const;
  return {
    name: HEARD_BY_ALL,
    kind: 'history',
    promise: 'what was posted is heard on every device, once, and in the same order',
    begin: (view) => ({
      finish() {
        const posted = view.operations.filter(({ f, outcome }) => f === 'do' && outcome === 'ok');
        const ears = devices.flatMap(({ id }) => {
          const heard = view.state<DeviceState>(id)?.heard;
          return heard === undefined ? [] : [{ id, heard }];
        });
        const [first] = ears;
        if (first === undefined || posted.length === 0)
          return { ...base, status: 'undecided', message: 'nothing was posted, or nobody is there to have heard it' };
        for (const { id, heard } of ears) {
          const known = new Set(heard);
          const missed = posted.find(({ input }) => !known.has(String(input)));
          const sentence =
            missed !== undefined
              ? `${id} has never heard ${String(missed.input)}`
              : known.size < heard.length
                ? `${id} has heard something twice`
                : heard.some((message, i) => message !== first.heard[i])
                  ? `${id} has heard things in another order than ${first.id}`
                  : undefined;
          if (sentence === undefined) continue;
          const operations = missed === undefined ? [] : [missed.id];
          return { ...base, status: 'violated', message: sentence, witness: { sentence, at: view.end, operations } };
        }
        return { ...base, status: 'held', message: `${posted.length} messages, heard by ${ears.length} devices` };
      },
    }),
  };
};

export const somebodyHears = ({ devices }: LiveChannel): Check =>
  sometimes(
    'a message is heard',
    ({ metrics }) => devices.some(({ id }) => metrics.counter(id, 'messages').value > 0),
    {
      roles: ['device'],
    },
  );
