/** Decoders declare the parameters of calls, from which reports find conflicts. */
import { expect, test } from '@jest/globals';
import { overlaps } from '../../explain/calls/overlap.ts';
import { httpDecoder } from '../../programs/os/protocols/http.ts';
import { Mask } from '../../sim/secrets/mask.ts';
import { PostgresDecoder } from '../../services/postgres/steps.ts';
import { RedisDecoder } from '../../services/redis/steps.ts';

const int16 = (n) => String.fromCharCode(n >> 8, n & 255);
const message = (type, body) => `${type}\0\0${int16(body.length + 4)}${body}`;

function query(sql, values) {
  const bound = values.map((value) => `\0\0${int16(String(value).length)}${value}`).join('');
  const bind = message('B', `\0\0\0\0${int16(values.length)}${bound}\0\0`);
  return message('', '\0\x03\0\0\0') + message('P', `\0${sql}\0\0\0`) + bind + message('E', '\0\0\0\0\0');
}

/** Decodes an SQL statement with its values, an HTTP request line or a Redis command. */
function decode(text, ...values) {
  let call;
  const messages = {
    request: (name, _, content) => (call = { name, whole: content.describe?.(), ...content.parameters() }),
  };
  if (/^(SELECT|INSERT|UPDATE|DELETE)/.test(text)) new PostgresDecoder(messages).fromClient(query(text, values));
  else if (text.includes(' /')) httpDecoder(messages, () => text).fromClient(`${text} HTTP/1.1\r\n\r\n`);
  else new RedisDecoder(messages).fromClient(`${text}\r\n`);
  return { ...call, outcome: 'answered', receivedAt: 0, access: /^(SELECT|H?GET|SISM)/.test(text) ? 'read' : 'write' };
}

test.each([
  [['SELECT n FROM t WHERE id = $1', 7], ['UPDATE t SET n = $1 WHERE "t"."id" = $2', 1, 7], true],
  [['SELECT n FROM t WHERE id = $1', 7], ['UPDATE t SET n = $1 WHERE id = $2', 7, 8], false],
  ["SELECT n FROM t WHERE org = 1 AND id = 'a'", "DELETE FROM t WHERE org = 1 AND id = 'b'", false],
  ['SELECT n FROM t WHERE id IN (1, 2)', 'DELETE FROM t WHERE id = 2', true],
  ['SELECT n FROM t WHERE id = 1 OR id = 2', 'DELETE FROM t WHERE id = 1', true],
  ['SELECT sum(n) FROM t', 'INSERT INTO t VALUES (1)', true],
  ["SELECT 1 FROM t WHERE name = 'ann'", ['INSERT INTO t VALUES ($1)', 'ann'], true],
  ["SELECT 1 FROM t WHERE name = 'ann'", ['INSERT INTO t VALUES ($1)', 'bob'], false],
  ["INSERT INTO t VALUES ('ann', 1)", "INSERT INTO t VALUES ('bob', 1)", false],
  ['HGET h a', 'HSET h b a', false],
  ['HGET h a', 'HSET h b 1 a 2', true],
  ['HGETALL h', 'HSET h b 1', true],
  ['SISMEMBER done 7', 'EVAL abc 1 done 8', false],
  ['GET /files/1', 'PUT /files/2', false],
  ['GET /files/1?fresh', 'PUT /files/1', true],
  ["SELECT n FROM t WHERE id = 'this or that'", "DELETE FROM t WHERE id = 'other'", false],
  ['SELECT n FROM t WHERE id = 1', "UPDATE t SET note = 'where id = 2'", true],
  ['SELECT n FROM t WHERE id = 1', "UPDATE t SET note = ' [$1 = 1]' WHERE id = 2", false],
  ['SELECT n FROM t WHERE id = 1 -- or all', ['UPDATE t SET n = n-$1 WHERE id = $2', -5, -1], false],
  ['SELECT n FROM t WHERE id NOT IN (1)', 'DELETE FROM t WHERE id = 2', true],
  ['HGET h b', 'HSET h a "two words" b 1', true],
])('%j and %j overlap: %s', (first, second, expected) => {
  const [a, b] = [first, second].map((request) => decode(...[request].flat()));
  expect([overlaps(a, b), overlaps(b, a)]).toEqual([expected, expected]);
});

test('values replace only the placeholders outside strings', () => {
  const { sql, whole } = decode("UPDATE t SET a = $2, b = ' [$1 = '\n  WHERE id = $1", 7, "x,  $3 = '$1'");
  expect(sql.bound).toBe("UPDATE t SET a = 'x,  $3 = ''$1''', b = ' [$1 = ' WHERE id = 7");
  expect(whole).toContain(sql.prepared);
});

test('the key of a Redis command can contain spaces, and follow a subcommand', () => {
  expect(decode('XGROUP CREATE "new jobs" workers $').key).toBe('new jobs');
});

test('secrets are masked in all parameters, also if they are truncated', () => {
  const value = 'Zq8vK2mX9pL4wR7t';
  const calls = [
    decode('SELECT 1 FROM t WHERE a = $1 AND b = $2', value, '.'.repeat(110) + value),
    decode(`HGET ${value} ${value}`),
  ];
  expect(JSON.stringify(new Mask().add([{ name: 'TOKEN', value }]).data(calls))).not.toContain(value.slice(0, 6));
});
