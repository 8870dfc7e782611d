/**
 * Zones, regions, and the settings of the links between them.
 *
 * A link's settings are the defaults, overridden by those for its relation (between zones or regions), overridden by
 * those for the specific pair. The default latencies are typical of current data centres: a median of 250 µs within a
 * zone, 800 µs between zones and 40 ms between regions, each log-normal with a light tail.
 */
import { ConfigError } from '../../base/errors.ts';
import { numberWithin } from '../../base/numbers.ts';
import { oneOf } from '../../base/one-of.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { sourceLine } from '../../base/source-line.ts';
import { ms, parseDuration, us, type Duration } from '../../base/time.ts';
import { logNormal } from '../../random/distribution.ts';
import type { Distribution } from '../../random/distribution-spec.ts';
import { compile } from '../../random/sampler.ts';
import type { NodeRef } from '../actors/actor.ts';
import { actorWarning, type ActorWarning } from '../guards/actor-warning.ts';
import { isPlain, type LinkSettings } from './link.ts';
import type { Node } from '../nodes/node.ts';

/** The latency, reliability, bandwidth and transport of network links. */
export interface LinkOptions {
  /**
   * The one-way latency.
   * @defaultValue Log-normal, with a median of 250 µs within a zone, 800 µs between zones and 40 ms between regions.
   */
  readonly latency?: Distribution;
  /**
   * The probability of packet loss, from 0 to 1. A stream retransmits lost packets.
   * @defaultValue `0`
   */
  readonly loss?: number;
  /**
   * The probability that a datagram arrives twice, from 0 to 1.
   * @defaultValue `0`
   */
  readonly duplicate?: number;
  /**
   * The probability that a datagram is delayed by up to `reorderWindow`, from 0 to 1.
   * @defaultValue `0`
   */
  readonly reorder?: number;
  /**
   * The maximum extra delay of a reordered datagram.
   * @defaultValue 10 ms.
   */
  readonly reorderWindow?: Duration;
  /**
   * The bandwidth of each link.
   * @defaultValue No limit.
   */
  readonly bytesPerSecond?: number;
  /**
   * The transport: unreliable `datagram` like UDP, or ordered, reliable `stream` like TCP. `udp` and `tcp` mean the same.
   * @defaultValue `'datagram'`
   */
  readonly transport?: 'datagram' | 'stream' | 'udp' | 'tcp';
  /**
   * The way in which calls share a stream link. `multiplexed`: all messages use one ordered connection, so a lost
   * packet delays everything behind it. `pooled`: each call has its own connection, and only one-way messages keep
   * their order.
   * @defaultValue `'multiplexed'`
   */
  readonly connections?: 'multiplexed' | 'pooled';
  /**
   * Whether a caller's connection is reset at once when its peer's machine crashes, as behind a proxy that watches the
   * machine. Otherwise the caller waits until its timeout, or until the machine has booted again.
   * @defaultValue `false`
   */
  readonly resetOnCrash?: boolean;
}

/** The options of `world.links`: settings for all links, with overrides. */
export interface NetworkOptions extends LinkOptions {
  /**
   * Overrides for links between zones of the same region.
   * @defaultValue None.
   */
  readonly betweenZones?: LinkOptions;
  /**
   * Overrides for links between regions.
   * @defaultValue None.
   */
  readonly betweenRegions?: LinkOptions;
  /**
   * Overrides for the links between two named regions, in both directions.
   * @defaultValue None.
   */
  readonly regions?: readonly (LinkOptions & { readonly between: readonly [string, string] })[];
  /**
   * Overrides for single directed links.
   * @defaultValue None.
   */
  readonly pairs?: readonly (LinkOptions & { readonly from: NodeRef; readonly to: NodeRef })[];
}

