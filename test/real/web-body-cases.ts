/** The bodies of requests and responses. */
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import {
  decode,
  encode,
  openStream,
  outcome,
  pathOf,
  pick,
  readText,
  sleep,
  slowStream,
  type WebCase,
  type WebCases,
} from './web-case.ts';
import { echo, json, responding } from './web-request-cases.ts';

const posting = (body: () => unknown, init = {}): WebCase => ({
  server: echo('content-type', 'content-length', 'transfer-encoding'),
  client: ({ http }) => json(http, { method: 'POST', body: body(), ...init }),
});

const receiving = (respond: () => Response, read: (response: Response) => unknown): WebCase => ({
  server: responding(respond),
  client: ({ http }) => outcome(fetch(http).then(read)),
});

const encoded = (encoding: string, body: () => unknown): WebCase =>
  receiving(
    () => new Response(body(), { headers: { 'content-encoding': encoding } }),
    async (response) => [response.headers.get('content-encoding'), await response.text().catch(({ name }) => name)],
  );

function sampleForm(): FormData {
  const form = new FormData();
  form.append('name', 'änn');
  form.append('file', new Blob(['a\r\nb'], { type: 'text/csv' }), 'rows.csv');
  return form;
}

const entriesOf = (form: FormData) =>
  Promise.all(
    [...form].map(async ([key, value]) =>
      typeof value === 'string' ? [key, value] : [key, value.name, value.type, await value.text()],
    ),
  );

