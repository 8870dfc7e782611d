/** Validates two cache tiers against closed forms for origin load and edge hit ratio, including tiers that are full. */
import { describe, test } from '@jest/globals';
import { RandomStream, s } from '../../../sim/index.ts';
import { requestMix, client, lru, openLoop, zipf, type Zipf } from '../../../models/index.ts';
import { ResponseStore, storedResponse } from '../../../models/cdn/response-store.ts';
import { drive } from '../../support/bare-world.ts';
import { judge, seedsFor } from '../oracle-table.ts';
import { cdnWorld } from './cdn-world.ts';

const TTL = 1_000;

interface Tiers {
  /** The requests that reach the origin per TTL. */
  readonly origin: number;
  readonly edgeHits: number;
}

/** Simulates one resource for `times` TTLs, with `load` Poisson requests per TTL at each edge. */
function tiers(edges: number, load: number, shield: boolean, seed: string, times: number): Tiers {
  const cdn = cdnWorld({ edges, shield, seed, headers: { 'cache-control': `max-age=${TTL}` } });
  for (const [i, target] of cdn.edges.entries()) {
    const workload = openLoop({ rate: load / TTL });
    cdn.world.node(`r${i}`, { actor: client({ ...requestMix({ reads: 1 }), target, workload, record: false }) });
  }
  drive(cdn.world, s(times * TTL));
  const total = (name: string): number => cdn.edges.reduce((sum, { id }) => sum + cdn.count(id, name), 0);
  const hits = total('hits');
  return { origin: cdn.count('origin', 'requests') / times, edgeHits: hits / (hits + total('misses')) };
}

describe('[A3b] requests that reach the origin per TTL; also 4 edges with load 3', () => {
  test.each([
    [10, 0.1],
    [10, 1],
    [10, 10],
    [4, 3],
  ])('%d edges, load %d', (edges, load) => {
    const times = Math.ceil(2_000 / (edges * Math.min(1, load)));
    const run = (shield: boolean) =>
      seedsFor(`[A3b] K=${edges} a=${load}`, 10).map((seed) => tiers(edges, load, shield, seed, times));
    const shielded = run(true);
    const behind = edges * load;
    const name = `[A3b] K=${edges} a=${load}`;
    const hitRatio = 1 - (1 + (edges - 1) * (1 - Math.exp(-load))) / (1 + behind);
    judge([
      {
        name: `${name} alone`,
        published: behind / (1 + load),
        figures: run(false).map(({ origin }) => origin),
        tolerance: 0.02,
      },
      {
        name: `${name} shield`,
        published: behind / (1 + behind),
        figures: shielded.map(({ origin }) => origin),
        tolerance: 0.02,
      },
      {
        name: `${name} edge hits`,
        published: hitRatio,
        figures: shielded.map(({ edgeHits }) => edgeHits),
        tolerance: 0.02,
      },
    ]);
  });
});

/** Returns the hit ratio of the edges, and the shield's hit ratio for their misses. */
function fullTiers(law: Zipf, seed: string, requests: number): { readonly edge: number; readonly shield: number } {
  const random = new RandomStream(seed, 'references');
  const tier = (capacity: number) => {
    const pages = new ResponseStore(capacity, lru(), 0);
    return { pages, table: pages.empty() };
  };
  const shield = tier(2_000);
  const edges = Array.from({ length: 4 }, () => tier(500));
  const terms = { age: 0, lifetime: Number.MAX_SAFE_INTEGER, staleWhileRevalidate: 0, staleIfError: 0 };
  const page = storedResponse({}, { status: 200, headers: {} }, terms, 0);
  const has = ({ pages, table }: ReturnType<typeof tier>, url: string): boolean => {
    if (pages.find(table, url, {}, 0) !== undefined) return true;
    pages.store(table, url, page, random);
    return false;
  };
  const warmUp = requests / 10;
  const count = { edge: 0, shield: 0, asked: 0 };
  for (let i = 0; i < warmUp + requests; i++) {
    const url = `/${law.sample(random)}`;
    const atEdge = has(edges[random.int(4)] as ReturnType<typeof tier>, url);
    const atShield = !atEdge && has(shield, url);
    if (i < warmUp) continue;
    if (atEdge) count.edge++;
    else count.asked++;
    if (atShield) count.shield++;
  }
  return { edge: count.edge / requests, shield: count.shield / count.asked };
}

describe('[A3c] 10,000 pages, 4 edges that hold 500, a shield that holds 2,000', () => {
  test.each([
    [0.8, 0.332, 0.342],
    [1, 0.587, 0.427],
  ])('popularity with exponent %d', (exponent, edge, shield) => {
    const law = zipf(10_000, exponent);
    const found = seedsFor(`[A3c] ${exponent}`, 4).map((seed) => fullTiers(law, seed, 100_000));
    judge([
      { name: `[A3c] α=${exponent} edge hits`, published: edge, figures: found.map((one) => one.edge), absolute: 0.01 },
      {
        name: `[A3c] α=${exponent} shield hits`,
        published: shield,
        figures: found.map((one) => one.shield),
        absolute: 0.01,
      },
    ]);
  });
});
