/** What experiments need of every service: a gate in front of it, and a state that can be saved and restored. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { maskedSql } from '../../programs/os/protocols/masks.ts';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';

const SERVICES = ['postgres', 'redis', 'mail', 'stub', 's3', 'sqs', 'kafka'];

async function run(script, kind, options) {
  const result = await simulate('test/services/conformance', `scenarios.ts#${script}#${kind}`, {
    experiment: { stage: 'batch', plan: {} },
    ...options,
  });
  const [line] = result.lines('load');
  if (!line?.startsWith('{')) throw new Error(`the script has failed:\n${result.lines().join('\n')}`);
  return { ...result, seen: JSON.parse(line) };
}

async function expectGate(kind, valuesOf = (values) => values) {
  const { seen } = await run('gates', kind);
  const writes = seen.calls.filter(({ isWrite }) => isWrite);
  const route = { from: 'app', component: 'app', to: 'store', isToProgram: !SERVICES.includes(kind) };
  expect(writes).toHaveLength(2);
  expect(writes[1].detail).toBe(writes[0].detail);
  for (const call of seen.calls) {
    expect(call).toMatchObject(route);
    expect(call.repliedAt).toBeGreaterThanOrEqual(call.at);
  }
  const outcome = (result, values, hasReply, processes = 1) => ({
    result,
    values: valuesOf(values),
    isCaught: true,
    hasReply,
    processes,
  });
  expect(seen).toMatchObject({
    held: outcome('pending', 'ab', false),
    released: outcome('ok', 'abc', true),
    drop: outcome('failed', 'abc', false),
    'lose reply': outcome('failed', 'abce', true),
    kill: outcome('no response', 'abcef', true, 2),
    restarted: outcome('no response', 'abcef', false, 3),
    // The held call arrives before the close of its connection.
    cancelled: { ...outcome('ok', 'abcefgh', false, 3), isCaught: false },
  });
}

test.each([...SERVICES, 'program'])('the gate holds, drops and loses calls to %s, and kills callers @slow', (kind) =>
  expectGate(kind),
);

async function expectHeldReply(kind, valuesOf = (values) => values) {
  const { seen } = await run('replies', kind);
  expect(seen).toEqual({
    held: { result: 'pending', values: valuesOf('a') },
    released: { result: 'ok', values: valuesOf('a') },
    next: { result: 'ok', values: valuesOf('ab') },
    orphaned: { result: 'no response', values: valuesOf('abc') },
    last: { result: 'ok', values: valuesOf('abcd') },
  });
}

test.each([...SERVICES, 'program'])('the gate holds the reply of %s, which has executed the call @slow', (kind) =>
  expectHeldReply(kind),
);

/** Returns the values that the changes have added. The script's values are single letters. */
function addedBy(changes) {
  const lettersOf = (row = {}) => JSON.stringify(Object.values(row)).match(/(?<=")[a-h](?=")/g) ?? [];
  const added = changes.flatMap(({ key, before, after }) => {
    const old = lettersOf(before);
    return lettersOf(before === undefined ? { key, ...after } : after).filter((letter) => !old.includes(letter));
  });
  return [...new Set(added)].sort().join('');
}

test.each(SERVICES)('%s saves, compares and restores its state, and declares what calls use @slow', async (kind) => {
  const { write, read, ...seen } = (await run('states', kind)).seen;
  const stages = Object.entries(seen).map(([stage, { values, changes }]) => [
    stage,
    values,
    changes.length === 0 ? 'no change' : addedBy(changes),
  ]);
  expect(stages).toEqual([
    ['saved', 'a', 'no change'],
    ['changed', 'ab', 'b'],
    ['inner', 'abc', 'c'],
    ['outer', 'abc', 'bc'],
    ['innerRestored', 'ab', 'no change'],
    ['outerAfterInner', 'ab', 'b'],
    ['restored', 'a', 'no change'],
    ['continued', 'ad', 'd'],
    ['restoredAgain', 'a', 'no change'],
  ]);
  expect(seen.continued.result).toBe('ok');
  expect(write.writes).toEqual([expect.stringContaining(kind === 'mail' ? 'mail' : 'items')]);
  // SMTP has no call that reads.
  if (kind !== 'mail') expect(read).toMatchObject({ result: 'ok', access: { reads: write.writes, writes: [] } });
});

withGo('the gate acts on calls to a Go program', () => expectGate('go', () => ''), 300_000);
withGo('the gate holds the reply of a Go program', () => expectHeldReply('go', () => ''), 300_000);

test('the call log does not change a run with a gate, and has the outcome of each action @slow', async () => {
  const plain = await run('gates', 'redis');
  const logged = await run('gates', 'redis', { explain: true });
  expect(logged.trail).toEqual(plain.trail);
  expect(logged.seen).toEqual(plain.seen);
  const writes = logged.callLog.calls.filter(({ name }) => name === 'RPUSH items').slice(0, 6);
  expect(writes.map(({ outcome, receivedAt }) => [outcome, receivedAt !== undefined])).toEqual([
    ['answered', true],
    ['answered', true],
    ['answered', true],
    ['reset', false],
    ['reset', true],
    ['abandoned', true],
  ]);
});

test('later calls of a connection wait behind a held one, and can be held in turn @slow', async () => {
  expect((await run('orders', 'redis')).seen.stages).toEqual([
    ['', 1],
    ['a', 2],
    ['abc', 3],
  ]);
});

test('a restart has no backoff, is no crash, and also starts a program that has crashed @slow', async () => {
  const { seen, states } = await run('restarts', 'program');
  expect(seen.results).toEqual(Array.from({ length: 12 }, () => ({ result: 'ok' })));
  expect(states.app.exitCode).toBe(null);
  // Only the program's own crashes are unexpected exits.
  expect(seen.exits).toHaveLength(3);
});

test.each([
  [
    `select * from t1 where a = 'it''s' and "b 2" = -1.5e3 limit 10`,
    'select * from t1 where a = ? and "b 2" = ? limit ?',
  ],
  ['select 1 from t where id in ($1, $2,$3) /* trace=7 */', 'select ? from t where id in (?)'],
  ["insert into t values (1, E'\\'', true), ($1::int, $x$a$x$, null)", 'insert into t values (?), (?::int)'],
  ['insert into t values ($1, default),\n ($2, default)', 'insert into t values (?, default)'],
  ['ROLLBACK TO SAVEPOINT trx12', 'ROLLBACK TO SAVEPOINT ?'],
])('the detail of %s has no values', (statement, masked) => expect(maskedSql(statement)).toBe(masked));

test('the detail of a statement does not depend on its literals', async () => {
  const literal = fc.oneof(
    fc.integer().map(String),
    fc.string().map((text) => `'${text.replaceAll("'", "''")}'`),
  );
  const property = fc.property(fc.array(literal, { minLength: 1 }), (list) => {
    expect(maskedSql(`delete from t where a in (${list.join(', ')})`)).toBe('delete from t where a in (?)');
  });
  await fc.assert(property, { seed: 1 });
});
