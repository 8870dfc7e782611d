/**
 * A multi-region caller ID service, which shows who is calling and how many users have reported the number as spam.
 *
 * ```text
 * phones → front → look-up ┬→ cache
 *                          └→ directory ⇄ the directories of the other regions
 * ```
 *
 * Lookups are frequent, reports are rare, and every region accepts reports independently. When a number calls half the
 * country, several regions report it concurrently. A merged set keeps all the reports, whereas last-write-wins keeps
 * only one region's. A phone's result can be as stale as the cache TTL.
 */
import { checkOptions, oneOf, wholeNumber } from '../../sim/index.ts';
import type { Duration, NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import { leastConnections } from '../balancer/least-connections.ts';
import { loadBalancer } from '../balancer/load-balancer.ts';
import { cacheServer } from '../cache/cache-server.ts';
import { lru } from '../cache/lru.ts';
import { singleCache } from '../cache/single-cache.ts';
import type { MultiPrimaryState } from '../multi-primary/cells.ts';
import type { ConflictPolicy } from '../multi-primary/conflict-policy.ts';
import { lwwValues } from '../multi-primary/lww-values.ts';
import { mergedSet } from '../multi-primary/crdt-policies.ts';
import { multiPrimary } from '../multi-primary/multi-primary.ts';
import type { MultiPrimaryProtocol } from '../multi-primary/settings.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { serverNode } from '../server/server.ts';

export interface CallerIdentificationOptions {
  /**
   * The number of regions, at least 1. Each has a lookup server, a cache and a directory replica.
   * @defaultValue `3`
   */
  readonly regions?: number;
  /**
   * How concurrent spam reports from different regions are resolved.
   * @defaultValue `'merged'`
   */
  readonly marks?: 'merged' | 'last-write-wins';
  /**
   * The cache TTL, which bounds how stale a phone's result can be. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly shownFor?: Duration;
}

const OPTIONS: OptionFields<CallerIdentificationOptions> = { regions: true, marks: true, shownFor: true };

export interface CallerIdentification {
  /** The entry point for phones. Reading a number returns the users who reported it, and writing reports it. */
  readonly front: NodeRef<ComponentProtocol>;
  readonly caches: readonly NodeRef[];
  readonly directories: readonly NodeRef[];
  /** Returns all spam reports that a directory replica holds, sorted by number. */
  readonly marksIn: (directory: MultiPrimaryState) => readonly Mark[];
}

/** A phone number and the user who reported it. */
type Mark = readonly [number: string, by: string | number];

/**
 * Limits on concurrency and queue time. Without them, a traffic spike would keep the directory busy with requests that
 * the phones have long abandoned.
 */
const BOUNDED = { threads: 50, maxQueueTime: '500ms' };

/**
 * Creates a caller ID service with a load balancer and, in each region, a server, a cache and a multi-primary replica.
 * Each spam report counts once in every region. See the `caller-id*` scenarios.
 * @throws ConfigError if an option is invalid.
 */
export function callerIdentification(
  world: Pick<WorldBuilder, 'refs' | 'node'>,
  options: CallerIdentificationOptions = {},
): CallerIdentification {
  checkOptions(options, OPTIONS, 'callerIdentification');
  const { marks = 'merged', shownFor: ttl = '1s' } = options;
  const regions = wholeNumber(options.regions ?? 3, 'callerIdentification.regions');
  const isMerged = oneOf(marks, ['merged', 'last-write-wins'], 'callerIdentification.marks') === 'merged';

  const policy: ConflictPolicy = isMerged ? mergedSet() : lwwValues();
  const nodes = world.refs<MultiPrimaryProtocol>('directory', regions);
  const parts = nodes.map((directory, i) => {
    const region = `region-${i + 1}`;
    const role = directory.id;
    world.node(directory, {
      actor: multiPrimary({ nodes, policy, writes: 'element', serviceTime: '2ms', role }),
      region,
    });
    const kept = cacheServer({ capacity: 10_000, policy: lru(), ttl, tokens: 'exclusive', tokenFor: '100ms' });
    const cache = world.node(`cache${i + 1}`, { actor: kept, region });
    const calls = [{ target: directory as NodeRef, cached: { tier: singleCache(cache), maxWait: '100ms' } }];
    const lookUp = world.node(`look-up${i + 1}`, { ...serverNode({ servers: 4, ...BOUNDED, calls }), region });
    return { cache, lookUp };
  });

  // A report has an idempotency key, so it can be retried in another region after a timeout.
  const balancer = loadBalancer({
    backends: parts.map(({ lookUp }) => lookUp),
    policy: leastConnections(),
    idempotent: ['ask'],
    timeout: '300ms',
  });
  const front = world.node('front', { actor: balancer });
  return {
    front,
    caches: parts.map(({ cache }) => cache),
    directories: nodes,
    marksIn: ({ cells }) => marksUnder(policy, cells),
  };
}

function marksUnder(policy: ConflictPolicy, cells: MultiPrimaryState['cells']): readonly Mark[] {
  return Object.keys(cells)
    .toSorted()
    .flatMap((number) => {
      const { value } = policy.value(cells[number]?.state);
      return Array.isArray(value) ? value.map((by: string | number): Mark => [number, by]) : [];
    });
}
