import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { canonicalJson, fixedBackoff, ms, s, type CallError, type NodeRef } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import {
  commandServer,
  keyStore,
  projection,
  seal,
  unseal,
  type CommandProtocol,
  type Fold,
  type KeyStoreProtocol,
  type ProjectionProtocol,
} from '../../../models/index.ts';
import { drive, runner } from '../../support/bare-world.ts';
import { storeBench, type Asking, type Store } from './store-bench.ts';

test('sealed data can only be decrypted with its own key and event id', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.string(), fc.string(), (value, key, name) => {
      const sealed = seal(value, key, name);
      expect(unseal(sealed, key, name)).toEqual(JSON.parse(JSON.stringify(value)));
      expect(unseal(sealed, `${key}.`, name)).toBeUndefined();
      expect(unseal(sealed, key, `${name}.`)).toBeUndefined();
    }),
    { seed: 1 },
  );
});

interface Parcel {
  readonly to: string;
  readonly address: string;
}

/** The view: the delivery addresses and the number of parcels sent. */
type Book = { sent: number; addresses: Record<string, string> };

const parcels: Fold<Book> = {
  initial: () => ({ sent: 0, addresses: {} }),
  apply(book, { personal }) {
    book.sent++;
    if (personal?.value !== undefined) book.addresses[personal.person] = personal.value as string;
  },
};

interface Nodes {
  readonly keys: NodeRef<KeyStoreProtocol>;
  readonly shop: NodeRef<CommandProtocol<Parcel>>;
  readonly book: NodeRef<ProjectionProtocol>;
}

/** Builds a shop that sends parcels and logs addresses only in encrypted form. `work` receives its nodes. */
function postOffice(
  work: (nodes: Nodes, ctx: Parameters<Asking>[1], log: (line: string) => void) => ReturnType<Asking>,
): World {
  const world = storeBench({}, []);
  const store = world.named('store').ref as Store;
  const keys = world.node('keys', { actor: keyStore() });
  const decide = (_: Book, { to, address }: Parcel) => [{ type: 'sent', personal: { person: to, value: address } }];
  const shop = world.node('shop', { actor: commandServer({ ...parcels, store, keys, decide, snapshotEvery: 1 }) });
  const look = (book: Book, person: string) => book.addresses[person] ?? null;
  const book = world.node('book', { actor: projection({ ...parcels, store, keys, query: look, snapshotEvery: 1 }) });
  world.node('office', { actor: runner((ctx, log) => work({ keys, shop, book }, ctx, log)) });
  return world;
}

/** Returns the contents of every node's memory and disk. */
const everything = (world: World): string =>
  world.nodes
    .filter(({ id }) => id !== 'office')
    .map(({ state, disk }) => canonicalJson([state, disk.snapshot()]))
    .join('\n');

const retry = fixedBackoff({ attempts: 50, base: ms(10) });

test('after a key is deleted and the view is rebuilt, no node holds the address', () => {
  const world = postOffice(function* ({ keys, shop, book }, ctx, log) {
    for (const [i, to] of ['ann', 'bob', 'ann'].entries()) {
      const command = { to, address: `${to}'s mews` };
      yield* ctx.call(shop, 'command', { stream: 'parcels', operation: `${i}`, command });
    }
    yield* ctx.sleep(s(1));
    log(`${(yield* ctx.call(book, 'look', { key: 'ann' })).value}`);
    yield* ctx.sleep(s(1));
    yield* ctx.call(keys, 'forget', { person: 'ann' });
    yield* ctx.call(book, 'rebuild', {});
    yield* ctx.sleep(s(1));
    log(`${(yield* ctx.call(book, 'look', { key: 'ann' })).value}`);
    log(`${(yield* ctx.call(book, 'look', { key: 'bob' })).value}`);
    try {
      const command = { to: 'ann', address: 'elsewhere' };
      yield* ctx.call(shop, 'command', { stream: 'parcels', operation: 'later', command });
    } catch (error) {
      log((error as CallError).code);
    }
  });
  drive(world, s(1.5));
  expect(everything(world)).toContain("ann's mews");
  drive(world, s(10));
  expect(world.named('office').state).toEqual(["ann's mews", 'null', "bob's mews", 'forgotten']);
  expect(everything(world)).not.toContain("ann's mews");
  expect((world.named('book').state as { view: Book }).view.sent).toBe(3);
});

test('sealed data stays readable across crashes of the key store, until the person is forgotten', async () => {
  const crashes = fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(crashes, (instants) => {
      const persons = Array.from({ length: 30 }, (_, n) => `p${n}`);
      const world = postOffice(function* ({ keys, shop, book }, ctx) {
        for (const [n, to] of persons.entries()) {
          const payload = { stream: 'parcels', operation: to, command: { to, address: `${to} street` } };
          yield* ctx.call(shop, 'command', payload, { retry });
          if (n % 3 === 0) yield* ctx.call(keys, 'forget', { person: to }, { timeout: ms(50), retry });
        }
        yield* ctx.sleep(s(1));
        yield* ctx.call(book, 'rebuild', {});
      });
      for (const at of instants) {
        world.at(ms(at), { fire: () => void crash(world, world.named('keys')) });
        world.at(ms(at + 3), { fire: () => void restart(world, world.named('keys')) });
      }
      drive(world, s(15));
      const { view } = world.named('book').state as { view: Book };
      const known = persons.filter((_, n) => n % 3 !== 0);
      expect(view).toEqual({ sent: 30, addresses: Object.fromEntries(known.map((name) => [name, `${name} street`])) });
    }),
    { seed: 2, numRuns: 15 },
  );
});
