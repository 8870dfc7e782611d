import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Keys } from '../../../programs/clients/openapi/keys.ts';
import { ApiKnowledge } from '../../../programs/clients/openapi/knowledge.ts';
import { readApi } from '../../../programs/clients/openapi/read.ts';
import { learnRepairs, rejectedFields } from '../../../programs/clients/openapi/repair.ts';
import { RequestFields } from '../../../programs/clients/openapi/request-fields.ts';
import { ApiUser } from '../../../programs/clients/openapi/user.ts';
import { RandomStream } from '../../../sim/index.ts';

/** The request has `tag`, `code` and `ownerId`, and leaves out `note`. */
function sent() {
  const known = new RequestFields([['note', false]]);
  for (const [name, value] of Object.entries({ tag: 'abcdefgh', code: 'ijklmnop', ownerId: 1 })) {
    known.set(name.toLowerCase(), true);
    known.details.set(name.toLowerCase(), { name, value, isFree: name !== 'ownerId', guess: undefined });
  }
  return known;
}

/** Returns what a response teaches about each field, without the defaults. */
function learned(body) {
  const repairs = new Map();
  learnRepairs(body, sent(), repairs);
  const summary = ({ schema, presence, differsFrom, parent, guess, in: place }) => ({
    ...schema,
    presence,
    differsFrom,
    parent,
    guess,
    in: place,
  });
  return Object.fromEntries([...repairs.values()].map((repair) => [repair.name, summary(repair)]));
}

const text = (format) => ({ type: 'string', format });
const required = { presence: 'required' };
const forbidden = { presence: 'forbidden' };
const unique = { differsFrom: 'requests' };
const three = { minLength: 3, maxLength: 3 };
const nest = (...message) => ({ statusCode: 400, message, error: 'Bad Request' });
const issue = (code, rest) => ({ issues: [{ code, path: ['tag'], message: 'Nope', ...rest }] });
const detail = (type, context) => ({ details: [{ message: 'Mal', path: ['tag'], type, context }] });
const ajv = (keyword, params, instancePath = '/tag') => ({ errors: [{ instancePath, keyword, params, message: 'x' }] });
const field = (rest) => ({ errors: [{ type: 'field', msg: 'Invalid value', location: 'body', ...rest }] });
const sails = (...problems) => ({ code: 'E_MISSING_OR_INVALID_PARAMS', problems, message: 'Check your code.' });
const go = (path, tag) =>
  `Key: 'Input.${path}' Error:Field validation for '${path.split('.').at(-1)}' failed on the '${tag}' tag`;
const problem = (rest) => ({ type: 'https://example.com/code', title: 'Invalid', status: 422, ...rest });