const LINK_OPTIONS: OptionFields<LinkOptions> = {
  latency: true,
  loss: true,
  duplicate: true,
  reorder: true,
  reorderWindow: true,
  bytesPerSecond: true,
  transport: true,
  connections: true,
  resetOnCrash: true,
};
const NETWORK_OPTIONS: OptionFields<NetworkOptions> = {
  ...LINK_OPTIONS,
  betweenZones: true,
  betweenRegions: true,
  regions: true,
  pairs: true,
};
const REGIONS = { ...LINK_OPTIONS, between: 'a list of two regions' };
const PAIR = { ...LINK_OPTIONS, from: 'the node that sends', to: 'the node that receives' };

/**
 * Validates network options.
 * @throws ConfigError if a field is unknown or missing.
 */
function checkNetwork({ betweenZones, betweenRegions, regions = [], pairs = [], ...options }: NetworkOptions): void {
  checkOptions(options, NETWORK_OPTIONS, 'links');
  if (betweenZones !== undefined) checkOptions(betweenZones, LINK_OPTIONS, 'links.betweenZones');
  if (betweenRegions !== undefined) checkOptions(betweenRegions, LINK_OPTIONS, 'links.betweenRegions');
  for (const [i, one] of regions.entries()) checkOptions(one, REGIONS, `links.regions[${i}]`);
  for (const [i, one] of pairs.entries()) checkOptions(one, PAIR, `links.pairs[${i}]`);
}

const DEFAULT_LATENCY = {
  zone: logNormal({ median: us(250), sigma: 0.25 }),
  region: logNormal({ median: us(800), sigma: 0.2 }),
  world: logNormal({ median: ms(40), sigma: 0.1 }),
} as const;

const probability = (value = 0, field: string): number =>
  numberWithin(value, field, { min: 0, max: 1 }, 'a probability');

/** Also accepts the names of the protocols, in any case. */
function transportOf(given: unknown = 'datagram'): LinkSettings['transport'] | undefined {
  const name = String(given).toLowerCase();
  if (name === 'stream' || name === 'tcp') return 'stream';
  return name === 'datagram' || name === 'udp' ? 'datagram' : undefined;
}

const lawOf = (options: LinkOptions): LinkSettings => {
  const bytesPerSecond = options.bytesPerSecond ?? Infinity;
  numberWithin(bytesPerSecond, 'links.bytesPerSecond', { above: 0, max: Infinity });
  const connections = oneOf(options.connections ?? 'multiplexed', ['multiplexed', 'pooled'], 'links.connections');
  const { resetOnCrash = false } = options;
  if (typeof resetOnCrash !== 'boolean') throw new ConfigError('links.resetOnCrash', resetOnCrash, 'true or false');
  const transport = transportOf(options.transport) ?? 'datagram';
  const law = {
    latency: compile(options.latency ?? DEFAULT_LATENCY.zone),
    loss: probability(options.loss, 'links.loss'),
    duplicate: probability(options.duplicate, 'links.duplicate'),
    reorder: probability(options.reorder, 'links.reorder'),
    reorderWindow: parseDuration(options.reorderWindow ?? ms(10), 'links.reorderWindow'),
    bytesPerSecond,
    transport,
    pooled: transport === 'stream' && connections === 'pooled',
    resetOnCrash,
    plain: false,
  };
  // Adding this field after a spread would create a hidden class for each call, which every send would then meet.
  law.plain = isPlain(law);
  return law;
};

export class Topology {
  /**
   * Returns true if a director may currently delay a message between two nodes, or a node's timer if both are the same.
   * The arguments are node indices, or −1 for the engine. Other events happen at their sampled times.
   */
  mayDelay: (from: number, to: number) => boolean = () => true;
  /** Whether any link is a stream. */
  hasStreams = false;
  private readonly unknownTransports: ActorWarning[] = [];
  /** The settings that only streams have, with their first use. */
  private readonly ofStreams = new Map<string, Error>();
  private options: NetworkOptions = {};
  /** The `regions` of each call of `set`. */
  private readonly regions: NonNullable<NetworkOptions['regions']>[] = [];
  private readonly laws = new Map<string, LinkSettings>();
  private pairs = new Map<string, LinkOptions>();
  private readonly places = new Map<string, number>();

