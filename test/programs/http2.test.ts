import { once } from 'node:events';
import http2 from 'node:http2';
import { Duplex } from 'node:stream';
import { expect, test } from '@jest/globals';
import { Decoder, Encoder } from '../../programs/os/protocols/http2/hpack.ts';
import { encodeFrame, PREFACE, TYPE } from '../../programs/os/protocols/http2/frames.ts';
import { decodeHuffman, encodeHuffman } from '../../programs/os/protocols/http2/huffman.ts';
import { testAuthority } from '../../entries/programs.ts';
import { inPlainNode, simulate } from './simulate.ts';

const FOLDER = 'test/programs/http2';

test.each([
  ['features.cjs', 'closed'],
  ['violations.cjs', 'empty window update: goaway 1'],
])('%s prints the same as in plain Node', async (main, last) => {
  const { lines } = await simulate(FOLDER, { app: { main } });
  expect(lines()).toEqual(await inPlainNode(`${FOLDER}/${main}`, { timeout: 60_000 }));
  expect(lines().at(-1)).toBe(last);
});

test('a secure server negotiates HTTP/2 or HTTP/1.1, and a ping takes virtual time', async () => {
  const { cert, key } = testAuthority().issue('server');
  const programs = {
    server: { main: 'server.cjs', env: { CERT: cert, KEY: key } },
    client: { main: 'secure-client.cjs' },
  };
  const first = await simulate(FOLDER, programs);
  const [secure, duration, fallback] = first.lines('client');
  expect([secure, fallback]).toEqual(['2.0 h2', '1.1']);
  expect(Number(duration)).toBeGreaterThan(0);
  expect(first.states.client.exitCode).toBe(0);
  const second = await simulate(FOLDER, programs);
  expect([second.digest, second.lines()]).toEqual([first.digest, first.lines()]);
});

test.each([
  ['1', ['goaway 2', 'done']],
  ['500', ['done']],
])('the limit for resets follows the virtual clock: pauses of %s ms @slow', async (pause, expected) => {
  const programs = { server: { main: 'server.cjs' }, client: { main: 'canceller.cjs', args: [pause] } };
  expect((await simulate(FOLDER, programs, { duration: '40s' })).lines('client')).toEqual(expected);
});

test('the Huffman code decodes every byte that it encodes', () => {
  const text = String.fromCharCode(...Array(256).keys());
  const bytes = [];
  encodeHuffman(text, bytes);
  expect(decodeHuffman(Uint8Array.from(bytes))).toBe(text);
});

test('the encoder produces the same bytes as nghttp2, and the decoder reads them', async () => {
  // Each value is compressible, so that the Huffman code of every valid byte is used. The table overflows several times.
  const valueOf = (byte) => `a${String.fromCharCode(byte)}${'a'.repeat(20)}`;
  const bytes = [9, ...Array(256).keys()].filter((byte) => byte === 9 || (byte >= 32 && byte !== 127));
  const names = ['name', 'cookie', 'authorization', 'etag', 'user-agent', 'www-authenticate', 'referer', 'date'];
  const requests = bytes.map((byte) => ({
    ':method': 'GET',
    ':authority': 'a',
    ':scheme': 'http',
    ':path': `/${byte}`,
    [names[byte % names.length]]: valueOf(byte),
  }));
  const written = [];
  const socket = new Duplex({ read() {}, write: (chunk, _, done) => done(null, written.push(Buffer.from(chunk))) });
  socket.push(encodeFrame({ type: TYPE.settings, flags: 0, id: 0, payload: Buffer.alloc(0) }));
  const client = http2.connect('http://a', { createConnection: () => socket });
  await once(client, 'remoteSettings');
  for (const headers of requests) client.request(headers);
  const blocks = [];
  while (blocks.length < requests.length) {
    await new Promise(setImmediate);
    const all = Buffer.concat(written);
    blocks.length = 0;
    for (let at = PREFACE.length; at < all.length; at += 9 + all.readUIntBE(at, 3))
      if (all[at + 3] === TYPE.headers) blocks.push(all.subarray(at + 9, at + 9 + all.readUIntBE(at, 3)));
  }
  client.destroy();
  const encoder = new Encoder(4096);
  const decoder = new Decoder();
  for (const [i, block] of blocks.entries()) {
    const fields = decoder.decode(block);
    expect(Object.fromEntries(fields.map(({ name, value }) => [name, value]))).toEqual(requests[i]);
    expect(encoder.encode(fields).toString('hex')).toBe(block.toString('hex'));
  }
});
