/** A setting of a core model takes effect, or is an error. */
import { expect, test } from '@jest/globals';
import { loadBalancer, roundRobin } from '../../models/balancer/index.ts';
import { cacheServer, lru } from '../../models/cache/index.ts';
import { workQueue } from '../../models/queue/index.ts';
import { asyncNodes, register } from '../../sim/index.ts';
import { notesOf, sleep } from '../async/play.ts';

const balancer = (options) => loadBalancer({ backends: [{ id: 'a', index: 0 }], policy: roundRobin(), ...options });

test.each([
  ['balancer.failOpen', () => balancer({ failOpen: 'false' })],
  ['balancer.finalCodes', () => balancer({ finalCodes: 'busy' })],
  ['balancer.fallback', () => balancer({ fallback: 'any' })],
  ['cacheServer.tokenFor', () => cacheServer({ capacity: 1, policy: lru(), tokenFor: '1s' })],
  ['workQueue.groupEvery', () => workQueue({ groupEvery: '5ms' })],
  ['workQueue.fullWait', () => workQueue({ fullWait: '5ms' })],
  ['workQueue.ordered', () => workQueue({ ordered: 'no' })],
  ['register.failedCasObserves', () => register({ failedCasObserves: 'false' })],
])('%s is rejected where it would be ignored or misread', (field, create) => {
  expect(create).toThrow(expect.objectContaining({ field }));
});

/** Returns the outcome of a request whose first backend never responds. */
function throughBalancer(options, request) {
  const around = (world) => {
    world.links({ transport: 'stream', connections: 'pooled' });
    const backends = asyncNodes(world, 'api', ['api1', 'api2'], ({ id, listen, serve }) => {
      const respond = (value) => (id === 'api1' ? new Promise(() => {}) : value);
      listen(() => respond(200));
      serve({ fetch: () => respond(new Response('')) });
    });
    world.node('balancer', { actor: loadBalancer({ backends, policy: roundRobin(), timeout: '100ms', ...options }) });
  };
  return notesOf(
    (node, note) =>
      sleep(10)
        .then(() => request(node))
        .then(note),
    { around },
  );
}

test('the method of an HTTP request is idempotent in any case', async () => {
  const request = () => fetch('http://balancer/').then(({ status }) => status);
  expect(await throughBalancer({ idempotent: ['get'] }, request)).toEqual([200]);
});

test('retryOn timeouts needs to know the reads', async () => {
  const reading = (body) => (node) => node.call('balancer', 'read', body);
  await expect(throughBalancer({ retryOn: 'timeouts' }, reading({}))).rejects.toMatchObject({
    field: 'balancer.idempotent',
  });
  expect(await throughBalancer({ retryOn: 'timeouts' }, reading({ op: 'read' }))).toEqual([200]);
  expect(await throughBalancer({ retryOn: 'timeouts', idempotent: ['read'] }, reading({}))).toEqual([200]);
});
