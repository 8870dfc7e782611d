import { expect, test } from '@jest/globals';
import { decodeBinary } from '../../services/postgres/engine/binary-values.ts';
import { int16, int32, message, SYNC } from '../../services/postgres/engine/wire.ts';
import { Pipeline } from '../../services/postgres/server/pipeline.ts';
import { Outcome, queryText } from '../../services/postgres/server/report.ts';
import { PostgresDecoder } from '../../services/postgres/steps.ts';

test.each([
  [20, 'ffdfffffffffffff', '-9007199254740993'],
  [700, '3dcccccd', '0.1'],
  [1082, 'ffffffff', '1999-12-31'],
  [1114, '0000000000989680', '2000-01-01 00:00:10'],
  [1184, 'ffffffffffffffff', '1999-12-31 23:59:59.999999+00'],
  [1700, '0003 0001 4000 0002 0001 0002 1388', '-10002.50'],
  [1700, '0001 fffe 0000 0005 03e8', '0.00001'],
  [3802, '017b7d', '{}'],
  [1007, '00000001 00000001 00000017 00000002 00000001 00000004 00000007 ffffffff', '{7,NULL}'],
  [1007, '00000001 00000000 00000017 7fffffff 00000001', undefined],
  [23, '01', undefined],
  [17, '00000001', undefined],
])('decodes type %i from %s', (type, hex, text) => {
  expect(decodeBinary(Buffer.from(hex.replaceAll(' ', ''), 'hex'), type)).toBe(text);
});

const READY = message('Z', Buffer.from('I'));
const BINARY = [int16(1), int16(1)];
const VALUE = [int16(1), int32(4), int32(-42)];
const prepare = (name) => [message('P', name, 'select $1 + 0', int16(0)), message('D', `S${name}`), SYNC];
/** The first statement fails, and gets no description. */
const REQUESTS = [
  ...prepare('bad'),
  ...prepare('s'),
  message('B', '', 's', ...BINARY, ...VALUE, ...BINARY),
  message('E', '', int32(0)),
];
const RESPONSES = [
  message('E', ''),
  READY,
  message('t', int16(1), int32(23)),
  message('T', int16(1), 'n', Buffer.alloc(6), int32(23), Buffer.alloc(8)),
  READY,
];

test('reports show binary parameters and rows by the types that the server described', () => {
  const pipeline = new Pipeline();
  for (const one of REQUESTS) pipeline.push(one);
  const [, , { query }] = [1, 2, 3].map(() => pipeline.next({ probes: 'on change', isDiskFull: () => false }));
  for (const one of RESPONSES) pipeline.types.fromServer(one);
  const outcome = new Outcome();
  outcome.add(message('D', ...VALUE));
  expect([queryText(query), outcome.text(query)]).toEqual(['select $1 + 0 [$1 = -42]', 'OK: (-42)']);
});

test("a client's calls show binary parameters", () => {
  const calls = [];
  const decoder = new PostgresDecoder({ request: (_name, _detail, call) => calls.push(call), response() {} });
  decoder.fromClient(message('', int32(3 << 16), '').toString('latin1'));
  decoder.fromServer(READY.toString('latin1'));
  decoder.fromClient(Buffer.concat(REQUESTS).toString('latin1'));
  decoder.fromServer(Buffer.concat(RESPONSES).toString('latin1'));
  expect(calls[0].describe()).toBe('select $1 + 0 [$1 = -42]');
});
