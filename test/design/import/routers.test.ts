/** Each request takes exactly one route at every router that it passes. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { counterOf, runDesign } from '../../support/run-design.ts';
import { compose, imported } from './imported.ts';

/** `targets` lists what each service calls. Those named `proxy…` are nginx, and `proxy0` is public. */
function importGraph(targets: Record<string, string[]>, others = {}) {
  const files = {};
  const services = Object.entries(targets).map(([name, hosts]) => {
    if (!name.startsWith('proxy'))
      return [name, { image: `example/${name}`, environment: hosts.map((host) => `${host}_URL=http://${host}`) }];
    files[`${name}.conf`] = hosts.map((host) => `location /${host} { proxy_pass http://${host}; }`).join('\n');
    const ports = name === 'proxy0' ? ['80:80'] : [];
    return [name, { image: 'nginx', ports, volumes: [`./${name}.conf:/etc/nginx/nginx.conf`] }];
  });
  return imported(compose({ ...Object.fromEntries(services), ...others }), files);
}

function servedBy(targets, others = {}) {
  const { text } = importGraph(targets, others);
  const result = runDesign(text.replace('duration: 40s', 'duration: 5s'));
  return (name) => counterOf(result, name, 'served');
}

test('in any graph of routers, each request reaches one backend, and each backend gets requests @slow', async () => {
  const names = ['proxy0', 'proxy1', 'relay', 'proxy2', 'cart', 'blog', 'shop'];
  const later = (i, minLength, maxLength?) => fc.subarray(names.slice(i + 1), { minLength, maxLength });
  const graphs = fc.record({ proxy0: later(0, 2), proxy1: later(1, 1), relay: later(2, 1, 1), proxy2: later(3, 2) });
  await fc.assert(
    fc.property(graphs, (graph) => {
      const reached = new Set(['proxy0']);
      for (const name of reached) for (const next of graph[name] ?? []) reached.add(next);
      const served = servedBy(Object.fromEntries([...reached].map((name) => [name, graph[name] ?? []])));
      const counts = [...reached].filter((name) => !(name in graph)).map(served);
      expect(counts).not.toContain(0);
      expect(counts.reduce((sum, count) => sum + count)).toBe(served('proxy0'));
    }),
    { numRuns: 15, endOnFailure: true },
  );
});

test('a request that passes two routers in turn takes one route at each', () => {
  const leaves = { a: [], b: [], c: [], d: [], e: [] };
  const routers = { proxy1: ['a', 'b'], proxy2: ['c', 'd', 'e'] };
  const served = servedBy({ proxy0: ['shop'], shop: ['proxy1', 'proxy2'], ...routers, ...leaves });
  expect(Object.keys(leaves).map(served)).not.toContain(0);
  expect([served('a') + served('b'), served('c') + served('d') + served('e')]).toEqual([
    served('shop'),
    served('shop'),
  ]);
});

test('the call of a worker takes a route', () => {
  const served = servedBy(
    {
      proxy0: ['shop'],
      shop: ['jobs'],
      worker: ['jobs', 'relay'],
      relay: ['proxy1'],
      proxy1: ['a', 'b'],
      a: [],
      b: [],
    },
    { jobs: { image: 'rabbitmq' } },
  );
  expect(served('proxy1')).toBeGreaterThan(0);
  expect(served('a') + served('b')).toBe(served('proxy1'));
});

test('a worker names an endpoint only in the calls that lead to a router', () => {
  const targets = { proxy0: ['shop'], shop: ['jobs'], worker: ['jobs', 'proxy1', 'c'], proxy1: ['a', 'b'] };
  const { components } = importGraph({ ...targets, a: [], b: [], c: [] }, { jobs: { image: 'rabbitmq' } });
  expect(components.worker.calls.proxy1).toHaveProperty('endpoint');
  expect(components.worker.calls.c).not.toHaveProperty('endpoint');
});
