/** A manually driven world with a feed, gateways and devices. */
import { constant, us, type NodeRef } from '../../../sim/index.ts';
import {
  requestMix,
  client,
  connectionDirectory,
  device,
  kvStore,
  messageFeed,
  openLoop,
  pushGateway,
} from '../../../models/index.ts';
import type {
  ConnectionDirectoryOptions,
  DeviceOptions,
  DeviceProtocol,
  DeviceState,
  PushGatewayOptions,
  PushGatewayProtocol,
  ReceiptOptions,
} from '../../../models/index.ts';
import { World } from '../../../sim/world/world.ts';

interface LiveWorldOptions {
  readonly seed?: string;
  readonly devices?: number;
  readonly gateways?: number;
  readonly device?: Partial<DeviceOptions>;
  readonly gateway?: Partial<PushGatewayOptions>;
  /** The receipts to send to a store on the node `marks`. */
  readonly receipt?: Omit<ReceiptOptions, 'to'>;
  /**
   * The options of the presence directory.
   * @defaultValue No directory.
   */
  readonly directory?: ConnectionDirectoryOptions;
  /**
   * The number of messages per second.
   * @defaultValue `1`
   */
  readonly rate?: number;
}

export function liveWorld(options: LiveWorldOptions = {}) {
  const { seed = 'live', devices = 1, gateways = 2, rate = 1 } = options;
  const world = new World({ seed });
  world.links({ latency: constant(us(10)), transport: 'stream' });
  const feed = world.node('feed', { actor: messageFeed() });
  const refs = world.refs<PushGatewayProtocol>('g', gateways);
  const known = options.directory && {
    directory: world.node('directory', { actor: connectionDirectory(options.directory) }),
  };
  for (const ref of refs) world.node(ref, { actor: pushGateway({ feed, ...known, ...options.gateway }) });
  const listeners = world.refs<DeviceProtocol>('d', devices);
  const { receipt } = options;
  const receipts = receipt === undefined ? [] : [{ to: world.node('marks', { actor: kvStore() }), ...receipt }];
  const behaviour = device({ gateways: refs, channel: 'news', receipts, ...options.device });
  for (const ref of listeners) world.node(ref, { actor: behaviour });
  const operation = requestMix({ sideEffects: true, keys: ['news'] });
  world.node('author', { actor: client({ ...operation, target: feed, workload: openLoop({ rate }) }) });
  return {
    world,
    gateways: refs,
    directory: known?.directory as NodeRef,
    state: (ref: NodeRef | string) => world.named(typeof ref === 'string' ? ref : ref.id).state as DeviceState,
    count: (node: string, name: string): number => world.metrics.counter(node, name).value,
    posted: () => world.history.operations.filter(({ outcome }) => outcome === 'ok').map(({ input }) => String(input)),
  };
}
