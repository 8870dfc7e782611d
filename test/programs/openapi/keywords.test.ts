import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeRequest } from '../../../programs/clients/openapi/encode.ts';
import { ApiKnowledge } from '../../../programs/clients/openapi/knowledge.ts';
import { readApi } from '../../../programs/clients/openapi/read.ts';
import { ApiUser } from '../../../programs/clients/openapi/user.ts';
import { ConfigError, RandomStream } from '../../../sim/index.ts';
import { Validator } from './validator.ts';

const identity = { email: 'ann@example.com', username: 'ann', password: 'Secret1!' };
const string = { type: 'string' };
const integer = { type: 'integer' };
const object = (properties, rest) => ({ type: 'object', properties, required: Object.keys(properties), ...rest });
const optional = (properties, rest) => object(properties, { required: [], ...rest });
const list = (items, rest) => ({ type: 'array', items, minItems: 2, ...rest });
const ref = (name) => ({ $ref: `#/components/schemas/${name}` });
const takes = (schema, type = 'application/json', encoding = undefined) => ({
  requestBody: { required: true, content: { [type]: { schema, encoding } } },
});
const read = (document) => readApi(JSON.stringify(document), { source: 'api.json' });

/** Returns one request to the first operation for each variant. */
function requestsOf(api, variants = [0], options = {}) {
  const shared = new ApiKnowledge();
  const user = new ApiUser(api, { identity, shared, ...options });
  const random = new RandomStream('1', 'load');
  return variants.map((variant) => {
    shared.of(api.operations[0]).variant = variant;
    return user.requestTo(api.operations[0].route, random);
  });
}

function expectValid(post, schemas = {}, path = '/a') {
  const document = { paths: { [path]: { post } }, components: { schemas } };
  const validator = new Validator(document);
  const requests = requestsOf(read(document), [0, 1, 2, 3]);
  expect(requests.flatMap((request) => validator.problemsOf(path, request))).toEqual([]);
  return requests;
}

