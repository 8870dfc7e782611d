import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { readRecording } from '../../programs/clients/har/recording.ts';
import { httpLoad } from '../../programs/http-load.ts';
import { bodyOf } from '../../programs/clients/sessions/step-body.ts';
import { capture, fill } from '../../programs/clients/sessions/template.ts';
import { ConfigError } from '../../sim/index.ts';
import { entry, harText, withFile } from './har/builder.ts';
import { simulate } from './simulate.ts';

const URL_OF_API = 'http://api:3000';
const ID = '0b9f6c1e-52aa-4f0e-9d37-7c41e8a2b6d5';
const KEY = '7d2c9a40-1e6b-4c58-8f03-b5a97e31d2c4';
const ACCOUNT = { email: 'ann@corp.test', password: 'Tr0ub4dor3x' };

/** It also checks that the steps are valid. */
const read = (content, options = {}) =>
  withFile(content, (har) => {
    httpLoad({ url: URL_OF_API, har, ...options }).prepare('.');
    return readRecording({ har, ...options }, new URL(URL_OF_API), '.');
  });
const convert = (entries, options) => read(harText(entries), options);
const requests = (steps) => steps.map(({ request }) => request);
const get = (path, response, more) => entry(`GET ${path}`, undefined, response, more);
const bearer = (token) => ({ headers: { Authorization: `Bearer ${token}` } });
const run = (setup) => simulate('test/programs/har', `setups.ts#${setup}`, { duration: '3s' });

test("Playwright's recording of two services replays for many new users @slow", async () => {
  const { sessions, operations, status, diagnostics } = await run('playwright');
  const writes = sessions[0].routes.filter(({ isWrite }) => isWrite);
  expect(writes.map(({ route }) => route)).toEqual([
    'POST /api/boards',
    'POST /api/boards/{boardId}/cards',
    'POST /api/cards/{cardId}/files',
    'POST /graphql (createOrder)',
    'POST /graphql (payOrder)',
  ]);
  for (const { succeeded } of sessions[0].routes) expect(succeeded).toBeGreaterThan(5);
  expect(operations.filter(({ outcome }) => outcome === 'fail' || outcome === 'info')).toEqual([]);
  expect(status).toBe('held');
  expect(diagnostics).toContainEqual(
    expect.objectContaining({ code: 'recording', message: expect.stringContaining('localhost:38103') }),
  );
}, 30_000);

test('a sanitised recording finds its token, its scheme and its code in mail @slow', async () => {
  const { sessions, status } = await run('sanitised');
  for (const { succeeded } of sessions[0].routes) expect(succeeded).toBeGreaterThan(5);
  expect(status).toBe('held');
}, 30_000);

test('recorded credentials are sent, and masked in the result @slow', async () => {
  const result = await run('credentials');
  const { states: _, ...reported } = result;
  const text = JSON.stringify(reported);
  for (const secret of ['ann@corp.test', 'Tr0ub4dor3x', 'Zq81mmPx0Lk2', 'k-93Hd72Lq0aa', 'Jw7Pq2Xn5Rt8'])
    expect(text).not.toContain(secret);
  expect(result.lines('api').join()).toMatch(/masked recorded password.*masked recorded x_api_key/);
}, 30_000);

test('equal small ids are told apart by their names', () => {
  const { steps } = convert([
    get('/products', { data: [{ id: 1 }, { id: 2 }] }),
    entry('POST /parts', {}, { part_no: 1 }),
    entry('POST /carts', {}, '', { status: 201, received: { Location: '/carts/1' } }),
    entry(
      'POST /orders',
      { cartId: 1, items: [{ product_id: '2', quantity: 1 }], categoryId: 1 },
      { order: { id: 1 } },
    ),
    get('/orders/1/parts/1?page=1'),
  ]);
  expect(steps[3].body).toEqual({
    cartId: '{{cartId|number}}',
    items: [{ product_id: '{{productId|string}}', quantity: 1 }],
    categoryId: 1,
  });
  expect(steps[0].capture).toEqual({ productId: 'data.1.id' });
  expect(capture(steps[2].capture.cartId, { body: '', headers: { location: 'http://a/carts/7?b' } })).toBe('7');
  expect(steps[4].request).toBe('GET /orders/{{orderId}}/parts/{{partNo}}?page=1');
});

