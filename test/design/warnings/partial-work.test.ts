import { expect, test } from '@jest/globals';
import { simulate } from '../textbook/yaml.ts';

test.each([
  ['{ db: { times: 2 } }', 'crash: db-2', true],
  ['db', 'crash: db-2', false],
  // Both writes take effect, and only the response is lost.
  ['{ db: { times: 2 } }', 'partition one way: api -> users', false],
  ['{ db: { times: 2, parallel: yes } }', 'pause: db-2', false],
])('with the calls `%s` and `%s`, work in one store is half done: %s', (calls, fault, isHalfDone) => {
  const { diagnostics } = simulate(`
components:
  users: { type: clients, rate: 20/s, reads: 0%, calls: api }
  api: { type: server, calls: ${calls} }
  db: { type: kv store, shards: 2 }
faults: [{ ${fault}, at: 2s, for: 2s }]`);
  expect(diagnostics.some(({ code }) => code === 'half-done-work')).toBe(isHalfDone);
});