const CASES = {
  'class-validator': [
    [nest('tag must be a number string'), { tag: text('numeric') }],
    [nest('tag must be one of the following values: ASSET, in progress'), { tag: { enum: ['ASSET', 'in progress'] } }],
    [nest('tag must be a valid ISO4217 currency code'), { tag: text('currency') }],
    [nest('tag must be a mongodb id'), { tag: text('objectid') }],
    [nest('tag must contain at least 2 elements'), { tag: { minItems: 2 } }],
    [nest('tag must be divisible by 5'), { tag: { multipleOf: 5 } }],
    [nest("All tag's elements must be unique"), { tag: { uniqueItems: true } }],
    [nest('property tag should not exist'), { tag: forbidden }],
    [nest('tag.0.price should not be empty'), { price: { ...required, parent: 'tag' } }],
    [
      nest('each value in tag must be a UUID', 'each value in tag must be a string'),
      { tag: { type: 'array', items: text('uuid') } },
    ],
    [[{ property: 'tag', children: [], constraints: { isEmail: 'Mal' } }], { tag: text('email') }],
  ],
  Zod: [
    [issue('invalid_type', { expected: 'string', received: 'undefined', path: ['size'] }), { size: required }],
    [issue('invalid_type', { expected: 'boolean' }), { tag: { type: 'boolean' } }],
    [issue('too_big', { maximum: 3, type: 'string', inclusive: true, exact: true }), { tag: three }],
    [issue('too_small', { origin: 'number', minimum: 50, inclusive: false }), { tag: { minimum: 51 } }],
    [issue('invalid_enum_value', { options: ['x y', 'z'] }), { tag: { enum: ['x y', 'z'] } }],
    [issue('invalid_value', { values: ['v1'] }), { tag: { enum: ['v1'] } }],
    [issue('invalid_format', { format: 'regex', pattern: '/^A\\d$/' }), { tag: { pattern: '^A\\d$' } }],
    [issue('invalid_string', { validation: 'url', path: ['tag', 0] }), { tag: { type: 'array', items: text('uri') } }],
    [issue('unrecognized_keys', { keys: ['tag', 'code'], path: [] }), { tag: forbidden, code: forbidden }],
    [{ message: JSON.stringify(issue('invalid_format', { format: 'ulid' }).issues, null, 2) }, { tag: text('ulid') }],
    [{ _errors: [], tag: { _errors: ['String must contain exactly 3 character(s)'] } }, { tag: three }],
    [{ fieldErrors: { tag: ['Invalid option: expected one of "x y"|"z"'] } }, { tag: { enum: ['x y', 'z'] } }],
  ],
  Joi: [
    [
      '"tag" length must be 3 characters long. "code" with value "q" fails to match the required pattern: /^A\\d$/',
      { tag: three, code: { pattern: '^A\\d$' } },
    ],
    ['"tag" must be [v1], "code" must be one of [x y, z]', { tag: { enum: ['v1'] }, code: { enum: ['x y', 'z'] } }],
    ['"tag" contains an invalid value', { tag: { differsFrom: 'field' } }],
    ['"tag" must only contain alpha-numeric characters', { tag: {} }],
    ['"value" must contain at least one of [note, size]', { note: required }],
    ['"value" contains a conflict between exclusive peers [tag, code]', { code: forbidden }],
    [detail('string.min', { limit: 12 }), { tag: { minLength: 12 } }],
    [detail('any.only', { valids: ['a'] }), { tag: { enum: ['a'] } }],
    [
      { validation: { query: { source: 'query', keys: ['page'], message: '"page" is required' } } },
      { page: { ...required, in: 'query' } },
    ],
  ],
  Ajv: [
    [ajv('enum', { allowedValues: ['x'] }), { tag: { enum: ['x'] } }],
    [ajv('exclusiveMinimum', { comparison: '>', limit: 5 }), { tag: { minimum: 6 } }],
    [ajv('additionalProperties', { additionalProperty: 'code' }, ''), { code: forbidden }],
    [ajv('required', { missingProperty: 'size' }, ''), { size: required }],
    ['body/tag must match format "date"', { tag: text('date') }],
    ['body/tag must NOT have fewer than 2 items', { tag: { minItems: 2 } }],
    ["headers must have required property 'x-tenant'", { 'x-tenant': { ...text('uuid'), in: 'header' } }],
    ['body must NOT have additional properties', {}],
  ],
  'express-validator': [
    [field({ path: 'size' }), { size: required }],
    [field({ param: 'tag', value: 'q', msg: 'URL is not valid.' }), { tag: text('uri') }],
    [field({ path: 'tag', value: 'q', msg: 'Code must be 3 characters' }), { tag: three }],
    [{ errors: [{ type: 'unknown_fields', fields: [{ path: 'tag' }] }] }, { tag: forbidden }],
  ],
  Yup: [
    ['tag must be a `number` type, but the final value was: `"q"`.', { tag: { type: 'integer' } }],
    ['tag must match the following: "/^A\\d$/"', { tag: { pattern: '^A\\d$' } }],
    ['tag field must have at least 2 items', { tag: { minItems: 2 } }],
    ['this field has unspecified keys: tag, code', { tag: forbidden, code: forbidden }],
    [{ name: 'ValidationError', path: 'tag', inner: [], errors: ['tag must be exactly 3 characters'] }, { tag: three }],
  ],
  Sails: [
    [sails('"size" is required, but it was not defined.'), { size: required }],
    [
      sails(`Invalid "tag":\n  · Value ('q') was not in the configured whitelist (x y, z)`),
      { tag: { enum: ['x y', 'z'] } },
    ],
    [
      sails(`Invalid "tag":\n  · Value ('q') did not match the configured regular expression (/^[0-9]+$/)`),
      { tag: { pattern: '^[0-9]+$' } },
    ],
    [sails('Invalid "tag":\n  · Expecting a number, but got a string.'), { tag: { type: 'integer' } }],
    [sails(`Invalid "tag":\n  · Value ('q') was not a valid URL.`), { tag: text('uri') }],
  ],
  Mongoose: [
    [
      'Note validation failed: tag: Cast to ObjectId failed for value "q" (type string) at path "tag", size: Path ' +
        '`size` is required., code: Path `code` (`q`, length 1) is shorter than the minimum allowed length (5).',
      { tag: text('objectid'), size: required, code: { minLength: 5 } },
    ],
    [
      { errors: { tag: { name: 'ValidatorError', path: 'tag', properties: { enumValues: ['x'] } } } },
      { tag: { enum: ['x'] } },
    ],
    ['E11000 duplicate key error collection: a.b index: tag_1 dup key: { tag: "q" }', { tag: unique }],
  ],
  Sequelize: [
    [
      'notNull Violation: item.size cannot be null,\nValidation error: Validation isEmail on tag failed',
      { size: required, tag: text('email') },
    ],
    [{ errors: [{ path: 'tag', validatorKey: 'isIn', validatorArgs: [['x']] }] }, { tag: { enum: ['x'] } }],
  ],
  Prisma: [
    ['\nInvalid `prisma.a.create()` invocation:\n\n{ tag: "q" }\n\nArgument `size` is missing.', { size: required }],
    ['Argument `tag`: Invalid value provided. Expected Int, provided String.', { tag: { type: 'integer' } }],
    ['Unique constraint failed on the fields: (`tag`,`code`)', { tag: unique, code: unique }],
  ],
  PostgreSQL: [
    ['null value in column "note" of relation "items" violates not-null constraint', { note: required }],
    [
      'insert into "a" ("tag") values ($1) - duplicate key value violates unique constraint "a_code_key"',
      { code: unique },
    ],
    [{ severity: 'ERROR', code: '23505', detail: 'Key (tag)=(q) already exists.', file: 'code.c' }, { tag: unique }],
    ['new row for relation "tag" violates check constraint "tag_code_check"', { code: {} }],
    ['invalid input value for enum mood: "ijklmnop"', { code: {} }],
    ['invalid input syntax for type uuid: "1"', { ownerId: text('uuid') }],
    ['value too long for type character varying(3)', { code: { guess: { maxLength: 3 } }, tag: {} }],
  ],
  'go-playground/validator': [
    [`${go('Tag', 'iso4217')}\n${go('Code', 'nefield')}`, { tag: text('currency'), code: { differsFrom: 'field' } }],
    [go('Tag[0].Price', 'required'), { price: { ...required, parent: 'tag' } }],
    ['json: cannot unmarshal string into Go struct field Input.tag of type int64', { tag: { type: 'integer' } }],
  ],
  'RFC 9457': [
    [problem({ errors: [{ detail: 'must be at most 9', pointer: '#/tag' }] }), { tag: { maximum: 9 } }],
    [problem({ 'invalid-params': [{ name: 'tag', reason: "must be 'a' or 'b'" }] }), { tag: { enum: ['a', 'b'] } }],
    [problem({ errors: { Size: ['The Size field is required.'] } }), { size: required }],
    [problem({}), {}],
  ],
  prose: [
    ['tag must differ from code', { tag: { differsFrom: 'field' } }],
    ['tag must have at least two items', { tag: { minItems: 2 } }],
    ['tag must be 3 characters', { tag: three }],
    ['tag must be one of: a, b or c.', { tag: { enum: ['a', 'b', 'c'] } }],
    ['Unknown tag. Allowed values: a, b', { tag: { enum: ['a', 'b'] } }],
    ['decimals must be a number', { decimals: { type: 'integer', ...required } }],
    ['note and size are required', { note: required, size: required }],
    ["tag debe ser 'a', 'b' o 'c'.", { tag: { enum: ['a', 'b', 'c'] } }],
    ['This tag is already taken', { tag: unique }],
    ['Internal server error', {}],
  ],
};

