/** The guards of custom actors copy each message and simulate the host, which the library's own components do not need. */
import { expect, test } from '@jest/globals';
import { connectionLimit, kvStore, withoutDeduplication } from '../../models/index.ts';
import { nemesisOf, World } from '../../sim/internal.ts';
import { withWorld } from '../../sim/run/with-world.ts';
import { scenarioFrom } from '../support/run-design.ts';

test.each(['postgres', 'kv store', 'courier', 'warehouse, stock: 5'])(
  'a design with a %s has no custom actor',
  (type) => {
    const scenario = scenarioFrom(`
question: Is it guarded?
duration: 5s
components:
  users: { type: clients, rate: 5/s, reads: 0%, calls: api }
  api: { type: server, calls: target }
  target: { type: ${type} }`);
    let world;
    nemesisOf(
      withWorld(scenario, (built) => (world = built)),
      {},
    );
    expect(world.nodes.length).toBeGreaterThanOrEqual(3);
    expect(world.guards.hasCustomActors).toBe(false);
  },
);

test.each([
  ['connectionLimit', (store) => connectionLimit({ store, maxConnections: 1 })],
  ['withoutDeduplication', withoutDeduplication],
])('%s keeps the guard of an actor that the user has changed', (_, wrap) => {
  const { guards } = new World({ seed: '1' });
  expect(guards.of(wrap(kvStore()))).toBeUndefined();
  expect(guards.of(wrap({ ...kvStore() }))).toBeDefined();
});
