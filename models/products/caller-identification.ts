/**
 * Caller identification: who is calling, and how many have marked the number as spam, while the phone still rings.
 *
 *     phones → front → look-up ┬→ cache
 *                              └→ directory ⇄ the directories of the other regions
 *
 * Everybody looks up, few mark, and every region takes marks by itself. So two regions can mark one number at the same time, as they do when it calls half the
 * country: a set of those who have marked it takes both; a list that is written whole keeps the last one's. What a phone shows may be as old as the cache allows.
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
import { mergedSet } from '../multi-primary/merged.ts';
import { multiPrimary } from '../multi-primary/multi-primary.ts';
import type { MultiPrimaryProtocol } from '../multi-primary/settings.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { serverNode } from '../server/server.ts';

export interface CallerIdentificationOptions {
  /** Each has a look-up server, a cache and a directory. At least 1. Default 3. */
  readonly regions?: number;
  /** What becomes of marks that two regions take at the same time. Default `merged`. */
  readonly marks?: 'merged' | 'last-write-wins';
  /** How old may be what a phone shows, above 0. Default 1 s. */
  readonly shownFor?: Duration;
}

const OPTIONS: OptionFields<CallerIdentificationOptions> = { regions: true, marks: true, shownFor: true };

export interface CallerIdentification {
  /** What phones ask: a read of a number gives who has marked it, a write marks it. */
  readonly front: NodeRef<ComponentProtocol>;
  readonly caches: readonly NodeRef[];
  readonly directories: readonly NodeRef[];
  /** Every mark that a directory knows, by number; ascending. */
  readonly marksIn: (directory: MultiPrimaryState) => readonly Mark[];
}

/** The number, and who has marked it. */
type Mark = readonly [number: string, by: string | number];

/** A crowd waits before the directory, not in it, and no longer than a phone does: else it would be busy with them long after they have gone. */
const BOUNDED = { threads: 50, maxQueueTime: '500ms' };

/** Places its nodes. Throws ConfigError. */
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
    world.node(directory, { actor: multiPrimary({ nodes, policy, writes: 'element', service: '2ms', role }), region });
    const kept = cacheServer({ capacity: 10_000, policy: lru(), ttl, tokens: 'exclusive', tokenFor: '100ms' });
    const cache = world.node(`cache${i + 1}`, { actor: kept, region });
    const calls = [{ target: directory as NodeRef, cached: { tier: singleCache(cache), patience: '100ms' } }];
    const lookUp = world.node(`look-up${i + 1}`, { ...serverNode({ servers: 4, ...BOUNDED, calls }), region });
    return { cache, lookUp };
  });

  // A mark has a name, so it may be made in a second region when the first one is silent.
  const balancer = loadBalancer({
    backends: parts.map(({ lookUp }) => lookUp),
    policy: leastConnections(),
    idempotent: ['ask'],
    deadline: '300ms',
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
