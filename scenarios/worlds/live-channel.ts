/**
 * A message channel, two gateways, and devices that must receive every message promptly. Variants differ in how devices
 * listen and how they reconnect.
 */
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import {
  fixedBackoff,
  ms,
  s,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type RunView,
} from '../../sim/index.ts';
import {
  requestMix,
  client,
  connectionDirectory,
  device,
  messageFeed,
  openLoop,
  pushGateway,
  type ConnectionDirectoryOptions,
  type DeviceOptions,
  type DeviceProtocol,
  type DeviceState,
  type PushGatewayOptions,
  type PushGatewayProtocol,
} from '../../models/index.ts';
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface LiveChannel {
  readonly devices: readonly NodeRef[];
  readonly gateways: readonly NodeRef[];
}

export interface LiveChannelOptions extends BuildContext {
  /** The number of messages per second. */
  readonly rate: number;
  readonly devices: number;
  readonly device: Omit<DeviceOptions, 'channel' | 'gateways'>;
  readonly gateway?: Omit<PushGatewayOptions, 'feed'>;
  /** How long before the end of the run the last message is posted. */
  readonly quiet: Duration;
  /**
   * Options for `directory`, to which the gateways report their connections.
   * @defaultValue No directory.
   */
  readonly directory?: ConnectionDirectoryOptions;
  /**
   * The time after startup at which every second device disconnects.
   * @defaultValue Never.
   */
  readonly leaveAfter?: Duration;
}

/** Adds `feed`, the gateways g1 and g2, devices d1… and `author`. */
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
      ...requestMix({ sideEffects: true, keys: ['news'] }),
      target: feed,
      workload: openLoop({ rate, from: s(1), until }),
      timeout: ms(300),
      retry: fixedBackoff({ attempts: 20, base: ms(200), cap: ms(200) }),
    }),
  });
  return { devices, gateways };
}

/** The title of the delivery check. */
export const RECEIVED_BY_ALL = 'every device receives each message once, in order';

/**
 * A subscription starts at the next message, so a device is owed only those that are posted after it has its first
 * position. A device that never gets one is owed all messages.
 */
export const receivedByAll = ({ devices }: LiveChannel): Check => ({
  name: RECEIVED_BY_ALL,
  kind: 'history',
  promise: 'every device receives each posted message exactly once, and all in the same order',
  watches: () => devices.map(({ id }) => id),
  begin(view) {
    const subscribedAt = new Map<string, Micros>();
    return {
      handled({ id }) {
        if (!subscribedAt.has(id) && view.state<DeviceState>(id)?.position !== undefined)
          subscribedAt.set(id, view.now);
      },
      finish: () => ({ check: RECEIVED_BY_ALL, kind: 'history', ...evaluateDelivery(view, devices, subscribedAt) }),
    };
  },
});

function evaluateDelivery(
  view: RunView,
  devices: readonly NodeRef[],
  subscribedAt: ReadonlyMap<string, Micros>,
): CheckOutcome {
  const posted = view.operations.filter(({ f, outcome }) => f === 'do' && outcome === 'ok');
  const listeners = devices.flatMap(({ id }) => {
    const heard = view.state<DeviceState>(id)?.heard;
    return heard === undefined ? [] : [{ id, heard }];
  });
  const [longest] = listeners.toSorted((a, b) => b.heard.length - a.heard.length);
  if (longest === undefined || posted.length === 0) return unevaluated('no message was posted, or no device is up');
  for (const { id, heard } of listeners) {
    const known = new Set(heard);
    const from = subscribedAt.get(id) ?? 0;
    const missed = posted.find(({ input, invokedAt }) => invokedAt >= from && !known.has(String(input)));
    const next = missed && posted.find((op) => op.id > missed.id && known.has(String(op.input)));
    const offset = longest.heard.indexOf(heard[0] ?? '');
    const sentence =
      missed !== undefined
        ? `${id} never received ${String(missed.input)}${next === undefined ? '' : `, but did receive ${String(next.input)}`}`
        : known.size < heard.length
          ? `${id} received a message twice`
          : heard.some((message, i) => message !== longest.heard[offset + i])
            ? `${id} received messages in a different order than ${longest.id}`
            : undefined;
    if (sentence === undefined) continue;
    const operations = missed === undefined ? [] : [missed.id];
    return violated(sentence, { at: view.end, operations, nodes: [id] });
  }
  if (longest.heard.length === 0) return unevaluated('no device subscribed before the last message');
  const isAnyLate = listeners.some(({ heard }) => heard.length < posted.length);
  const owed = isAnyLate ? 'messages since they subscribed' : `${posted.length} messages`;
  return held(`${listeners.length} devices received all ${owed}`);
}

export const messageReceived = ({ devices }: LiveChannel): Check =>
  someCount('a message is received', devices, 'messages', { roles: ['device'] });
