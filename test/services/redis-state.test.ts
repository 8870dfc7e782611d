import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { UnrestorableState } from '../../programs/clients/load/service-state.ts';
import { accessOf } from '../../services/redis/access.ts';
import { dumpDataset } from '../../services/redis/core/dump.ts';
import { RedisState } from '../../services/redis/service/state.ts';
import { commandSequence } from './redis/grammar.ts';
import { testServer } from './redis/session.ts';

function start() {
  const { server, connect, advance } = testServer();
  const state = new RedisState(() => ({ server, soon: (act) => server.host.after(0, act) }));
  return { server, connect, advance, state, ...connect() };
}

/** Returns the commands that rebuild each key, and the memory of each database. */
function dump(server) {
  const keys = {};
  for (const { db, words } of dumpDataset(server))
    (keys[`${db} ${words[words[0] === 'XGROUP' ? 2 : 1]}`] ??= []).push(words);
  return { keys, memory: server.databases.map(({ memory }) => memory) };
}

test('a restore undoes random commands, also through a newer state @slow', async () => {
  await fc.assert(
    fc.property(commandSequence, (commands) => {
      const { server, state, connect, advance } = start();
      const part = (i) => commands.slice((i * commands.length) / 3, ((i + 1) * commands.length) / 3);
      const play = (some) => {
        const { exchange, socket } = connect();
        exchange(some);
        socket.emit('close');
      };
      const restore = (saved, expected) => {
        saved.restore();
        advance(0);
        expect(dump(server)).toEqual(expected);
        expect(saved.changes()).toEqual([]);
      };
      play(part(0));
      const base = { data: dump(server), saved: state.save() };
      play(part(1));
      const newer = { data: dump(server), saved: state.save() };
      const changes = base.saved.changes();
      for (const some of [part(2), commands]) {
        play(some);
        restore(newer.saved, newer.data);
      }
      expect(base.saved.changes()).toEqual(changes);
      play(part(2));
      restore(base.saved, base.data);
      expect(() => newer.saved.restore()).toThrow(UnrestorableState);
    }),
    { seed: 1, numRuns: 120 },
  );
});

test('changes are net values of every type, with JSON parsed', () => {
  const { state, send } = start();
  send('SET same 1', 'SET gone 007', 'HSET cart:17 a 1', 'XADD log 1 n 1', 'XGROUP CREATE log g 0');
  const saved = state.save();
  send('INCR same', 'DECR same', 'DEL gone', 'HSET cart:17 b {"c":2}', 'XREADGROUP GROUP g c STREAMS log >');
  send('SELECT 3', 'SADD s b a', 'ZADD z inf m', 'RPUSH l 1 x', 'PEXPIRE l 50');
  const log = (unread, pending) => ({
    value: { entries: [{ id: '1-0', fields: { n: 1 } }], groups: { g: { unread, pending } } },
  });
  expect(saved.changes()).toEqual([
    { table: 'gone', key: 'gone', before: { value: '007' } },
    { table: 'cart:*', key: 'cart:17', before: { value: { a: 1 } }, after: { value: { a: 1, b: { c: 2 } } } },
    { table: 'log', key: 'log', before: log(1, 0), after: log(0, 1) },
    { table: 's', key: 's', after: { value: ['a', 'b'] } },
    { table: 'z', key: 'z', after: { value: [{ member: 'm', score: 'Infinity' }] } },
    { table: 'l', key: 'l', after: { value: [1, 'x'] }, expiresIn: 50_000 },
  ]);
});

test('expiry is no change, and a restore gives each key the time that it had left', () => {
  const { server, state, send, advance } = start();
  send('SET short 1 PX 500', 'SET long 1 PX 9000');
  const saved = state.save();
  for (let round = 0; round < 2; round++) {
    advance(2000);
    expect([server.databases[0].keys.size, saved.changes()]).toEqual([1, []]);
    saved.restore();
    expect(send('PTTL short', 'PTTL long')).toEqual([500, 9000]);
  }
});

test('a restore serves blocked clients, breaks WATCH and invalidates tracked keys', () => {
  const { state, send, connect, advance } = start();
  const blocked = connect();
  const watching = connect();
  const tracking = connect();
  send('RPUSH jobs a');
  const saved = state.save();
  send('LPOP jobs', 'SET k 1');
  blocked.send('BLPOP jobs 0');
  watching.send('WATCH k');
  tracking.send('HELLO 3', 'CLIENT TRACKING ON', 'GET k');
  saved.restore();
  advance(0);
  expect(blocked.send()).toEqual([['jobs', 'a']]);
  expect(watching.send('MULTI', 'INCR k', 'EXEC').at(-1)).toBe(null);
  expect(tracking.send()).toEqual([['invalidate', ['k']]]);
});

test('an eviction reports the time left, and can be undone', () => {
  const { state, send } = start();
  send('SET a 1 PX 70', 'SELECT 2', 'SET caf\xc3\xa9 2');
  const saved = state.save();
  expect(state.evict(['a', 'missing', 'café'])).toEqual([70_000, Infinity]);
  expect(saved.changes().map(({ key, after }) => [key, after])).toEqual([
    ['a', undefined],
    ['café', undefined],
  ]);
  saved.restore();
  expect(send('GET caf\xc3\xa9')).toEqual(['2']);
});

test.each([
  ['MGET a b', 'a b', ''],
  ['SET a 1', '', 'a'],
  ['SET a 1 NX', 'a', 'a'],
  ['INCR a; GET b; RPUSH c 1', 'a b', 'a c'],
  ['XREADGROUP GROUP g c STREAMS a >', 'a', 'a'],
  ['PUBLISH news 1', '', 'news'],
  ['PING', '', ''],
  ['EVALSHA 0 2 a b c', 'a b', 'a b', true],
  ['EVAL_RO x 1 a', 'a', '', true],
  ['FLUSHDB', '*', '*', true],
])('%s reads "%s" and writes "%s"', (commands, ...expected) => {
  const { reads, writes, isOpaque } = accessOf(commands.split('; ').map((line) => line.split(' ')));
  expect([reads.join(' '), writes.join(' '), ...(isOpaque ? [true] : [])]).toEqual(expected);
});

test('additions to queues and channels, and scripts, may pass work to a consumer', () => {
  const mayQueue = (commands) => accessOf(commands.split('; ').map((line) => line.split(' '))).mayQueue === true;
  const queueing = ['lpush a 1', 'XADD a * b 1', 'SPUBLISH a 1', 'EVALSHA 0 0', 'INCR a; GET b; DEL c; ZADD d 1 e'];
  const others = ['SET a rpush', 'BRPOP a 0', 'SUBSCRIBE a', 'KEYS *', 'INCR a; GET b'];
  expect([...queueing, ...others].filter(mayQueue)).toEqual(queueing);
});
