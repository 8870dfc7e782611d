import { inflateSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { readApi } from '../../programs/clients/openapi/read.ts';
import { ApiUser } from '../../programs/clients/openapi/user.ts';
import { ConfigError, RandomStream } from '../../sim/index.ts';

const identity = { email: 'ann@example.com', username: 'ann', password: 'Secret1!' };
const string = { type: 'string' };
const object = (properties, required = Object.keys(properties)) => ({ type: 'object', properties, required });
const takes = (schema, type = 'application/json') => ({ requestBody: { content: { [type]: { schema } } } });
const read = (document) => readApi(JSON.stringify(document), { source: 'api.json' });
const reply = (status, body, headers = {}) => ({ status, headers, body: JSON.stringify(body) ?? '' });
const item = { get: {}, patch: takes(object({ name: string })), delete: {} };
const named = { get: {}, post: takes(object({ name: string })) };

function drive(api, serve, count = 60, options = {}) {
  const user = new ApiUser(api, { identity, ...options });
  const random = new RandomStream('1', 'load');
  return Array.from({ length: count }, (_, at) => {
    const request = user.next(random);
    const response = request && serve(request, at + 1);
    return { ...request, status: response?.status, creation: request && user.observe(request, response) };
  });
}
const requests = (post, count = 1, serve = () => reply(200, {})) =>
  drive(read({ paths: { '/a': { post } } }), serve, count);

const SHOP = {
  servers: [{ url: 'https://example.com/{version}/', variables: { version: { default: 'v1' } } }],
  paths: {
    '/products/{productId}/reviews/{id}': item,
    '/products/{productId}/reviews': named,
    '/products/:id': item,
    '/products': { post: takes(object({ name: string, category_id: { type: 'integer' } })) },
    '/categories/{id}': item,
    '/categories': named,
  },
};

/** Stores resources by path, checks references and cascades deletions. */
function shop(rows = new Map()) {
  const exists = (path) => path === '/v1' || (rows.has(path) && exists(rows.get(path).parent));
  const serve = ({ method, path, data }, id) => {
    if (method === 'POST') {
      const parent = data.category_id ? `/v1/categories/${data.category_id}` : path.replace(/\/\w+$/, '');
      if (!exists(parent)) return reply(404);
      rows.set(`${path}/${id}`, { id, parent });
      return reply(201, { data: { id, ...data } });
    }
    if (path.endsWith('s')) return reply(200, []);
    if (!exists(path)) return reply(404);
    if (method === 'DELETE') rows.delete(path);
    return reply(200, { data: { id: rows.get(path)?.id } });
  };
  return Object.assign(serve, { exists });
}

test('every operation succeeds early, and the same seed gives the same requests', () => {
  const api = read(SHOP);
  const log = drive(api, shop(), 50);
  expect(new Set(log.filter(({ status }) => status < 300).map(({ operation }) => operation)).size).toBe(14);
  expect(drive(api, shop(), 50)).toEqual(log);
});

test('a created resource is gone exactly if it or one of its parents was deleted', () => {
  const server = shop();
  const log = drive(read(SHOP), server, 300);
  const deleted = log.filter(({ resource }) => resource?.action === 'delete').map(({ resource }) => resource.key);
  const creations = log.flatMap(({ creation }) => creation ?? []);
  const gone = creations.map(({ resource }) =>
    [resource.key, ...resource.parents].some((key) => deleted.includes(key)),
  );
  expect(creations.map((creation) => !server.exists(creation.read.path))).toEqual(gone);
  expect(new Set(gone).size).toBe(2);
});

test.each([
  [reply(201, { data: { note: { _id: 'x' } } }), '/notes/x'],
  [reply(200, { noteId: 7, author: { id: 1 } }), '/notes/7'],
  [reply(201, undefined, { location: 'http://api/notes/7' }), '/notes/7'],
  [reply(200, { code: 0, data: 7 }), '/notes/7'],
  [{ status: 201, body: '{"id":1234567890123456789}' }, '/notes/1234567890123456789'],
  [reply(202, { id: 7 }), undefined],
  [reply(200, { success: false, id: 7 }), undefined],
  [reply(200, { code: 200, requestId: 'r', author: { id: 1 } }), undefined],
  [reply(200, [{ id: 7 }]), undefined],
])('the response %j to a creation identifies %s', (response, path) => {
  const [{ creation }] = drive(read({ paths: { '/notes': { post: {} }, '/notes/{id}': item } }), () => response, 1);
  expect(creation?.read.path).toBe(path);
});

test('an explicit link provides a parameter that no name suggests', () => {
  const links = { next: { operationId: 'find', parameters: { x: '$response.body#/a/0' } } };
  const paths = { '/a': { post: { responses: { 201: { links } } } }, '/b/{x}': { get: { operationId: 'find' } } };
  expect(drive(read({ paths }), () => reply(201, { a: ['p q'] }), 2)[1].path).toBe('/b/p%20q');
});

test("load leaves sessions, credentials, other users' accounts and excluded routes alone", () => {
  const account = { ...item, patch: takes(object({ bio: string, password: string, role: string }, [])) };
  const paths = { '/users': { get: {} }, '/users/{id}': account, '/me': account, '/logout': item, '/admin/x': item };
  const users = reply(200, [{ id: 1 }, { id: 2, email: identity.email }]);
  const log = drive(read({ paths }), () => users, 200, { exclude: ['/admin/*'], values: { bio: 'b' } });
  const writes = log.filter(({ method, path }) => method !== 'GET' && path !== '/users/999999');
  expect(new Set(writes.map(({ path, body }) => `${path} ${body}`))).toEqual(
    new Set(['/me {"bio":"b"}', '/users/2 {"bio":"b"}']),
  );
});

test('a sign-up has the identity and the overrides inside its envelope', () => {
  const fields = object({ email: string, passwordConfirm: string, code: string });
  const api = read({ paths: { '/signup': { post: takes(object({ user: fields })) } } });
  const { data } = new ApiUser(api, { identity }).request(api.operations[0], new RandomStream('1', 'a'), { code: 'c' });
  expect(data).toEqual({ user: { email: identity.email, passwordConfirm: identity.password, code: 'c' } });
});

test('values respect constraints, and are unique despite an example', () => {
  const schema = object({
    email: { ...string, example: 'a@b.c' },
    sku: { ...string, pattern: '^[A-Z]{3}-\\d{4}$' },
    count: { type: ['integer', 'null'], exclusiveMinimum: 20, maximum: 29, multipleOf: 5 },
    kind: { anyOf: [{ type: 'null' }, { allOf: [{ enum: ['a'] }] }] },
    startsAt: string,
    endsAt: string,
    total: { readOnly: true },
  });
  const all = requests(takes(schema), 40).map(({ data }) => data);
  expect(new Set(all.map(({ email }) => email)).size).toBe(40);
  for (const { startsAt, endsAt, ...rest } of all) {
    expect(Date.parse(startsAt)).toBeLessThan(Date.parse(endsAt));
    expect(rest).toEqual({
      email: expect.stringContaining('@'),
      sku: expect.stringMatching(/^[A-Z]{3}-\d{4}$/),
      count: 25,
      kind: 'a',
    });
  }
});

test('Swagger 2 forms are URL-encoded, or multipart with a PNG image', async () => {
  const label = { in: 'formData', name: 'label', enum: ['a&b'] };
  expect(requests({ parameters: [label] })[0].body).toBe('label=a%26b');
  const [{ body, headers }] = requests({ parameters: [label, { in: 'formData', name: 'photo', type: 'file' }] });
  const form = await new Response(body, { headers }).formData();
  const png = Buffer.from(await form.get('photo').arrayBuffer());
  expect([form.get('label'), png.toString('latin1', 1, 4), inflateSync(png.subarray(41)).length]).toEqual([
    'a&b',
    'PNG',
    4,
  ]);
});

test.each([
  [{ message: ['property tag should not exist'] }, {}],
  [{ message: ['tag must be one of the following values: red, blue'] }, { tag: 'red' }],
  [{ errors: { tag: 'tag must be longer than or equal to 30 characters' } }, { tag: expect.stringMatching(/^.{30}$/) }],
  [{ message: '"tag" must be a number, "tag" must be greater than 50' }, { tag: 51 }],
  [{ issues: [{ path: ['body', 'tag'], message: 'Expected boolean, received string' }] }, { tag: false }],
  [{ message: "body must have required property 'currency'" }, { tag: expect.any(String), currency: 'USD' }],
  [
    { error: "Key: 'A.Tag' Error:Field validation for 'Tag' failed on the 'email' tag" },
    { tag: expect.stringContaining('@') },
  ],
])('the next request is repaired after %j', (error, expected) => {
  expect(requests(takes(object({ tag: string })), 2, () => reply(400, error))[1].data).toEqual(expected);
});

test('a number that Go requires is not zero', () => {
  const error = "Key: 'A.Skip' Error:Field validation for 'Skip' failed on the 'required' tag";
  const sent = requests(takes(object({ skip: { type: 'integer' } })), 2, () => reply(400, { error }));
  expect(sent.map(({ data }) => data.skip)).toEqual([0, 1]);
});

test('references may be cyclic or in other files, and remote ones are reported', () => {
  const files = {
    'docs/paths/a.yaml': stringify({ post: takes({ $ref: '../tree.yaml#/Tree' }) }),
    'docs/tree.yaml': stringify({ Tree: object({ n: { const: 1 }, next: { $ref: '#/Tree' } }) }),
  };
  const text = stringify({ paths: { '/a': { $ref: 'paths/a.yaml' }, '/b': { $ref: 'https://example.invalid/b' } } });
  const api = readApi(text, { source: 'docs/api.yaml', readFile: (path) => files[path] });
  expect(api.unresolved).toEqual(['https://example.invalid/b']);
  expect(drive(api, () => undefined, 1)[0].data).toMatchObject({ n: 1, next: { next: { n: 1 } } });
});

test("a document is read from Swagger UI's script, and other text is rejected", () => {
  const script = `window.onload = function() {\n let options = ${JSON.stringify({ swaggerDoc: SHOP }, null, 2)};\n}`;
  expect(readApi(script, { source: 'init.js' })).toEqual(read(SHOP));
  for (const text of ['', '<html>', '{"paths":{}}']) expect(() => readApi(text, { source: 'a' })).toThrow(ConfigError);
  expect(() => readApi('a: 1\nb: c: d\n', { source: 'a.yaml' })).toThrow(/a\.yaml:2/);
});

test('arbitrary schemas and responses give requests that can be sent @slow', async () => {
  const words =
    'type properties items required allOf oneOf enum example pattern format minLength minItems $ref id data message';
  const key = fc.constantFrom(...words.split(' '), 'toString', '__proto__');
  const leaf = fc.constantFrom(
    'array',
    'object',
    'integer',
    '#',
    '(',
    '%',
    '\ud800',
    'x is required',
    -1,
    1e12,
    true,
    null,
  );
  const junk = fc.anything({ key, values: [leaf], maxDepth: 4 });
  await fc.assert(
    fc.property(junk, junk, (schema, body) => {
      const post = {
        ...takes(schema),
        parameters: [body, { in: 'query', name: 'q', required: true, schema }],
        responses: body,
      };
      const api = read({ servers: body, security: body, paths: { '/as': { post }, '/as/{id}': { get: schema } } });
      for (const { path } of drive(api, (_, at) => reply(at % 2 ? 400 : 200, body), 6))
        expect(path).toMatch(/^\/[!-~]+$/);
    }),
    { seed: 1, numRuns: 400 },
  );
});

test.each(['/notes/book/{id}', '/notes/{bookId}', '/books/{id}/notes'])('POST %s creates a note of a book', (path) => {
  const paths = { '/books': { post: {} }, '/books/{id}': item, [path]: { post: {} }, '/notes/{id}': item };
  const log = drive(read({ paths }), ({ method }, id) => reply(200, method === 'POST' ? { id } : {}));
  const { resource } = log.find(({ operation }) => operation.path === path).creation;
  expect(resource).toMatchObject({
    key: expect.stringMatching(/^\/notes\/\d+$/),
    parents: expect.arrayContaining(['/books/1']),
  });
});

test('a resource that the client names is read under that name', () => {
  const [put, get] = drive(read({ paths: { '/buckets/{name}': { get: {}, put: {} } } }), () => reply(200), 2);
  expect([put.method, get.method, get.path]).toEqual(['PUT', 'GET', put.path]);
});

test('adding an existing resource to a collection is not a creation', () => {
  const add = { post: takes(object({ bookId: { type: 'integer' } })) };
  const api = read({ paths: { '/books': { get: {} }, '/books/{id}': { get: {} }, '/shelf/books': add } });
  const log = drive(api, ({ data }) => reply(200, data ? { id: data.bookId } : [{ id: 5 }]));
  expect(log.map(({ data }) => data)).toContainEqual({ bookId: 5 });
  expect(log.filter(({ creation }) => creation)).toEqual([]);
});

const binary = { type: 'string', format: 'binary' };
const uploads = (name, encoding) => ({
  requestBody: { content: { 'multipart/form-data': { schema: object({ [name]: binary }), encoding } } },
});

test.each([
  ['/items/import', 'file', undefined, 'text/csv', /^title,stock\n\w+,100\n$/],
  ['/items/import', 'jsonFile', undefined, 'application/json', /^\[\{"title":/],
  ['/items/import', 'photo', undefined, 'image/png', /^.PNG/],
  ['/invoices', 'file', undefined, 'application/pdf', /^%PDF/],
  ['/photos', 'file', 'application/pdf', 'application/pdf', /^%PDF/],
])('the upload to %s in %s, declared as %s, is %s', async (path, name, contentType, type, content) => {
  const post = takes(object({ title: string, stock: { type: 'integer' } }));
  const api = read({ paths: { '/items': { post }, [path]: { post: uploads(name, { [name]: { contentType } }) } } });
  const [{ body, headers }] = drive(api, () => undefined, 1, { exclude: ['/items'] });
  const file = (await new Response(body, { headers }).formData()).get(name);
  expect([file.type, await file.text()]).toEqual([type, expect.stringMatching(content)]);
});

test('a file can be the whole body, and an undeclared format changes until it is accepted', () => {
  expect(requests(takes(binary, 'image/*'))[0].headers['content-type']).toBe('image/png');
  const log = requests(uploads('file'), 6, ({ body }) => reply(body.includes('%PDF') ? 201 : 415));
  expect(log.slice(-2).map(({ status }) => status)).toEqual([201, 201]);
});

test('a query array is repeated if the server reads one item as a string', () => {
  const parameters = [{ in: 'Query', name: 'tags', required: true, schema: { type: 'array', items: string } }];
  const log = requests({ parameters }, 2, () => reply(400, { message: ['tags must be an array'] }));
  expect(log.map(({ path }) => path.match(/tags=/g).length)).toEqual([1, 2]);
});

test('the Origin header and fields that name a link are URLs', () => {
  const parameters = [{ in: 'header', name: 'origin', required: true, schema: string }];
  const [{ headers, data }] = requests({ parameters, ...takes(object({ successUrl: string, redirectTo: string })) });
  expect([headers.origin, ...Object.values(data)].map((one) => URL.canParse(one))).toEqual([true, true, true]);
});

test('a pointer may pass through a reference, and dangling or endless references are reported', () => {
  const to = (name) => ({ $ref: `#/x/${name}` });
  const x = { 'a b': object({ n: { const: 1 } }), alias: to('a%20b'), loop: to('loop') };
  const own = object({ m: to('alias/properties/n'), a: to('missing'), b: to('loop') });
  const api = read({ x, paths: { '/a': { post: takes({ ...to('alias'), ...own }) } } });
  expect(api.unresolved.toSorted()).toEqual(['#/x/loop', '#/x/missing']);
  expect(api.operations[0].fields.map(({ required }) => required)).toEqual([true, true, true, true]);
  expect(drive(api, () => undefined, 1)[0].data).toMatchObject({ n: 1, m: 1 });
});

test('ISBNs are unique and have a valid check digit', () => {
  const numbers = requests(takes(object({ ISBN: string })), 20).map(({ data }) => data.ISBN);
  expect(new Set(numbers).size).toBe(20);
  for (const number of numbers) {
    expect(number).toMatch(/^978\d{10}$/);
    expect(Array.from(number, (digit, i) => digit * [1, 3][i % 2]).reduce((a, b) => a + b) % 10).toBe(0);
  }
});

test.each(['Idempotency-Key header is required here', "Missing header 'idempotency-key'"])(
  'an undeclared header gets a new value in each request: %s',
  (message) => {
    const serve = ({ headers }) => (headers['idempotency-key'] ? reply(200, {}) : reply(400, { message }));
    const [, second, third] = requests(takes(object({ idempotencyKey: string })), 3, serve);
    expect([second.status, third.status]).toEqual([200, 200]);
    expect(second.headers).not.toEqual(third.headers);
    expect(Object.keys(second.data)).toEqual(['idempotencyKey']);
  },
);

test('a missing credential is not made up', () => {
  const [, second] = requests({}, 2, () => reply(400, { message: 'Missing X-Api-Key header' }));
  expect(second.headers).not.toHaveProperty('x-api-key');
});

test.each([
  ['No files provided', 'files'],
  ['File is required', 'file'],
])('an undeclared upload is sent: %s', (message, name) => {
  const [, { headers, body }] = requests({}, 2, () => reply(400, { message }));
  expect(headers['content-type']).toContain('multipart');
  expect(String(body)).toContain(`name="${name}"; filename=`);
});
