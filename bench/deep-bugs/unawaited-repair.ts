/**
 * A quorum read does not wait for its repair, so a later read can return an older value. The second phase of a read is from
 * Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 1995.
 */
import { asyncNodes, defineScenario, flag, holds, linearizable, register, reject } from '../../sim/index.ts';
import { Admin, Client, Replica, WrongEpoch } from './quorum-store.ts';
import { sleep } from './waiting.ts';

const first = { epoch: 1, members: ['r1', 'r2', 'r3'] };
const plan = [
  ['r2', 'r3', 'r4'],
  ['r3', 'r4', 'r5'],
];
const refuse = (error: unknown): never => {
  throw error instanceof WrongEpoch ? reject('wrong-epoch') : error;
};

export const unawaitedRepair = defineScenario({
  name: 'unawaited-repair',
  question: 'Is the store linearizable while its members change?',
  duration: '4s',
  params: { fixed: flag(false) },
  build({ world, params }) {
    asyncNodes(world, 'replica', ['r1', 'r2', 'r3', 'r4', 'r5'], async ({ id, storage, listen, show }) => {
      const replica = new Replica(storage, first.members.includes(id));
      show(() => replica);
      await replica.load();
      listen({
        query: (body) => replica.query(body).catch(refuse),
        store: (body) => replica.store(body).catch(refuse),
        seal: (body) => replica.seal(body).catch(refuse),
        install: (body) => replica.install(body),
      });
    });
    asyncNodes(world, 'admin', ['admin'], async ({ call, storage, listen, show }) => {
      const admin = new Admin({ request: (to, message, body) => call(to, message, body, '200ms') }, storage, first);
      show(() => admin);
      await admin.load();
      listen({ config: () => admin.config });
      for (let next; (next = plan[admin.config.epoch - 1]);) {
        await sleep(1000);
        await admin.reconfigure(next).catch(() => {});
      }
    });
    asyncNodes(world, 'client', ['ann', 'bob', 'cy'], async ({ id, call, operation, show }) => {
      const client = new Client(
        id,
        { request: (to, message, body) => call(to, message, body, '200ms') },
        first,
        params.fixed,
      );
      show(() => client);
      for (let n = 1; n <= 25; n++) {
        await sleep(Math.random() * 250);
        const input = `${id}${n}`;
        await (
          Math.random() < 0.6
            ? operation({ f: 'read', key: 'x' }, () => client.read('x'))
            : operation({ f: 'write', key: 'x', input }, () => client.write('x', input))
        ).catch(() => {});
      }
    });
  },
  checks: () => [linearizable(register())],
  expect: holds(),
});