describe('parameter styles', () => {
  const values = ['a b', ['a', 'b,c'], { x: 1, y: 2 }];

  test.each([
    ['path', {}, ['a%20b', 'a,b%2Cc', 'x,1,y,2']],
    ['path', { explode: true }, ['a%20b', 'a,b%2Cc', 'x=1,y=2']],
    ['path', { style: 'label' }, ['.a%20b', '.a,b%2Cc', '.x,1,y,2']],
    ['path', { style: 'label', explode: true }, ['.a%20b', '.a.b%2Cc', '.x=1.y=2']],
    ['path', { style: 'matrix' }, [';p=a%20b', ';p=a,b%2Cc', ';p=x,1,y,2']],
    ['path', { style: 'matrix', explode: true }, [';p=a%20b', ';p=a;p=b%2Cc', ';x=1;y=2']],
    ['query', {}, ['p=a+b', 'p=a&p=b%2Cc', 'x=1&y=2']],
    ['query', { explode: false }, ['p=a+b', 'p=a,b%2Cc', 'p=x,1,y,2']],
    ['query', { style: 'spaceDelimited' }, ['p=a+b', 'p=a%20b%2Cc', 'p=x%201%20y%202']],
    ['query', { style: 'pipeDelimited' }, ['p=a+b', 'p=a%7Cb%2Cc', 'p=x%7C1%7Cy%7C2']],
    ['query', { style: 'deepObject' }, ['p=a+b', 'p=a&p=b%2Cc', 'p%5Bx%5D=1&p%5By%5D=2']],
    ['query', { type: 'array' }, ['p=a+b', 'p=a,b%2Cc']],
    ['query', { type: 'array', collectionFormat: 'tsv' }, ['p=a+b', 'p=a%09b%2Cc']],
    ['query', { type: 'array', collectionFormat: 'multi' }, ['p=a+b', 'p=a&p=b%2Cc']],
    ['query', { content: { 'application/json': {} } }, ['p=%22a+b%22']],
    ['header', {}, ['a b', 'a,b,c', 'x,1,y,2']],
    ['header', { explode: true }, ['a b', 'a,b,c', 'x=1,y=2']],
    ['cookie', {}, ['p=a%20b', 'p=a; p=b%2Cc', 'x=1; y=2']],
    ['cookie', { explode: false }, ['p=a%20b', 'p=a,b%2Cc', 'p=x,1,y,2']],
  ])('%s %j', (place, style, expected) => {
    const parameters = [{ name: 'p', in: place, ...style }];
    const [operation] = read({ paths: { [place === 'path' ? '/{p}' : '/']: { get: { parameters } } } }).operations;
    const texts = expected.map((_, at) => {
      const { path, headers } = encodeRequest(operation, '', {
        path: {},
        query: {},
        header: {},
        [place]: { p: values[at] },
      });
      return headers.p ?? headers.cookie ?? path.replace(/^\/\??/, '');
    });
    expect(texts).toEqual(expected);
  });

  const required = (name, place, rest) => ({ name, in: place, required: true, ...rest });

  test('required cookies and JSON parameters are sent, and optional cookies only with a value', () => {
    const content = { 'application/json': { schema: object({ width: integer }) } };
    const parameters = [required('shop', 'cookie', { schema: string }), { name: 'theme', in: 'cookie' }];
    const post = { parameters: [...parameters, required('where', 'query', { content })] };
    expect(expectValid(post)[0].headers.cookie).toMatch(/^shop=\w+$/);
    const [{ headers }] = requestsOf(read({ paths: { '/a': { post } } }), [0], { values: { theme: 'dark' } });
    expect(headers.cookie).toMatch(/; theme=dark$/);
  });

  test('a header may have dots, or state the language', () => {
    expectValid({ parameters: ['Shop.Id', 'Content-Language'].map((name) => required(name, 'header', string)) });
  });

  test('an object keeps its name in the query if the server asks for it', () => {
    const parameters = [required('range', 'query', { schema: object({ low: { const: 1 } }) })];
    const user = new ApiUser(read({ paths: { '/a': { get: { parameters } } } }), { identity });
    const random = new RandomStream('1', 'load');
    const first = user.next(random);
    user.observe(first, { status: 400, body: '{"message":"range must be an object"}' });
    expect([first.path, user.next(random).path]).toEqual(['/a?low=1', '/a?range%5Blow%5D=1']);
  });

  test('the encoding of a form applies to its properties', () => {
    const schema = object({ tags: list({ const: 'a' }), size: object({ n: { const: 1 } }) });
    const encoding = { tags: { explode: false }, size: { contentType: 'application/json' } };
    const [form] = expectValid(takes(schema, 'application/x-www-form-urlencoded', encoding));
    expect(form.body).toBe('tags=a,a&size=%7B%22n%22%3A1%7D');
    const [multipart] = expectValid(takes(schema, 'multipart/form-data'));
    expect(String(multipart.body)).toContain('name="size"\r\nContent-Type: application/json\r\n\r\n{"n":1}');
  });

  test('Swagger 2 has lists in forms, and scalar bodies', () => {
    expect(expectValid({ parameters: [required('n', 'formData', list({ enum: [1] }))] })[0].body).toBe('n=1,1');
    const post = { parameters: [required('mode', 'body', { schema: { ...string, enum: ['on'] } })] };
    const bodies = requestsOf(read({ paths: { '/a': { post } } }), [0, 2]).map(({ body }) => body);
    expect(bodies).toEqual(['"on"', '{"mode":"on"}']);
  });
});