  set(options: NetworkOptions): void {
    checkNetwork(options);
    const earlier = this.options;
    const betweenZones = { ...earlier.betweenZones, ...options.betweenZones };
    const betweenRegions = { ...earlier.betweenRegions, ...options.betweenRegions };
    this.options = { ...earlier, ...options, betweenZones, betweenRegions };
    if (options.regions !== undefined) this.regions.push([...options.regions]);
    for (const pair of options.pairs ?? []) {
      const key = `${pair.from.index}>${pair.to.index}`;
      this.pairs.set(key, { ...this.pairs.get(key), ...pair });
    }
    this.laws.clear();
    // Compile the settings now, so that invalid options fail while the scenario is being built.
    for (const part of [
      options,
      options.betweenZones,
      options.betweenRegions,
      ...(options.regions ?? []),
      ...(options.pairs ?? []),
    ]) {
      if (part === undefined) continue;
      this.hasStreams = lawOf(part).transport === 'stream' || this.hasStreams;
      this.watch(part);
    }
  }

  private watch({ transport, resetOnCrash, connections }: LinkOptions): void {
    if (transportOf(transport) === undefined) {
      const text = `links.transport '${transport}' is unknown: use 'stream' for TCP or 'datagram' for UDP`;
      this.unknownTransports.push(
        actorWarning('unknown-transport', String(transport), sourceLine(new Error(text)), text),
      );
    }
    if (this.hasStreams) return;
    if (resetOnCrash === true) this.ofStreams.getOrInsertComputed('links.resetOnCrash', () => new Error('a setting'));
    if (connections !== undefined)
      this.ofStreams.getOrInsertComputed('links.connections', () => new Error('a setting'));
  }

  /** The connections of async nodes are streams on any link. */
  mistakes(hasAsyncNodes: boolean): readonly ActorWarning[] {
    const ignored = [...this.ofStreams].flatMap(([field, site]) => {
      if (this.hasStreams || (hasAsyncNodes && field === 'links.resetOnCrash')) return [];
      const text = `${field} has no effect, because datagrams have no connection: set transport to 'stream'`;
      return actorWarning('ineffective-setting', field, sourceLine(site), text);
    });
    return [...this.unknownTransports, ...ignored];
  }

  /** True if any link has its own settings. Otherwise they follow from the zones and regions of its ends. */
  get hasPairs(): boolean {
    return this.pairs.size > 0;
  }

  get placeCount(): number {
    return this.places.size;
  }

  /** Returns the index of a combination of region and zone, counted from 0. */
  placeOf(region: string, zone: string): number {
    const name = `${region.length}:${region}/${zone}`;
    let place = this.places.get(name);
    if (place === undefined) this.places.set(name, (place = this.places.size));
    return place;
  }

  law(from: Node, to: Node): LinkSettings {
    const pair = this.pairs.size === 0 ? undefined : this.pairs.get(`${from.index}>${to.index}`);
    if (pair !== undefined) return lawOf({ ...this.between(from, to), ...pair });
    const key = from.region !== to.region ? `r:${from.region}>${to.region}` : from.zone !== to.zone ? 'zones' : 'zone';
    let law = this.laws.get(key);
    if (law === undefined) this.laws.set(key, (law = lawOf(this.between(from, to))));
    return law;
  }

  private between(from: Node, to: Node): LinkOptions {
    const base: LinkOptions = this.options;
    if (from.region !== to.region) {
      const named = this.betweenNamed(from.region, to.region);
      return { ...base, latency: DEFAULT_LATENCY.world, ...this.options.betweenRegions, ...named };
    }
    if (from.zone !== to.zone) {
      return { ...base, latency: base.latency ?? DEFAULT_LATENCY.region, ...this.options.betweenZones };
    }
    return base;
  }

  /** Merges the overrides for two different regions. Each call contributes its first entry for them. */
  private betweenNamed(from: string, to: string): LinkOptions {
    const entries = this.regions.flatMap(
      (list) => list.find(({ between: [x, y] }) => (x === from && y === to) || (y === from && x === to)) ?? [],
    );
    return Object.assign({}, ...entries);
  }
}
