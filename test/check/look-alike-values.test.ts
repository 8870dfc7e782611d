import { expect, test } from '@jest/globals';
import { checkRegister } from '../../sim/check/linearizability/linearizable-register.ts';
import { withClearMessage } from '../../sim/run/clear-messages.ts';

test('a history check says where values differ that it has truncated to the same text', () => {
  const valueOf = (version) => ({ description: 'x'.repeat(60), version });
  const operations = [
    { f: 'write', client: 'c1', input: valueOf(1) },
    { f: 'write', client: 'c1', input: valueOf(2) },
    { f: 'read', client: 'c2', output: valueOf(1) },
  ].map((fields, id) => {
    const times = { invoked: 2 * id, completed: 2 * id + 1, invokedAt: 1_000 * id, completedAt: 1_000 * id + 500 };
    return { id, key: 'k', outcome: 'ok', ...times, ...fields };
  });
  const verdict = { kind: 'history', ...checkRegister(operations) };
  const { message } = withClearMessage(verdict, { history: { operations } });
  expect(message).toMatch(/`version`: 1 in .*c2's read.*, 2 in c1's write$/);
});