describe('paths', () => {
  test('a path or an operation may have its own servers', () => {
    const servers = (url) => ({ servers: [{ url }] });
    const paths = { '/a': { ...servers('/v2'), get: {}, post: servers('https://example.com/v3') }, '/b': { get: {} } };
    const api = read({ ...servers('/v1'), paths });
    const user = new ApiUser(api, { identity });
    const sent = api.operations.map(({ route }) => user.requestTo(route, new RandomStream('1', 'load')).path);
    expect(sent).toEqual(['/v2/a', '/v3/a', '/v1/b']);
  });

  test.each(['/a/:n{[0-9]{3}}/b', '/a/{n}{[0-9]{3}}/b', '/a/{n:[0-9]{3}}/b', '/a/:n(\\d\\d\\d)/b'])(
    'the router syntax %s constrains a parameter',
    (path) => {
      const [request] = requestsOf(read({ paths: { [path]: { get: {} } } }));
      expect([request.operation.route, request.path]).toEqual([
        'GET /a/{n}/b',
        expect.stringMatching(/^\/a\/\d{3}\/b$/),
      ]);
    },
  );

  test.each([
    { ...integer, maximum: 9 },
    { ...string, minLength: 9 },
    { ...string, format: 'ulid' },
  ])('a made-up id satisfies %j', (schema) => {
    const parameters = [{ name: 'id', in: 'path', required: true, schema }];
    expectValid({ parameters, ...takes(object({ ownerId: schema })) }, {}, '/a/{id}');
  });

  test('a link may embed its expression in a text', () => {
    const links = { next: { operationId: 'find', parameters: { x: 'n-{$response.body#/a}-{$response.header.B}' } } };
    const api = read({
      paths: { '/a': { post: { responses: { 201: { links } } } }, '/b/{x}': { get: { operationId: 'find' } } },
    });
    const user = new ApiUser(api, { identity });
    const random = new RandomStream('1', 'load');
    user.observe(user.requestTo('POST /a', random), { status: 201, headers: { b: 'z' }, body: '{"a":7}' });
    expect(user.requestTo('GET /b/{x}', random).path).toBe('/b/n-7-z');
  });

  test('a query in a path is sent', () => {
    const parameters = [{ name: 'n', in: 'path', required: true, schema: { const: 7 } }];
    expect(expectValid({ parameters }, {}, '/a?count={n}')[0].path).toBe('/a?count=7');
  });
});