test('two resources of one kind keep their roles, and an id is found in a page', () => {
  const { steps } = convert([
    entry('POST /accounts', {}, { id: 1 }),
    entry('POST /accounts', {}, { id: 2 }),
    entry('POST /transfers', { from: 2, toAccountId: 1, amount: 2 }),
    get('/notes', '<a href="/notes/new"></a><a href="/notes/4"></a><a href="/notes/5"></a>'),
    entry('POST /notes/5/delete'),
  ]);
  expect(steps[2].body).toEqual({ from: '{{accountId}}', toAccountId: '{{accountId.2}}', amount: 2 });
  expect([steps[0].capture, steps[1].capture]).toEqual([{ 'accountId.2': 'id' }, { accountId: 'id' }]);
  expect(capture(steps[3].capture.noteId, { body: '"/notes/8" "/notes/9"' })).toBe('9');
});

test('a UUID that the client made is new, and stays the same where the recording reuses it', () => {
  const { steps } = convert([
    entry(`PUT /carts/${ID}`, {}, { id: ID }, { headers: { 'Idempotency-Key': KEY } }),
    entry('POST /checkout', { cart: ID }),
  ]);
  const [[name, [template]]] = Object.entries(steps[0].set);
  expect([template, steps[0].headers['idempotency-key']]).toEqual(['{{uuid}}', '{{uuid}}']);
  expect([steps[0].request, steps[1].body]).toEqual([`PUT /carts/{{${name}}}`, { cart: `{{${name}}}` }]);
});

test('a varied value keeps its format', () => {
  const body = { code: 'EUR', phone: '+1 555 010-9999', slug: 'my-note', id: 5, text: 'Hello' };
  const [{ set, body: template }] = convert([entry('POST /things', body)]).steps;
  const varied = (uuid) => {
    const own = Object.entries(set).map(([name, [one]]) => [name, fill(one, new Map([['uuid', uuid]]))]);
    return fill(template, new Map(own));
  };
  expect(varied(ID)).toEqual({
    code: expect.stringMatching(/^[A-Z]{3}$/),
    phone: expect.stringMatching(/^\+1 555 0\d\d-\d{4}$/),
    slug: expect.stringMatching(/^my-note[a-z]+$/),
    id: expect.any(Number),
    text: 'Hello',
  });
  for (const name of ['code', 'phone', 'slug', 'id']) expect(varied(ID)[name]).not.toEqual(varied(KEY)[name]);
});

const SIGNED_UP = [
  entry('POST /users', { ...ACCOUNT, confirm: ACCOUNT.password }),
  entry('POST /sessions', ACCOUNT, { jwt: 'a1b2c3d4e5' }),
  entry('POST /notes', {}, {}, { headers: { Authorization: 'Token a1b2c3d4e5' } }),
  entry('DELETE /sessions'),
];
const OWN = { email: '{{email}}', password: '{{password}}' };

test("the recorded account becomes the session's own only after a sign-up, or with login", () => {
  expect(convert(SIGNED_UP)).toMatchObject({
    login: [{ body: { ...OWN, confirm: '{{password}}' } }, { body: OWN, capture: { token: 'jwt' } }],
    steps: [{ request: 'POST /notes' }],
    headers: { authorization: 'Token {{token}}' },
    secrets: [],
  });
  const { login, values } = convert(SIGNED_UP.slice(1));
  expect(fill(login[0].body, new Map(Object.entries(values)))).toEqual(ACCOUNT);
  expect(JSON.stringify(login)).not.toContain(ACCOUNT.password);
  expect(convert(SIGNED_UP, { login: { email: 'a@b', password: 'c' } }).login).toMatchObject([
    { request: 'POST /sessions', body: OWN },
  ]);
  const replaced = convert(SIGNED_UP, { login: [{ request: 'POST /magic', capture: { token: 'token' } }] });
  expect(replaced).toMatchObject({ login: [], headers: { authorization: 'Token {{token}}' }, secrets: [] });
  expect(requests(replaced.steps)).toEqual(['POST /notes']);
});