describe.each(Object.entries(CASES))('%s', (_, cases) => {
  test.each(cases)('%j', (body, expected) => {
    expect(learned(typeof body === 'string' ? { message: body } : body)).toEqual(expected);
  });
});

/** Returns the first body that `check` accepts, by returning no message. */
function accepted(properties, check) {
  const schema = { type: 'object', properties, required: Object.keys(properties) };
  const paths = { '/a': { post: { requestBody: { content: { 'application/json': { schema } } } } } };
  const api = readApi(JSON.stringify({ paths }), { source: 'api.json' });
  const shared = Object.assign(new ApiKnowledge(), { keys: new Keys([]) });
  const user = new ApiUser(api, { shared, identity: { email: 'a@example.com', username: 'a', password: 'b' } });
  const random = new RandomStream('1', 'load');
  for (let attempt = 0; attempt < 8; attempt++) {
    const request = user.next(random);
    const error = check(request.data);
    if (!error) return request.data;
    user.observe(request, { status: 400, body: JSON.stringify({ error }) });
  }
  return undefined;
}

const string = { type: 'string' };

test.each([[['second']], [['first', 'second']], [['url']]])('an unnamed URL is found in %j', (names) => {
  const check = (data) => !names.every((name) => URL.canParse(data[name])) && 'URL is not valid.';
  const data = accepted({ first: string, count: { type: 'integer' }, second: string }, check);
  expect(Object.keys(data).filter((name) => URL.canParse(data[name]))).toEqual(expect.arrayContaining(names));
  expect(Object.values(data).filter((value) => URL.canParse(value))).toHaveLength(names.length);
});

