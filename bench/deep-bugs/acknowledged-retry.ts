/**
 * A server marks an item as stored before its write is durable, so it can acknowledge a retry too early.
 */
import { asyncNodes, defineScenario, flag, holds, noAcknowledgedWriteLost } from '../../sim/index.ts';
import { sleep } from './waiting.ts';

export const acknowledgedRetry = defineScenario({
  name: 'acknowledged-retry',
  question: 'Is every acknowledged item kept?',
  duration: '8s',
  params: { fixed: flag(false) },
  build({ world, params }) {
    world.links({ transport: 'stream' });
    const servers = asyncNodes<{ items: string[] }>(world, 'server', ['server'], async ({ serve, show, storage }) => {
      const items = new Set((await storage.list()).map(([key]) => key));
      show(() => ({ items: [...items].sort() }));
      serve({
        async fetch(request) {
          const item = await request.text();
          if (items.has(item)) return new Response('already');
          if (!params.fixed) items.add(item);
          await storage.put(item, true);
          items.add(item);
          return new Response('added');
        },
      });
    });
    asyncNodes(world, 'client', ['ann', 'bob'], async ({ id, operation }) => {
      const boot = Math.random().toString(36).slice(2, 5);
      const post = async (body: string) => {
        for (let attempt = 1; ; attempt++) {
          try {
            await fetch('http://server/items', { method: 'POST', body, signal: AbortSignal.timeout(300) });
            return;
          } catch (error) {
            if (attempt === 6) throw error;
            await sleep(50 * attempt);
          }
        }
      };
      for (let n = 1; n <= 5; n++) {
        await sleep(Math.random() * 1200);
        const item = `${id}-${boot}-${n}`;
        void operation({ f: 'write', input: item }, () => post(item)).catch(() => {});
      }
    });
    return { servers };
  },
  checks: ({ servers }) => [noAcknowledgedWriteLost({ survivors: (view) => view.state(servers[0]!)?.items })],
  expect: holds(),
});