test('a second user gets an account and a token of its own', () => {
  const { steps } = convert([
    entry('POST /register', ACCOUNT, { token: 'a1b2c3d4e5' }),
    entry('POST /register', { ...ACCOUNT, email: 'bob@corp.test' }, { token: 'f6g7h8i9j0' }),
    entry('POST /follow', { email: ACCOUNT.email }, {}, bearer('f6g7h8i9j0')),
    entry('POST /follow', { email: 'bob@corp.test' }, {}, bearer('a1b2c3d4e5')),
  ]);
  expect(steps[0]).toMatchObject({ set: { 'email.2': 'bob{{unique}}@corp.test' }, capture: { 'token.2': 'token' } });
  expect(steps.slice(1).map(({ body, headers }) => [body.email, headers.authorization])).toEqual([
    ['{{email}}', 'Bearer {{token.2}}'],
    ['{{email.2}}', undefined],
  ]);
});

test('Basic credentials, a cookie that the page made, and a CSRF token of a removed cookie are filled in', () => {
  const headers = {
    Authorization: `Basic ${btoa(`${ACCOUNT.email}:${ACCOUNT.password}`)}`,
    Cookie: '_ga=GA1.2.345678901; sid=s1e2s3s4i5; cart=c1a2r3t4x5',
    'X-CSRFToken': 'Zq81mmPx0Lk2',
  };
  const { steps } = convert([
    entry(
      'POST /signup',
      ACCOUNT,
      { cart: 'c1a2r3t4x5' },
      { received: { 'Set-Cookie': 'a=b\nsid=s1e2s3s4i5; Path=/' } },
    ),
    entry('POST /notes', {}, {}, { headers }),
  ]);
  expect(steps[0].headers).toMatchObject({ cookie: 'sid={{sid}}; cart={{cart}}', 'x-csrftoken': '{{session.csrf}}' });
  expect(Object.values(steps[0].set)).toEqual(['{{email}}:{{password}}']);
  expect(fill(steps[0].headers.authorization, new Map([[Object.keys(steps[0].set)[0], 'a:b']]))).toBe('Basic YTpi');
});

test('only the completed requests of the application remain, in the order of their start', () => {
  const at = (second) => ({ startedDateTime: `2024-05-01T10:00:0${second}.000+02:00` });
  const created = entry('POST /orders/', {}, {}, at(2));
  Object.assign(created.response.content, { text: btoa('{"id":3}'), encoding: 'base64' });
  const { steps, notes } = convert([
    get('/orders/3', {}, at(3)),
    get('/orders/3', {}, at(4)),
    created,
    entry('POST /orders', {}, '', { status: 308, ...at(1) }),
    entry('OPTIONS /orders', undefined, '', at(1)),
    get('/logo.svg', '', at(1)),
    get('/chunk', '', { _resourceType: 'script', ...at(1) }),
    get('data:image/png;base64,AAAA', '', at(1)),
    entry('POST /pending', {}, '', { status: 0, ...at(5) }),
    { request: entry('POST /unanswered').request, ...at(5) },
    ...[5, 6, 7].map((second) => entry('POST https://stats.example/collect?key=Zq81mmPx0Lk2', {}, {}, at(second))),
  ]);
  expect(requests(steps)).toEqual(['POST /orders/', 'GET /orders/{{orderId}}']);
  expect(notes).toEqual([expect.stringMatching(/stats\.example$/), expect.stringMatching(/pending.*unanswered/)]);
});