test('a field whose name suggests a reference is tried as a URL too', () => {
  expect(accepted({ target: string }, ({ target }) => !URL.canParse(target) && 'Invalid URL')).toBeDefined();
});

test('fields that must differ do so, even if the message names neither', () => {
  const check = ({ fromCurrency, toCurrency }) => fromCurrency === toCurrency && 'The currencies must be different';
  expect(accepted({ fromCurrency: string, toCurrency: string }, check)).toEqual({
    fromCurrency: 'USD',
    toCurrency: 'EUR',
  });
});

test('a duplicate is replaced despite its example', () => {
  const check = ({ symbol }) => symbol === 'AB' && 'symbol already exists';
  expect(accepted({ symbol: { ...string, example: 'AB' } }, check)).toBeDefined();
});

test('a list of objects is built from messages alone', () => {
  const check = ({ lines }) => {
    if (!Array.isArray(lines) || lines.length < 2) return 'lines must contain at least 2 elements';
    return !/^\d+$/.test(lines[0].sum) && 'lines.0.sum must be a number string';
  };
  expect(accepted({}, check)).toEqual({ lines: [{ sum: '10' }, { sum: '10' }] });
});

test('the rejected fields are spelled as in the request, and are the suspects if none is named', () => {
  expect(rejectedFields(nest('owner_id must be a UUID', 'size is required'), sent())).toEqual(['ownerId', 'size']);
  expect(rejectedFields({ error: 'Invalid URL' }, sent())).toEqual(['tag', 'code']);
  expect(rejectedFields('Bad Request', sent())).toEqual([]);
});

test('a damaged response of any format is read without an exception @slow', async () => {
  const bodies = Object.values(CASES).flatMap((cases) => cases.map(([body]) => JSON.stringify(body)));
  const junk = fc.constantFrom(null, 7, '', '(', [], [[]], {}, { toString: 1 }, [{ toString: 1 }]);
  await fc.assert(
    fc.property(fc.constantFrom(...bodies), fc.nat(8), junk, (body, place, replacement) => {
      let at = 0;
      const damaged = JSON.parse(body, (_, value) => (at++ === place ? replacement : value));
      expect(Object.keys(learned(damaged))).not.toContain('');
    }),
    { seed: 1, numRuns: 1000 },
  );
});
