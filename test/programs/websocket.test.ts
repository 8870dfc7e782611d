/** WebSocket messages as steps, and in the call log. */
import { constants, createDeflateRaw } from 'node:zlib';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Conversation } from '../../programs/calls/conversation.ts';
import { FrameReader } from '../../programs/os/protocols/websocket-frames.ts';
import { connectionReset } from '../../sim/index.ts';
import { simulate } from './simulate.ts';

const OPCODES = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 };

function frame(type, payload, { isFinal = true, isCompressed = false, mask = undefined } = {}) {
  const data = Buffer.from(payload);
  const length = Buffer.alloc(data.length > 65_535 ? 8 : data.length > 125 ? 2 : 0);
  if (length.length === 8) length.writeBigUInt64BE(BigInt(data.length));
  if (length.length === 2) length.writeUInt16BE(data.length);
  const head = [
    (isFinal ? 0x80 : 0) | (isCompressed ? 0x40 : 0) | OPCODES[type],
    (mask ? 0x80 : 0) | { 0: data.length, 2: 126, 8: 127 }[length.length],
  ];
  const body = mask ? [mask, data.map((byte, i) => byte ^ mask[i % 4])] : [data];
  return Buffer.concat([Buffer.from(head), length, ...body]).toString('latin1');
}

test('messages survive masks, fragments, control frames between them, and any split of the bytes', async () => {
  const message = fc.record({
    type: fc.constantFrom('text', 'binary'),
    size: fc.oneof(fc.nat(300), fc.constantFrom(125, 126, 65_535, 65_536)),
    fill: fc.uint8Array({ minLength: 1, maxLength: 7 }),
    cuts: fc.array(fc.nat(300), { maxLength: 3 }),
    mask: fc.option(fc.uint8Array({ minLength: 4, maxLength: 4 }), { nil: undefined }),
    hasPings: fc.boolean(),
  });
  const property = fc.property(fc.array(message, { maxLength: 4 }), fc.integer({ min: 1, max: 400 }), (all, step) => {
    const expected = [];
    let bytes = '';
    for (const { type, size, fill, cuts, mask, hasPings } of all) {
      const payload = Buffer.alloc(size, fill);
      const starts = [0, ...cuts.toSorted((a, b) => a - b)];
      for (const [i, start] of starts.entries()) {
        if (hasPings) bytes += frame('ping', [i], { mask });
        if (hasPings) expected.push(`ping 0${i}`);
        const isFinal = i === starts.length - 1;
        bytes += frame(i === 0 ? type : 'continuation', payload.subarray(start, starts[i + 1]), { isFinal, mask });
      }
      expected.push(`${type} ${payload.toString('hex')}`);
    }
    const reader = new FrameReader();
    const read = [];
    for (let at = 0; at < bytes.length; at += step) read.push(...reader.read(bytes.slice(at, at + step)));
    expect(read.map(({ type, payload }) => `${type} ${payload.toString('hex')}`)).toEqual(expected);
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

/** Returns the actions of the writers. Each write is read at once, unless it starts with `~`. */
function decoded(writes, { target = '/', isLogged = true } = {}) {
  const actions = [];
  const node = (id) => ({ id, world: { steps: {} } });
  const conversation = Object.assign(new Conversation(node('client'), node('server'), 80), { isLogged });
  const report = ({ verb, name, call, text }) => {
    if (!/^(receives|resumes)$/.test(verb)) actions.push([verb, name, call?.text, text].filter(Boolean).join(' | '));
  };
  const client = conversation.tap(true, report);
  const server = conversation.tap(false, report);
  const handshake = [`>GET ${target} HTTP/1.1\r\n\r\n`, '<HTTP/1.1 101 OK\r\nUpgrade: WebSocket\r\n\r\n'];
  for (const write of [...handshake, ...writes]) {
    const [writer, reader] = write[0] === '<' ? [server, client] : [client, server];
    writer.wrote(write.slice(1));
    if (write[0] !== '~') reader.read(write.slice(1));
  }
  return actions.slice(2);
}

const texts = (...writes) => writes.map((write) => write[0] + frame('text', write.slice(1)));

test('arbitrary bytes never throw, and a malformed frame makes the rest opaque', async () => {
  const write = fc
    .tuple(fc.constantFrom('<', '>'), fc.uint8Array({ maxLength: 40 }))
    .map(([side, bytes]) => side + Buffer.from(bytes).toString('latin1'));
  await fc.assert(
    fc.property(fc.array(write), (writes) => void decoded(writes)),
    { seed: 1, numRuns: 200 },
  );
  expect(decoded([`>${frame('continuation', 'x')}`, '<y'])).toEqual(['sends | TCP 80', 'replies | TCP 80']);
});

test('a response goes to the message that shares its values, and only if the server has read that', () => {
  const writes = texts('>{"n":1}', '>{"n":2}', '<{"done":1}', '<{"error":"full"}', '~{"n":3}', '<{"news":3}');
  expect(decoded(writes).slice(2)).toEqual([
    'replies | WS | WS {"n":1} | {"done":1}',
    'rejects | WS | WS {"n":2} | {"error":"full"}',
    'sends | WS | WS {"n":3}',
    'sends | WS | WS {"news":3}',
  ]);
  expect(decoded(texts('>{"to":{"n":1}}', '>add tea', '>other', '<added tea', '<[[1]]')).slice(3)).toEqual([
    'replies | WS | WS add tea | added tea',
    'replies | WS | WS {"to":{"n":1}} | [[1]]',
  ]);
  expect(decoded(texts('>{"id":1,"method":"add"}', '<{"id":7,"type":"user-17"}'))).toEqual([
    'sends | WS add | WS {"id":1,"method":"add"}',
    'sends | WS * | WS {"id":7,"type":"user-17"}',
  ]);
});

test('control frames and binary messages are readable', () => {
  const writes = [frame('binary', [0, 255]), frame('binary', 'é'), frame('ping', 'a')].map((one) => `>${one}`);
  expect(decoded([...writes, `<${frame('pong', 'a')}${frame('close', [3, 232, 0x6f, 0x6b])}`])).toEqual([
    'sends | WS binary | WS (binary, 2 B) 00 ff',
    'sends | WS | WS é',
    'sends | WS ping | WS ping',
    'replies | WS ping | WS ping | pong',
    'sends | WS close | WS close 1000 ok',
  ]);
});

test('compressed messages can refer to earlier ones, and damaged ones are not noise', async () => {
  const deflate = createDeflateRaw();
  const writes = [];
  for (const text of ['the first long message', 'the first long message, again']) {
    deflate.write(text);
    await new Promise((done) => deflate.flush(constants.Z_SYNC_FLUSH, done));
    writes.push(`<${frame('text', deflate.read().subarray(0, -4), { isCompressed: true })}`);
  }
  expect(decoded([...writes, `<${frame('text', [255, 255], { isCompressed: true })}`])).toEqual([
    'sends | WS | WS the first long message',
    'sends | WS | WS the first long message, again',
    'sends | WS | WS (compressed)',
  ]);
});

test('Socket.IO events have their names, and only acknowledgements respond to them', () => {
  const writes = texts('>40', '<40{}', '>42/shop,7["add item",1]', '<42["news",1]', '<43/shop,7[]', '<2', '>3');
  const actions = decoded(writes, { target: '/socket.io/?EIO=4&transport=websocket', isLogged: false });
  expect(actions.map((one) => one.split(' | ', 2).join(' '))).toEqual([
    ...['sends WS connect', 'replies WS connect', 'sends WS add item', 'sends WS news', 'replies WS add item'],
    ...['sends WS ping', 'sends WS pong'],
  ]);
});

test('the call log has each message with its line and outcome, and a fault can name it in both ways @slow', async () => {
  const programs = { server: { main: 'server.mjs' }, client: { main: 'client.mjs', startAfter: ['server'] } };
  const run = (after, explain) => {
    const faults = [connectionReset({ from: ['client'], to: ['server'], after: { node: 'server', ...after } })];
    return simulate('test/programs/websocket', programs, { faults, explain });
  };
  const { callLog, digest } = await run({ replies: 'WS reserve', nth: 2 }, true);
  const rows = callLog.calls
    .filter(({ kind }) => kind === 'request')
    .map(({ from, text, outcome, result, userFrame }) => [from, text, outcome, result, callLog.frames[userFrame].line]);
  expect(rows).toEqual([
    ['client', 'GET /seats', 'answered', '101 Switching Protocols', 5],
    ['server', 'WS hello', 'answered', 'delivered', 9],
    ['client', 'WS {"type":"reserve","seat":1}', 'answered', '{"reserved":1}', 8],
    ['client', 'WS {"type":"typing"}', 'answered', 'delivered', 9],
    ['client', 'WS {"type":"reserve","seat":2}', 'reset', '{"reserved":2}', 10],
  ]);
  expect((await run({ replies: 'TCP 8080', nth: 2 }, false)).digest).toBe(digest);
}, 120_000);
