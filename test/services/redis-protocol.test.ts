import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { SortedSet } from '../../services/redis/data/collections.ts';
import { Dict } from '../../services/redis/data/dict.ts';
import { encodeCommand, encodeReply } from '../../services/redis/protocol/encode.ts';
import { matchesGlob } from '../../services/redis/protocol/glob.ts';
import { formatG17, formatShortest } from '../../services/redis/protocol/numbers.ts';
import { ReplyParser, RequestParser } from '../../services/redis/protocol/parse.ts';
import { formatCommand } from '../../services/redis/protocol/readable.ts';
import { catchError, map, RedisError, Status } from '../../services/redis/protocol/reply.ts';

const check = (...args) => fc.assert(fc.property(...args), { seed: 38 });
const textOf = (alphabet) => fc.string({ unit: fc.constantFrom(...alphabet) });
const bytes = textOf('ab\r\n\0\xff*$1 "');
const chunkSize = fc.integer({ min: 1, max: 30 });

function parse(parser, text, size = text.length) {
  const results = [];
  const error = catchError(() => {
    for (let at = 0; at < text.length; at += size) {
      parser.add(text.slice(at, at + size));
      for (let next; (next = parser.next()) !== undefined;) results.push(next);
    }
  });
  return error === undefined ? results : [...results, error.message];
}

test('commands survive any split of the stream', () =>
  check(fc.array(fc.array(bytes, { minLength: 1 })), chunkSize, (commands, size) => {
    const parser = new RequestParser();
    const text = commands.map(encodeCommand).join('');
    expect(parse(parser, text, size)).toEqual(commands);
    expect(parser.consumed).toBe(text.length);
  }));

test('malformed requests give the same result for any split', () =>
  check(fc.array(bytes), chunkSize, (lines, size) => {
    const text = lines.join('\r\n');
    expect(parse(new RequestParser(), text, size)).toEqual(parse(new RequestParser(), text));
  }));

test('replies survive any split of the stream', async () => {
  const scalar = fc.oneof(bytes, fc.integer(), fc.constantFrom(null, true, new Status('OK'), new RedisError('ERR a')));
  const nested = fc.oneof(scalar, fc.array(fc.array(scalar)), fc.tuple(bytes, scalar).map(map));
  await check(fc.array(nested, { maxLength: 4 }), chunkSize, (replies, size) => {
    const text = replies.map((reply) => encodeReply(reply, 3)).join('');
    expect(parse(new ReplyParser(), text, size)).toEqual(replies);
  });
});

test.each([
  ['set "a\\x41 \\n" \'b c\' \r\n', ['set', 'aA \n', 'b c']],
  ['get "a\r\n', 'ERR Protocol error: unbalanced quotes in request'],
  ['*1\r\n$536870913\r\n', 'ERR Protocol error: invalid bulk length'],
  ['*3000000000\r\n', 'ERR Protocol error: invalid multibulk length'],
  ['a'.repeat(70_000), 'ERR Protocol error: too big inline request'],
])('the request parser reads inline commands and enforces its limits: %#', (text, result) => {
  expect(parse(new RequestParser(), text, 7)).toEqual([result]);
});

test('a glob matches what the equivalent regular expression matches', () =>
  check(textOf('ab*?'), textOf('ab'), (pattern, text) => {
    const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`);
    expect(matchesGlob(pattern, `a${text}`)).toBe(expression.test(`a${text}`));
  }));

test('formatted doubles read back exactly', async () => {
  await check(fc.double({ noNaN: true, noDefaultInfinity: true }), (value) => {
    expect([Number(formatG17(value)), Number(formatShortest(value))]).toEqual([value, value]);
  });
  expect([formatG17(1.1), formatShortest(1.1)]).toEqual(['1.1000000000000001', '1.1']);
});

test('reports show commands without passwords', () => {
  expect(formatCommand(['hello', '3', 'auth', 'ann', 'secret'])).toBe('HELLO 3 auth ann (redacted)');
  expect(formatCommand(['set', 'a b', '\xff'])).toBe('SET "a b" "\\xff"');
});

const changes = fc.array(fc.tuple(fc.nat(60).map(String), fc.option(fc.nat(9), { freq: 3 })), {
  maxLength: 200,
  size: 'max',
});
const apply = (target, [key, value]) => (value === null ? target.delete(key) : target.set(key, value));

test('a sorted set orders its members as sorting does', () =>
  check(changes, (all) => {
    const sorted = new SortedSet();
    const model = new Map();
    for (const change of all) for (const target of [sorted, model]) apply(target, change);
    const expected = [...model].sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
    expect(sorted.order.slice().map(({ member, score }) => [member, score])).toEqual(expected);
    expect(expected.map(([member, score]) => sorted.rankOf(member, score))).toEqual([...expected.keys()]);
  }));

test('a scan returns every key that is present throughout, whatever else changes', () =>
  check(changes, changes, (before, during) => {
    const dict = new Dict();
    for (const change of before) apply(dict, change);
    const unseen = new Set(dict.keys());
    let cursor = 0;
    do {
      const step = dict.scan(cursor, 2);
      for (const key of step.keys) unseen.delete(key);
      for (const change of during.splice(0, 3)) if (apply(dict, change) && change[1] === null) unseen.delete(change[0]);
      cursor = step.cursor;
    } while (cursor !== 0);
    expect([...unseen]).toEqual([]);
  }));
