/**
 * Key ranges and their preference lists (Dynamo, sections 4.2, 4.3 and 6.2).
 *
 * The key space is divided into a fixed number of equal ranges, each placed on the ring as a unit (Dynamo's strategy
 * 3). The range is the unit of comparison and transfer, and has its own Merkle tree.
 *
 * A range's preference list contains all members in ring order, each once regardless of its virtual nodes. The first N
 * are the owners, and the rest are fallback nodes. With zones (data centres), members of a zone that is already in the
 * list are deferred until every zone is represented.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { hashRing } from '../hashing/hash-ring.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import type { Placement } from '../hashing/placement.ts';

/** The separator after a partition key. Keys with the same prefix before it are in the same partition. */
export const PARTITION_END = '\0';

/** Returns the range that contains a key, from 0 to `ranges` − 1. */
export function rangeOf(key: string, ranges: number): number {
  const end = key.indexOf(PARTITION_END);
  return Math.floor((murmur3(end < 0 ? key : key.slice(0, end)) / 2 ** 32) * ranges);
}

/** Returns the preference list of `key`: all members in ring order, spread over zones. */
export function preferenceList(ring: Placement, key: string, zoneOf: (member: string) => string): readonly string[] {
  const list: string[] = [];
  let left = ring.owners(key, ring.members.length);
  while (left.length > 0) {
    const zones = new Set<string>();
    const passedOver: string[] = [];
    for (const member of left) {
      const zone = zoneOf(member);
      if (zones.has(zone)) passedOver.push(member);
      else list.push(member);
      zones.add(zone);
    }
    left = passedOver;
  }
  return list;
}

/**
 * Returns all members, of which the first `replicas` are spread over as many regions as possible, and then over as many
 * zones. Among equals, zones with different names are preferred, because a zone outage affects that name in all regions.
 */
export function regionalList(
  ring: Placement,
  key: string,
  replicas: number,
  { regions, zones }: Readonly<Record<'regions' | 'zones', Readonly<Record<string, string>>>>,
): readonly string[] {
  const left = [...ring.owners(key, ring.members.length)];
  const owners: string[] = [];
  function crowding(member: string): number {
    const inRegion = owners.filter((owner) => regions[owner] === regions[member]);
    const inZone = (among: readonly string[]): number => among.filter((owner) => zones[owner] === zones[member]).length;
    return (inRegion.length * replicas + inZone(inRegion)) * replicas + inZone(owners);
  }
  while (owners.length < replicas && left.length > 0) {
    const costs = left.map(crowding);
    owners.push(...left.splice(costs.indexOf(Math.min(...costs)), 1));
  }
  return [...owners, ...left];
}

export interface RangePlacement {
  readonly ranges: number;
  /** The preference list of each range. */
  readonly lists: readonly (readonly string[])[];
}

/** Returns the members in order of preference for a key: either all of them, or only its replicas. */
export type ListOf = (ring: Placement, key: string) => readonly string[];

interface RangeOptions {
  /** The number of key ranges. */
  readonly ranges: number;
  /** The number of virtual nodes per ring member. */
  readonly virtualNodes: number;
}

export interface RangePlacementOptions extends RangeOptions {
  /** Returns the zone or data centre of a member. */
  readonly zoneOf: (member: string) => string;
}

const RANGE_PLACEMENT_OPTIONS: OptionFields<RangePlacementOptions> = {
  ranges: 'a number of ranges',
  virtualNodes: 'a number of virtual nodes',
  zoneOf: "a function from a member's name to its zone",
};

/**
 * Creates a memoised function that returns the preference lists of all ranges for a ring. The ring is given as its
 * members' names, separated by spaces (membership.ts).
 * @throws ConfigError if an option is invalid.
 */
export function rangePlacements(options: RangePlacementOptions): (ring: string) => RangePlacement {
  checkOptions(options, RANGE_PLACEMENT_OPTIONS, 'rangePlacements');
  return placementsBy((ring, key) => preferenceList(ring, key, options.zoneOf), options);
}

/** Like `rangePlacements`, but builds each list with `listOf`. */
export function placementsBy(listOf: ListOf, { ranges, virtualNodes }: RangeOptions): (ring: string) => RangePlacement {
  const known = new Map<string, RangePlacement>();
  return (ring) => {
    let placement = known.get(ring);
    if (placement === undefined) {
      const circle = hashRing({ members: ring.split(' '), virtualNodes });
      const lists = Array.from({ length: ranges }, (_, range) => listOf(circle, `range ${range}`));
      known.set(ring, (placement = { ranges, lists }));
    }
    return placement;
  };
}
