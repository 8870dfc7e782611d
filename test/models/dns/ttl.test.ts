/** The caching rules of the RFCs, as cases. No real resolver runs here. */
import { expect, test } from '@jest/globals';
import { namedAddress, resolver } from '../../../models/index.ts';
import { constant, defineActor, ms, reject, s } from '../../../sim/index.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';

/** Resolves a name at each of `seconds`. `zone` gives the name server's behaviour at a time: a TTL, `silent` or an error code. */
function lookups(seconds, zone, { chain = 1, connects = false, ...options } = {}) {
  const world = new World({ seed: 'ttl' });
  world.links({ latency: constant(ms(1)) });
  const add = (id, parts) => world.node(id, { actor: defineActor({ role: id, init: () => ({}), ...parts }) });
  const { id, index } = add('site', { on: { get: () => 'page' } });
  const queries = [];
  const seen = [];
  function* resolve(_, ctx) {
    queries.push(Math.round(world.now / s(1)));
    const behaviour = zone(queries.at(-1));
    if (behaviour === 'silent') yield* ctx.sleep(s(1000));
    if (typeof behaviour === 'string') throw reject(behaviour, behaviour);
    return { addresses: [{ id, index }], ttl: s(behaviour) };
  }
  let target = add('names', { flows: { resolve } });
  for (let i = 0; i < chain; i++) target = world.node(`r${i}`, { actor: resolver({ servers: [target], ...options }) });
  if (connects)
    target = world.node('shop', {
      actor: namedAddress({ name: 'shop', resolver: target, region: 'eu', connectedFor: '1s' }),
    });
  const actor = runner(function* (ctx) {
    for (const second of seconds) {
      yield* ctx.sleep(s(second) - world.now);
      try {
        const reply = yield* ctx.call(
          target,
          connects ? 'get' : 'resolve',
          { name: 'shop', from: 'eu' },
          { timeout: s(2) },
        );
        seen.push(connects ? reply : Math.round(reply.ttl / s(1)));
      } catch {
        seen.push('error');
      }
    }
  });
  world.node('client', { actor });
  drive(world, s(seconds.at(-1) + 3));
  return { queries, seen };
}

const outage = (second) => (second > 5 && second < 100 ? 'silent' : 10);

test.each([1, 2])('RFC 1035: the TTL counts down through %i resolvers, and a hit does not extend it', (chain) => {
  expect(lookups([1, 5, 10, 12], () => 10, { chain })).toEqual({ seen: [10, 6, 1, 10], queries: [1, 12] });
});

test('RFC 1035: an answer with a TTL of 0 is not cached', () => {
  expect(lookups([1, 2], () => 0)).toEqual({ seen: [0, 0], queries: [1, 2] });
});

test('RFC 1035: an outage is hidden only until the answer expires', () => {
  expect(lookups([1, 9, 12, 101], outage).seen).toEqual([10, 2, 'error', 10]);
});

test('RFC 8767: a stale answer has a TTL of 30 s, and a failed query is repeated after 30 s', () => {
  expect(lookups([1, 12, 40, 80, 105, 115], outage, { staleFor: '1h' })).toEqual({
    seen: [10, 30, 30, 30, 30, 10],
    queries: [1, 12, 80, 115],
  });
});

test('RFC 8767: stale answers end with the maximum stale time', () => {
  expect(lookups([1, 12, 20, 22], outage, { staleFor: '10s' }).seen).toEqual([10, 30, 30, 'error']);
});

test('RFC 8767: a name that no longer exists is not served stale', () => {
  const zone = (second) => (second === 12 ? 'no-such-name' : outage(second));
  expect(lookups([1, 12, 20], zone, { staleFor: '1h' }).seen).toEqual([10, 'error', 'error']);
});

test('stale answers reach a client whose timeout is no longer than that of the resolver', () => {
  expect(lookups([1, 12, 15, 20], outage, { staleFor: '1h', connects: true }).seen).toEqual([
    'page',
    'error',
    'page',
    'page',
  ]);
});