describe('schemas', () => {
  const colour = { enum: ['red', 'green', 'blue'] };

  test.each([
    ['unique choices', list(colour, { uniqueItems: true, minItems: 3 })],
    ['unique numbers', list({ ...integer, minimum: 1, maximum: 4 }, { uniqueItems: true, minItems: 4 })],
    ['unique examples', list(object({ day: { ...string, format: 'date' } }), { uniqueItems: true })],
    ['unique booleans', list({ type: 'boolean' }, { uniqueItems: true })],
    ['contains', list(colour, { contains: { const: 'blue' } })],
    ['a tuple and more', { ...list(string, { minItems: 3 }), prefixItems: [integer] }],
    ['minProperties', optional({ a: integer, b: integer }, { minProperties: 2 })],
    ['maxProperties', optional({ a: integer, b: integer }, { minProperties: 1, maxProperties: 1 })],
    [
      'a map',
      { type: 'object', additionalProperties: integer, minProperties: 2, propertyNames: { pattern: '^[A-Z]+$' } },
    ],
    ['patternProperties', { minProperties: 1, patternProperties: { '^x-': colour }, additionalProperties: false }],
    ['dependentRequired', optional({ a: integer, b: integer }, { required: ['a'], dependentRequired: { a: ['b'] } })],
    [
      'if',
      optional(
        { c: colour, n: integer },
        JSON.parse('{"if":{},"then":{"required":["n"],"properties":{"n":{"minimum":9}}}}'),
      ),
    ],
    ['not', object({ c: { ...colour, not: { const: 'red' } } })],
    ['exclusive properties', optional({ a: integer, b: integer }, { not: { required: ['a', 'b'] } })],
    ['oneOf', optional({ a: integer, b: integer }, { oneOf: [{ required: ['a'] }, { required: ['b'] }] })],
    ['a forbidden property', optional({ a: integer, b: false })],
    [
      'the tightest bound',
      {
        allOf: [
          { ...integer, minimum: 50 },
          { minimum: 10, multipleOf: 7 },
        ],
      },
    ],
    ['two patterns', { allOf: [{ ...string, pattern: '^[A-Z\\d]+$' }, { pattern: '\\d' }] }],
    ['a narrow range', { type: 'number', exclusiveMinimum: 0, exclusiveMaximum: 0.001 }],
    ['a constant object', { const: { a: [1] } }],
    ['null', { type: 'null' }],
    ['an enum beside a reference', { ...ref('Colour'), enum: ['blue'] }],
    ['a bound beside a reference', { ...ref('Text'), maxLength: 2 }],
    ...['ulid', 'time', 'byte'].map((format) => [format, object({ content: { ...string, format } })]),
  ])('%s', (_, schema) => {
    expectValid(takes(object({ field: schema, other: string })), { Colour: colour, Text: string });
  });

  const variants = { Card: object({ kind: string, digits: integer }), Cash: object({ kind: string }) };
  const kindsOf = (requests) => requests.map(({ data }) => data.kind);

  test.each([
    [undefined, ['Card', 'Card', 'Cash', 'Cash']],
    [{ card: ref('Card').$ref, coins: 'Cash' }, ['card', 'card', 'coins', 'coins']],
  ])('a discriminator with the mapping %j names each variant', (mapping, kinds) => {
    const schema = { oneOf: [ref('Card'), ref('Cash')], discriminator: { propertyName: 'kind', mapping } };
    expect(kindsOf(expectValid(takes(schema), variants))).toEqual(kinds);
  });

  test('a discriminator is inherited', () => {
    const child = (name) => ({ allOf: [ref('Payment'), object({ [name]: { const: 1 } })] });
    const Payment = object({ kind: string }, { discriminator: { propertyName: 'kind' } });
    const schemas = { Payment, Card: child('digits'), Cash: child('coins') };
    expect(expectValid(takes(ref('Cash')), schemas)[0].data).toEqual({ kind: 'Cash', coins: 1 });
    expect(expectValid(takes(ref('Payment')), schemas)[0].data).toEqual({ kind: 'Card', digits: 1 });
  });

  test('random satisfiable schemas give valid requests in every place @slow', async () => {
    const size = fc.integer({ min: 1, max: 30 });
    const scalar = fc.oneof(
      fc.constantFrom(colour, { type: 'boolean' }, { ...colour, not: { const: 'red' } }),
      fc
        .constantFrom('uuid', 'date', 'date-time', 'email', 'uri', 'ipv4', 'ipv6', 'duration')
        .map((format) => ({ ...string, format })),
      fc.tuple(size, size).map(([a, b]) => ({ ...integer, exclusiveMinimum: a, maximum: a + 3 * b, multipleOf: b })),
      size.map((n) => ({ type: 'number', minimum: n / 7, exclusiveMaximum: n, multipleOf: 0.1 })),
      size.map((n) => ({ ...string, pattern: '^[A-F]+(-\\d+)?$', minLength: n, maxLength: n })),
    );
    const flat = fc.oneof(
      scalar,
      scalar.map((items) => list(items, { uniqueItems: true })),
      fc.tuple(scalar, scalar).map(([a, b]) => optional({ a, b }, { minProperties: 1 })),
    );
    const style = fc.constantFrom(
      { in: 'query' },
      { in: 'query', explode: false },
      { in: 'query', style: 'pipeDelimited', explode: false },
      { in: 'header' },
      { in: 'header', explode: true },
      { in: 'cookie', explode: false },
    );
    await fc.assert(
      fc.property(style, flat, flat, flat, (place, schema, x, y) => {
        const body = object({ x, y: list({ anyOf: [object({ y }), x] }) });
        expectValid({ parameters: [{ name: 'p', required: true, schema, ...place }], ...takes(body) });
      }),
      { seed: 1, numRuns: 150 },
    );
  });
});

describe('limits of a document', () => {
  test.each([
    ['JSON', `{"paths":${'{"a":'.repeat(10_000)}1${'}'.repeat(10_000)}}`],
    ['YAML', `paths: ${'['.repeat(10_000)}${']'.repeat(10_000)}`],
  ])('deeply nested %s is rejected with the limit @slow', (_, text) => {
    expect(() => readApi(text, { source: 'api' })).toThrow(/200 levels/);
  });

  test('a long chain of references is rejected', () => {
    const schemas = Object.fromEntries(Array.from({ length: 5000 }, (_, at) => [`S${at}`, ref(`S${at + 1}`)]));
    expect(() => read({ paths: { '/a': { post: takes(ref('S0')) } }, components: { schemas } })).toThrow(ConfigError);
  });
});