test('forms keep their repeated fields and their files', async () => {
  const part = (head, content) => `--b\r\nContent-Disposition: form-data; ${head}\r\n\r\n${content}\r\n`;
  const multipart = [
    part('name="noteId"', '7'),
    part('name="f"; filename="a.csv"\r\nContent-Type: text/csv', 'a,b'),
    part('name="f"; filename="b.png"\r\nContent-Type: image/png', ''),
  ];
  const { steps } = convert([
    entry('POST /notes', {}, { id: 7 }),
    entry('POST /tags', 'tag=a+b&tag=c&note[id]=7', {}, { type: 'application/x-www-form-urlencoded' }),
    entry('POST /files', `${multipart.join('')}--b--\r\n`, {}, { type: 'multipart/form-data; boundary=b' }),
  ]);
  const values = new Map([['noteId', '8&']]);
  expect([...new URLSearchParams(bodyOf(steps[1], values).body).values()]).toEqual(['a b', 'c', '8&']);
  const { type, body } = bodyOf(steps[2], values);
  const form = await new Response(body, { headers: { 'content-type': type } }).formData();
  const files = await Promise.all(form.getAll('f').map((file) => file.text()));
  expect([form.get('noteId'), ...files]).toEqual(['8&', 'a,b', expect.stringContaining('PNG')]);
});

test('attached content is read, but only from the folder of the recording', () => {
  const stepsWith = (name) => {
    const created = entry('POST /orders', {});
    created.response.content = { _file: name, mimeType: 'application/json', size: 8 };
    return withFile(harText([created, get('/orders/3')]), (har) => {
      writeFileSync(`${dirname(har)}/a1.json`, '{"id":3}');
      return readRecording({ har }, new URL(URL_OF_API), '.').steps;
    });
  };
  expect(stepsWith('a1.json')[1].request).toBe('GET /orders/{{orderId}}');
  expect(stepsWith('x/../a1.json')[1].request).toBe('GET /orders/3');
});

test.each(['utf8', 'utf16le'])('a byte order mark is ignored: %s', (encoding) => {
  expect(read(Buffer.from(`\uFEFF${harText(SIGNED_UP)}`, encoding)).steps).toEqual(convert(SIGNED_UP).steps);
});

test.each([
  ['', /empty/],
  ['<html>', /JSON/],
  [harText(SIGNED_UP).slice(0, 200), /cut off/],
  ['{"log": Tr0ub4dor3x}', /damaged/],
  ['{"openapi": "3.0.0"}', /log is missing/],
  [harText([{ request: { method: 'GET', url: 5 } }]), /entries\[0\]\.request\.url/],
  [harText([get('/app.js', '')]), /static files/],
  [harText(Array(2001).fill(get('/a'))), /2000/],
  [readFileSync('test/programs/har/session.zip').subarray(0, 900), /ZIP/],
])('an unusable file is rejected without quoting it: %#', (content, cause) => {
  expect(() => read(content)).toThrow(cause);
  expect(() => read(content)).not.toThrow(/Tr0ub/);
});

test('a missing or oversized file, and options that contradict it, are rejected', () => {
  const prepare = (har, more) => () => httpLoad({ url: URL_OF_API, har, ...more }).prepare('.');
  expect(prepare('none.har')).toThrow(/httpLoad\.har.*none\.har/);
  expect(prepare('a.har', { steps: [] })).toThrow(/httpLoad\.steps/);
  expect(prepare({ file: 'a.har', hosts: { 'http://a': 'b' } })).toThrow(/hosts/);
  expect(() => convert([entry('POST /notes', {})], { login: ACCOUNT })).toThrow(/httpLoad\.login/);
  withFile('', (har) => {
    truncateSync(har, 100_000_001);
    expect(prepare(har)).toThrow(/100 MB/);
  });
});

test('any requests give valid steps, whose fallbacks give the recorded request @slow', async () => {
  const word = fc.constantFrom(
    'id',
    'name',
    'token',
    'password',
    'userId',
    'code',
    '{{a}}',
    '{',
    'a.b',
    '1',
    ID,
    'a@b.c',
  );
  const text = fc.oneof(
    word,
    fc.string({ unit: 'binary', maxLength: 6 }),
    fc.array(word).map((all) => all.join(' ')),
  );
  const { data } = fc.letrec((tie) => ({
    data: fc.dictionary(text, fc.oneof({ maxDepth: 2 }, text, fc.nat(3), fc.array(text), tie('data')), { maxKeys: 4 }),
  }));
  const path = fc.array(fc.oneof(word, fc.constantFrom('users', 'login', 'verify', '%', '?a=%zz&{{b}}')), {
    maxLength: 3,
  });
  const call = fc.tuple(fc.constantFrom('GET', 'POST', 'PUT'), path, data, fc.oneof(data, text));
  const entriesOf = (calls) => calls.map(([method, parts, ...rest]) => entry(`${method} /${parts.join('/')}`, ...rest));
  const roundTrip = (body, calls) => {
    convert([entry('POST /first', {}), ...entriesOf(calls)]);
    const { steps, values } = convert([entry('POST /things', body)]);
    const all = new Map(Object.entries(values));
    for (const [name, pair] of Object.entries(steps[0].set ?? {})) all.set(name, fill(pair[1], all));
    expect(JSON.parse(bodyOf(steps[0], all).body)).toEqual(JSON.parse(JSON.stringify(body)));
  };
  await fc.assert(fc.property(data, fc.array(call, { maxLength: 5 }), roundTrip), {
    seed: 1,
    numRuns: 100,
  });
}, 30_000);

