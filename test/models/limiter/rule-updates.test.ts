/** Tests rate limit rules that change at run time. */
import { expect, test } from '@jest/globals';
import { constant, ms, s, type Flow, type NodeRef } from '../../../sim/index.ts';
import {
  fixedWindow,
  kvStore,
  parseLimitRules,
  ruleLimiter,
  serverNode,
  type ComponentProtocol,
} from '../../../models/index.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';

const refusing = (user: string): string => `
domain: shop
descriptors:
  - key: user
    value: ${user}
    rate_limit: { unit: second, requests_per_unit: 0 }
`;

/**
 * Runs five gateways that poll every ten seconds. For each second, two digits give how many of them reject ann and bob.
 */
function refusals(texts: Readonly<Record<number, string>>, until: number) {
  const world = new World({ seed: 'rules' });
  world.links({ latency: constant(ms(1)) });
  const target = world.node('service', serverNode({ servers: 8, serviceTime: ms(1) }));
  const from = world.node('store', { actor: kvStore() }) as NodeRef as NodeRef<ComponentProtocol>;
  const gates = Array.from({ length: 5 }, (_, i) =>
    world.node(`g${i}`, {
      actor: ruleLimiter<ComponentProtocol>({
        target,
        rules: parseLimitRules(refusing('ann')),
        descriptorsOf: (_message, payload) => [[{ key: 'user', value: (payload as { readonly key: string }).key }]],
        updates: { from },
      }),
    }),
  );
  const seen: string[] = [];
  world.node('watch', {
    actor: runner(function* (ctx): Flow {
      for (let second = 1; second <= until; second++) {
        yield* ctx.sleep(s(second) - ctx.clock.monotonic);
        const text = texts[second];
        if (text !== undefined)
          yield* ctx.call(from, 'ask', { op: 'write', key: 'limits', value: text, operation: `${second}` });
        const refused = { ann: 0, bob: 0 };
        for (const user of ['ann', 'bob'] as const)
          for (const gate of gates) {
            try {
              yield* ctx.call(gate, 'ask', { op: 'do', key: user, operation: `${user} ${second} ${gate.id}` });
            } catch {
              refused[user]++;
            }
          }
        seen.push(`${refused.ann}${refused.bob}`);
      }
    }),
  });
  drive(world, s(until + 1));
  return {
    seen,
    count: (name: string) => gates.reduce((sum, { id }) => sum + world.metrics.counter(id, name).value, 0),
  };
}

test('new rules apply everywhere within ten seconds, and inconsistently until then', () => {
  const { seen, count } = refusals({ 20: refusing('bob') }, 40);
  expect(new Set(seen.slice(0, 19))).toEqual(new Set(['50']));
  expect(new Set(seen.slice(30))).toEqual(new Set(['05']));
  const between = seen.slice(19, 30);
  expect(between.some((one) => !['50', '05'].includes(one))).toBe(true);
  expect(between).toEqual(between.toSorted().toReversed());
  expect(count('changes')).toBe(5);
});

test('rules are parsed once, although gateways that share them run different versions', () => {
  let read = 0;
  const policyOf = ({ requests, per }) => {
    read++;
    return fixedWindow({ limit: requests, window: per });
  };
  const gentle = (limit: number): string => refusing('ann').replace('unit: 0', `unit: ${limit}`);
  const world = new World({ seed: 'shared' });
  const target = world.node('service', serverNode());
  const from = world.node('store', { actor: kvStore() }) as NodeRef as NodeRef<ComponentProtocol>;
  const descriptorsOf = () => [[{ key: 'user', value: 'ann' }]];
  const rules = parseLimitRules(gentle(100));
  const actor = ruleLimiter<ComponentProtocol>({ target, rules, descriptorsOf, policyOf, updates: { from } } as never);
  const gates = ['g1', 'g2', 'g3'].map((name) => world.node(name, { actor }));
  const asker = runner(function* (ctx): Flow {
    for (let i = 0; i < 300; i++) {
      if (i % 100 === 0) {
        const value = gentle(1_000 + i);
        yield* ctx.call(from, 'ask', { op: 'write', key: 'limits', value, operation: `${i}` });
      }
      for (const gate of gates) yield* ctx.call(gate, 'ask', { op: 'do', key: 'ann', operation: `${i} ${gate.id}` });
      yield* ctx.sleep(ms(200));
    }
  });
  world.node('asker', { actor: asker });
  drive(world, s(70));
  expect(read).toBe(4);
});

test('rules stay unchanged if the new text is invalid', () => {
  const { seen, count } = refusals({ 5: 'domain: [', 25: refusing('bob') }, 40);
  expect(new Set(seen.slice(0, 24))).toEqual(new Set(['50']));
  expect(seen.at(-1)).toBe('05');
  expect(count('unreadable')).toBeGreaterThanOrEqual(5);
});
