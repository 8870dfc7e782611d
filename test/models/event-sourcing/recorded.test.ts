import { expect, test } from '@jest/globals';
import { crash, defineActor, defineScenario, holds, ms, run, s, sometimes } from '../../../sim/index.ts';
import { commandServer, eventStore, keyStore, projection, type Fold } from '../../../models/index.ts';

type Guests = { count: number; names: string[] };

const guests: Fold<Guests> = {
  initial: () => ({ count: 0, names: [] }),
  apply(book, { personal }) {
    book.count++;
    if (personal?.value !== undefined) book.names.push(personal.value as string);
  },
};

test('recording does not change a run with rebuilds and forgotten persons', () => {
  const scenario = defineScenario({
    name: 'guest-book',
    question: 'Does the guest book count every guest?',
    duration: s(6),
    recovery: false,
    build({ world }) {
      const store = world.node('store', { actor: eventStore() });
      const keys = world.node('keys', { actor: keyStore() });
      const decide = (_: Guests, person: string) => [{ type: 'came', personal: { person, value: person } }];
      const door = world.node('door', { actor: commandServer({ ...guests, store, keys, decide, snapshotEvery: 3 }) });
      const look = ({ count }: Guests) => count;
      const book = world.node('book', { actor: projection({ ...guests, store, keys, query: look, snapshotEvery: 3 }) });
      const host = defineActor<{ seen: number }, object>({
        role: 'host',
        init: () => ({ seen: 0 }),
        start(_state, ctx) {
          ctx.spawn(
            (function* () {
              for (let n = 0; n < 30; n++) {
                const payload = { stream: `evening ${n % 2}`, operation: `${n}`, command: `guest ${n}` };
                const { position } = yield* ctx.call(door, 'command', payload);
                if (n === 20) yield* ctx.call(keys, 'forget', { person: 'guest 3' });
                if (n === 20) yield* ctx.call(book, 'rebuild', {});
                const { value } = yield* ctx.call(book, 'look', { key: '', position, wait: s(2) });
                ctx.update((state) => void (state.seen = value as number));
              }
            })(),
          );
        },
      });
      return { book, host: world.node('host', { actor: host }) };
    },
    faults: ({ book }) => [crash({ node: book, at: s(3), for: ms(100) })],
    checks: ({ book, host }) => [
      sometimes('all guests are seen', (view) => view.state<{ seen: number }>(host)?.seen === 30),
      sometimes('one is forgotten', (view) => {
        const guestBook = view.state<{ view: Guests }>(book)?.view;
        return guestBook?.count === 30 && guestBook.names.length === 29;
      }),
    ],
    expect: holds(),
  });
  const plain = run(scenario, { seed: '1' });
  expect(plain.verdicts.map(({ status }) => status)).toEqual(['held', 'held']);
  expect(run(scenario, { seed: '1', record: { from: 0, to: s(6) } }).digest).toBe(plain.digest);
});