test('a damaged file is read or rejected, and never causes another error @slow', async () => {
  const files = [readFileSync('test/programs/har/session.zip'), Buffer.from(harText(SIGNED_UP))];
  const damage = (file, changes) => {
    const bytes = Buffer.from(file);
    for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
    try {
      expect(read(bytes).steps).toEqual(expect.any(Array));
    } catch (error) {
      if (!(error instanceof ConfigError && error.field === 'httpLoad.har')) throw error;
    }
  };
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
  await fc.assert(fc.property(fc.constantFrom(...files), changes, damage), {
    seed: 1,
    numRuns: 60,
  });
}, 30_000);

test('a recording without credentials gets a note only if the service asks for a login @slow', async () => {
  const notesOf = async (setup) =>
    (await run(setup)).diagnostics.filter(({ message }) => message.includes('session.har'));
  expect(await notesOf('afterLogin')).toHaveLength(1);
  expect(await notesOf('anonymous')).toEqual([]);
}, 30_000);

test("Safari's redirected forms get their bodies and their places back", () => {
  const headers = { 'Content-Type': 'application/x-www-form-urlencoded' };
  const redirect = (line, Location) =>
    entry(line, undefined, '', {
      status: 302,
      headers,
      received: { Location },
      startedDateTime: '1970-01-01T00:00:09Z',
    });
  const page = (second, body) =>
    entry('GET /notes', body, '', { type: '', startedDateTime: `2025-03-01T10:00:0${second}Z` });
  const { steps, notes } = convert([
    page(1),
    redirect('POST /notes', '/saved'),
    redirect('GET /saved', '/notes#top'),
    page(2, 'text=milk'),
    redirect('POST /clear', '/notes'),
    page(3),
    redirect('POST /notes', '/notes'),
    page(4, 'text=tea'),
  ]);
  expect(steps.map(({ request, form, body }) => form?.text ?? body ?? request).join()).toBe(
    'GET /notes,milk,GET /saved,GET /notes,POST /clear,GET /notes,tea,GET /notes',
  );
  expect(notes).toEqual([]);
  expect(convert([page(1, 'text=milk')]).notes).toHaveLength(1);
});

test('integers above 2^53 keep their digits, whether they are recorded or captured', () => {
  const textWith = (id) => `{"orderId":${id},"shopId":-9007199254740995,"textId":"9007199254740997"}`;
  const { steps, values } = convert([
    entry('POST /orders', {}, '{"id":9007199254740993}'),
    entry('POST /orders/9007199254740993/pay', textWith('9007199254740993')),
  ]);
  const orderId = capture(steps[0].capture.orderId, { body: '{"id":9223372036854775807}' });
  const all = new Map(Object.entries({ ...values, orderId }));
  expect(fill(steps[1].request, all)).toBe('POST /orders/9223372036854775807/pay');
  expect(bodyOf(steps[1], all).body).toBe(textWith('9223372036854775807'));
});

// A scan of the request for each field would take minutes.
test('each row of a bulk request gets its own value @slow', () => {
  const rows = Array.from({ length: 3000 }, (_, i) => ({ name: `row ${i}`, colour: 'red' }));
  expect(Object.keys(convert([entry('POST /imports', { rows })]).steps[0].set)).toHaveLength(3000);
});
