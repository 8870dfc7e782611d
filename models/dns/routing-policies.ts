/**
 * DNS routing policies, which select the records for an answer. A policy chooses among the healthy records as if the
 * others did not exist. This matches Route 53, which chooses again if the chosen record is unhealthy.
 */
import { checkOptions, ConfigError, numberWithin, wholeNumber } from '../../sim/internal.ts';
import type { NodeRef, OptionFields, RandomStream } from '../../sim/index.ts';

export interface AddressRecord {
  /** The node that the record points to. */
  readonly target: NodeRef;
  /**
   * The name of the record's set, like a Route 53 record with several values. A policy sees the first record of each set,
   * and the answer lists all healthy records of the chosen sets.
   * @defaultValue The record is a set of its own.
   */
  readonly set?: string;
  /** The region of the target, for latency, proximity and geolocation routing. */
  readonly region?: string;
  /**
   * The relative weight for weighted routing, from 0 to 255. Records with weight 0 are used only if there are no
   * others.
   * @defaultValue `1`
   */
  readonly weight?: number;
  /**
   * The bias for proximity routing, from −99 to 99. A positive bias makes the region count as closer, so it gets more
   * traffic.
   * @defaultValue `0`
   */
  readonly bias?: number;
  /**
   * Whether health checks apply to the record. If false, it always counts as healthy.
   * @defaultValue `true`
   */
  readonly checked?: boolean;
}

export interface RoutingPolicy {
  readonly name: string;
  /** Returns the records for a client in the region `from`, in order of preference. `records` is not empty. */
  choose(records: readonly AddressRecord[], from: string, random: RandomStream): readonly AddressRecord[];
}

/** A table of latencies or distances, indexed by the client's region and then by the record's region. */
export type RegionMatrix = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** Returns the first record with the smallest value. */
function least(records: readonly AddressRecord[], figure: (record: AddressRecord) => number): AddressRecord[] {
  let [best] = records as readonly [AddressRecord];
  for (const record of records) if (figure(record) < figure(best)) best = record;
  return [best];
}

const between = (figures: RegionMatrix, from: string, { region = '' }: AddressRecord): number =>
  figures[from]?.[region] ?? Infinity;

/** Creates a weighted routing policy, which picks a record with probability proportional to its weight. */
export const weightedRouting = (): RoutingPolicy => ({
  name: 'weighted',
  choose(records, _from, random) {
    const weights = records.map(({ weight = 1 }) => weight);
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    if (total === 0) return [random.pick(records)];
    let left = random.next() * total;
    return [records.find((_, i) => (left -= weights[i] as number) < 0) ?? (records.at(-1) as AddressRecord)];
  },
});

/** Creates a latency-based routing policy, which picks the region with the lowest latency in a table. */
export const latencyRouting = (latencies: RegionMatrix): RoutingPolicy => ({
  name: 'latency',
  choose: (records, from) => least(records, (record) => between(latencies, from, record)),
});

/** Creates a routing policy that picks a record in the client's region if there is one. Ties are broken by weight. */
export function nearestRouting(): RoutingPolicy {
  const weighted = weightedRouting();
  return {
    name: 'nearest',
    choose(records, from, random) {
      const local = records.filter(({ region }) => region === from);
      return weighted.choose(local.length > 0 ? local : records, from, random);
    },
  };
}

/**
 * Creates a geoproximity routing policy, which picks the nearest region. A positive bias b multiplies the distance by 1
 * − b/100, and a negative one by 1/(1 + b/100).
 */
export const proximityRouting = (distances: RegionMatrix): RoutingPolicy => ({
  name: 'proximity',
  choose: (records, from) =>
    least(records, (record) => {
      const { bias = 0 } = record;
      return between(distances, from, record) * (bias > 0 ? 1 - bias / 100 : 1 / (1 + bias / 100));
    }),
});

/** Creates an active-passive failover routing policy, which picks the first healthy record in the list. */
export const failoverRouting = (): RoutingPolicy => ({
  name: 'failover',
  choose: ([first]) => [first as AddressRecord],
});

/**
 * Creates a geolocation routing policy, which picks the record in the client's region, or else a record without a
 * region. Requests never go to another region, which supports data residency.
 */
export const geolocationRouting = (): RoutingPolicy => ({
  name: 'geolocation',
  choose(records, from) {
    const own = records.find(({ region }) => region === from) ?? records.find(({ region }) => region === undefined);
    return own === undefined ? [] : [own];
  },
});

export interface MultivalueOptions {
  /**
   * The maximum number of addresses in an answer, at least 1.
   * @defaultValue `8`
   */
  readonly max?: number;
}

const MULTIVALUE_OPTIONS: OptionFields<MultivalueOptions> = { max: true };

/**
 * Creates a multivalue routing policy, which returns several addresses in random order so that clients can fail over
 * themselves.
 * @throws ConfigError if an option is invalid.
 */
export function multivalueRouting(options: MultivalueOptions = {}): RoutingPolicy {
  checkOptions(options, MULTIVALUE_OPTIONS, 'multivalueRouting');
  const most = wholeNumber(options.max ?? 8, 'multivalueRouting.max');
  return {
    name: 'multivalue',
    choose: (records, _from, random) => random.shuffle([...records]).slice(0, most),
  };
}

/** @throws ConfigError for `field` if the record is invalid. */
export function checkRecord({ target, weight = 1, bias = 0 }: AddressRecord, field: string): void {
  if (typeof target?.id !== 'string') throw new ConfigError(`${field}.target`, target, 'a node');
  numberWithin(weight, `${field}.weight`, { min: 0, max: 255 }, 'a weight');
  numberWithin(bias, `${field}.bias`, { min: -99, max: 99 }, 'a bias');
}
