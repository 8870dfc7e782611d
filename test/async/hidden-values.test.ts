/** Values whose contents are not public fields, such as those of Temporal, reach disks, peers and checks whole. */
import { randomUUIDv7 } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { comparableJson } from '../../sim/base/values/comparable.ts';
import { linearizable, register } from '../../sim/index.ts';
import { notesOf, play, sleep } from './play.ts';

class Secret {
  #n;
  constructor(n) {
    this.#n = n;
  }
  get n() {
    return this.#n;
  }
}

class Shown extends Secret {
  toJSON() {
    return this.n;
  }
}

const VALUES = [
  ['an instant', (n) => Temporal.Instant.fromEpochMilliseconds(n)],
  ['a date in a record', (n) => ({ on: new Temporal.PlainDate(2030, 1, n) })],
  ['a URL', (n) => new URL(`http://host/${n}`)],
  ['an instance with toJSON', (n) => new Shown(n)],
  ['an instance with private fields', (n) => new Secret(n)],
];

/** Writes the values 1 and 2, and then reads the value `read`. */
function history(valueOf, read) {
  const main = async ({ operation }) => {
    for (const n of [1, 2]) await operation({ f: 'write', key: 'x', input: valueOf(n) }, () => sleep(10)).then(sleep);
    await operation({ f: 'read', key: 'x' }, () => valueOf(read));
  };
  return play(main, { checks: () => [linearizable(register())] });
}

test.each(VALUES)('a stale read of %s is a violation, and a fresh one is not', async (_, valueOf) => {
  const stale = await history(valueOf, 1);
  const fresh = await history(valueOf, 2);
  expect([stale.status, fresh.status, fresh.actorWarnings]).toEqual(['violated', 'held', undefined]);
});

test.each(VALUES)('checks of states and of actors compare %s by its contents', (_, valueOf) => {
  expect(new Set([1, 1, 2].map((n) => comparableJson(valueOf(n)))).size).toBe(2);
});

test('an instance with private fields is its toJSON, and one that throws does not fail the operation', async () => {
  class Price extends Shown {
    amount = 5;
  }
  class Broken extends Secret {
    toJSON() {
      throw new Error('not serialisable');
    }
  }
  const main = ({ operation }) => operation({ f: 'pay', input: new Price(1) }, () => new Broken(1));
  const { status, operations, actorWarnings } = await play(main);
  expect([status, actorWarnings]).toEqual(['held', undefined]);
  expect(operations).toMatchObject([{ input: 1, outcome: 'ok' }]);
});

test('storage and messages keep Temporal values', async () => {
  const main = async ({ id, call, listen, storage }, note) => {
    if (id === 'b') return listen({ later: ({ until, by }) => until.add(by) });
    await storage.put('lease', { until: Temporal.Now.instant(), by: Temporal.Duration.from({ seconds: 5 }) });
    note(String(await call('b', 'later', await storage.get('lease'))));
  };
  expect(await notesOf(main, { ids: ['a', 'b'] })).toEqual(['2030-01-01T00:00:05Z']);
});

test('a UUID of version 7 starts with the virtual time', async () => {
  const [uuid] = await notesOf((_, note) => sleep(250).then(() => note(randomUUIDv7())));
  expect(uuid).toMatch(/^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(Number.parseInt(uuid.replace('-', '').slice(0, 12), 16)).toBe(Date.UTC(2030, 0, 1) + 250);
});
