/**
 * Validates how quickly a resolver's clients get a new answer, against the closed form (10 seeds × 30 resolvers × 40
 * changes).
 */
import { describe, test } from '@jest/globals';
import { constant, ms, s, type NodeRef } from '../../../sim/index.ts';
import { client, failoverRouting, nameServer, openLoop, resolver } from '../../../models/index.ts';
import type { NameServerState, ResolverProtocol, ResolverState } from '../../../models/index.ts';
import { World } from '../../../sim/world/world.ts';
import { drive } from '../../support/bare-world.ts';
import { judge, seedsFor } from '../oracle-table.ts';

const TTL = 100;
const RESOLVERS = 30;
const CHANGES = 40;

/**
 * Returns the fraction of resolvers that still return the old address `after` seconds after a change, with `load`
 * queries per TTL.
 */
function oldAnswers(load: number, after: number, seed: string): number {
  const world = new World({ seed });
  world.links({ latency: constant(ms(1)) });
  const records = ['a', 'b'].map((id) => ({ target: { id, index: 0 } as NodeRef }));
  const zone = { shop: { records, routing: failoverRouting(), ttl: s(TTL) } };
  const names = world.node('names', { actor: nameServer({ zone }) });
  for (let i = 0; i < RESOLVERS; i++) {
    const target = world.node(`r${i}`, { actor: resolver({ servers: [names] }) });
    const workload = openLoop({ rate: load / TTL });
    const operation = () => ({ message: 'resolve', payload: { name: 'shop', from: '' } }) as const;
    world.node(`c${i}`, { actor: client<ResolverProtocol>({ target, workload, operation, record: false }) });
  }
  let old = 0;
  for (let change = 1; change <= CHANGES; change++) {
    const at = s(change * 3 * TTL);
    drive(world, at);
    const isOut = change % 2 === 1;
    (world.named('names').state as NameServerState).drained['a'] = isOut;
    drive(world, at + s(after));
    for (let i = 0; i < RESOLVERS; i++) {
      const known = (world.named(`r${i}`).state as ResolverState).answers.get('shop ');
      if (known !== undefined && known.expires > world.now && known.addresses[0]?.id === (isOut ? 'a' : 'b')) old++;
    }
  }
  return old / RESOLVERS / CHANGES;
}

describe('[A2b] queries that still get the old address; also 3 per TTL, a quarter of a TTL later', () => {
  test.each([
    [1, 0],
    [10, 0],
    [10, 0.5],
    [3, 0.25],
  ])('%d queries per TTL, %d TTLs later', (load, share) => {
    const name = `[A2b] a=${load} s=${share}·TTL`;
    const figures = seedsFor(name, 10).map((seed) => oldAnswers(load, share * TTL, seed));
    judge([{ name, published: (load / (1 + load)) * (1 - share), figures, tolerance: 0.02 }]);
  });
});