export const BODY_CASES: WebCases = {
  'a string body': posting(() => 'héllo \ud800'),
  'an empty body': posting(() => ''),
  'a JSON body': posting(() => JSON.stringify({ a: [1] }), { headers: { 'content-type': 'application/json' } }),
  'an object as the body': posting(() => ({ a: 1 })),
  'a URLSearchParams body': posting(() => new URLSearchParams({ a: '1 2', b: 'é' })),
  'a Blob body': posting(() => new Blob(['one', encode('two'), new Blob(['three'])], { type: 'text/x-probe' })),
  'an ArrayBuffer body': posting(() => encode('buffer').buffer),
  'a view of a buffer as the body': posting(() => new DataView(encode('0123456789').buffer, 2, 3)),
  'a Uint16Array body': posting(() => new Uint16Array([0x6261, 0x6463])),
  'a streamed body': posting(() => slowStream(['a', 'b', 'c']), { duplex: 'half' }),
  'a streamed body with a declared length': posting(() => slowStream(['a', 'b']), {
    duplex: 'half',
    headers: { 'content-length': '2' },
  }),
  'an async generator as the body': posting(
    async function* () {
      yield encode('a');
      await sleep(5);
      yield 'b';
    },
    { duplex: 'half' },
  ),
  'a body is copied when fetch is called': {
    server: echo(),
    client({ http }) {
      const body = encode('before');
      const result = json(http, { method: 'POST', body });
      body.fill(0x78);
      return result;
    },
  },
  'a FormData body': {
    server: responding(async (request) =>
      Response.json([request.headers.has('content-length'), await entriesOf(await request.formData())]),
    ),
    client: ({ http }) => json(http, { method: 'POST', body: sampleForm() }),
  },
  'the bytes of a FormData body': {
    server: responding(async (request) => {
      const boundary = request.headers.get('content-type').split('boundary=')[1];
      return Response.json((await request.text()).replaceAll(boundary, 'BOUNDARY'));
    }),
    client({ http }) {
      const body = sampleForm();
      body.append('a"b\n', 'c\nd');
      body.append('blob', new Blob(['e']));
      return json(http, { method: 'POST', body });
    },
  },
  'a FormData response': receiving(
    () => new Response(sampleForm()),
    async (response) => entriesOf(await response.formData()),
  ),
  'a Blob response': receiving(
    () => new Response(new Blob([new Uint8Array([0, 255, 128])], { type: 'image/png' })),
    async (response) => {
      const blob = await response.blob();
      return [blob.type, [...new Uint8Array(await blob.arrayBuffer())]];
    },
  ),
  'an empty response has a body': receiving(
    () => new Response(null),
    async (response) => [response.body !== null, pick(response.headers, 'content-length'), await response.text()],
  ),
  'invalid JSON': receiving(
    () => new Response('{'),
    (response) => response.json().catch(({ name }) => name),
  ),
  'a body can be read once': receiving(
    () => new Response('x'),
    async (response) => [await response.text(), response.bodyUsed, await response.text().catch(({ name }) => name)],
  ),
  'a large body in both directions': {
    server: responding(async (request) => new Response(await request.arrayBuffer())),
    async client({ http }) {
      const body = Buffer.alloc(2 ** 20, 'abc');
      return body.equals(Buffer.from(await (await fetch(http, { method: 'POST', body })).arrayBuffer()));
    },
  },
  'a response arrives in parts': {
    server() {
      const { stream, controller } = openStream([]);
      return {
        fetch(request) {
          const path = pathOf(request);
          if (path === '/') return new Response(stream);
          if (path === '/end') controller.close();
          else controller.enqueue(encode(path));
          return new Response();
        },
      };
    },
    async client({ http }) {
      const reader = (await fetch(http)).body.getReader();
      const parts = [];
      for (const path of ['/a', '/b']) parts.push(await fetch(http + path).then(() => readText(reader, path.length)));
      await fetch(`${http}/end`);
      return [parts, (await reader.read()).done];
    },
  },
  'a request arrives in parts': {
    server: (report) => ({
      async fetch(request) {
        for await (const chunk of request.body) report(decode(chunk));
        return new Response('done');
      },
    }),
    async client({ http, reports }) {
      const { stream, controller } = openStream(['a']);
      const response = fetch(http, { method: 'POST', body: stream, duplex: 'half' });
      await reports(1);
      controller.enqueue(encode('b'));
      const parts = await reports(2);
      controller.close();
      return [parts, await (await response).text()];
    },
  },
  'a server streams the request back': {
    server: responding((request) => new Response(request.body)),
    async client({ http }) {
      const { stream, controller } = openStream(['a']);
      const reader = (await fetch(http, { method: 'POST', body: stream, duplex: 'half' })).body.getReader();
      const first = await readText(reader);
      controller.enqueue(encode('b'));
      controller.close();
      return [first, await readText(reader), (await reader.read()).done];
    },
  },
  'a server responds before the request has ended': {
    server: responding(() => new Response('too large', { status: 413 })),
    async client({ http }) {
      const response = await fetch(http, { method: 'POST', body: openStream(['a']).stream, duplex: 'half' });
      return [response.status, await response.text(), (await fetch(http)).status];
    },
  },
  'a response through a TextDecoderStream': receiving(
    () => new Response(slowStream(['hé', 'llo'])),
    async (response) => {
      let text = '';
      for await (const part of response.body.pipeThrough(new TextDecoderStream())) text += part;
      return text;
    },
  ),
  'a response stream of strings': receiving(
    () => new Response(ReadableStream.from(['a', 'b'])),
    (response) => response.text(),
  ),
  'a response is a byte stream': receiving(
    () => new Response(slowStream(['abc'])),
    async (response) => {
      const reader = response.body.getReader({ mode: 'byob' });
      const read = async (min) => (await reader.read(new Uint8Array(2), { min })).value;
      return [decode(await read(2)), decode(await read(1)), (await reader.read(new Uint8Array(2))).done];
    },
  ),
  'gzip is decoded': encoded('gzip', () => gzipSync('hello')),
  'deflate is decoded': encoded('deflate', () => deflateSync('hello')),
  'raw deflate is decoded': encoded('deflate', () => deflateRawSync('hello')),
  'brotli is decoded': encoded('br', () => brotliCompressSync('hello')),
  'two encodings are decoded': encoded('deflate, GZIP', () => gzipSync(deflateSync('hello'))),
  'streamed gzip is decoded': encoded('gzip', () => slowStream(['a', 'b']).pipeThrough(new CompressionStream('gzip'))),
  'an unknown encoding is not decoded': encoded('custom', () => 'hello'),
  'invalid gzip fails the body': encoded('gzip', () => 'this is plain text'),
};
