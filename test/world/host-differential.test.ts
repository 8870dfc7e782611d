/** The simulated functions behave like those of plain Node, for generated values. */
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { format, inspect } from 'node:util';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { defineScenario, holds, run } from '../../sim/index.ts';

/** Returns the result of `read` in a handler, and that of the run. */
function inHandler(read, options = {}) {
  let value;
  const actor = { role: 'probe', init: () => ({}), start: (_, ctx) => void (value = read(ctx)) };
  const build = ({ world }) => void world.node('a', { actor });
  const result = run(
    defineScenario({ name: 'probe', question: '?', duration: '1ms', build, expect: holds() }),
    options,
  );
  return { value, result };
}

test('a date’s constructor is the global Date, during a run and after it', () => {
  const facts = () => [new Date(0).constructor === Date, structuredClone(new Date(0)).constructor === Date, Date.name];
  expect([inHandler(facts).value, facts()]).toEqual([0, 1].map(() => [true, true, 'Date']));
});

/** Reads cases from stdin, and prints what they give in plain Node or, with an argument, in a handler. */
const DATE_SCRIPT = `
  import { readFileSync } from 'node:fs';
  import { defineScenario, holds, run } from 'orrery';
  const evaluate = () => JSON.parse(readFileSync(0, 'utf8')).map(([given, method, args]) => {
    const date = new Date(...given);
    const days = new Intl.RelativeTimeFormat();
    let result;
    try {
      result = method === 'format' ? new Intl.DateTimeFormat(...args).format(+date || 0) : date[method](...args);
    } catch (error) {
      result = error;
    }
    return [String(result), String(+date), String(Date.parse(given[0])), (+date).toLocaleString(), 1234n.toLocaleString(), days.format(1, 'day')].join('|');
  });
  const print = () => void process.stdout.write(JSON.stringify(evaluate()));
  const build = ({ world }) => void world.node('a', { actor: { role: 'probe', init: () => ({}), start: print } });
  if (process.argv[1]) run(defineScenario({ name: 'probe', question: '?', build, expect: holds() }));
  else print();`;

async function dateCases() {
  const dates = fc.oneof(
    fc.date({ noInvalidDate: true }),
    fc.date({ min: new Date(0), max: new Date(4e12), noInvalidDate: true }),
  );
  const texts = dates.chain((date) =>
    fc.constantFrom(
      ...[10, 16, 19, 23, 24].map((length) => date.toISOString().slice(0, length)),
      date.toISOString().slice(0, 19).replace('T', ' '),
      date.toISOString().replace('Z', '+05:30'),
      date.toUTCString(),
      date.toUTCString().slice(0, -4),
      date.toUTCString().slice(5, 16),
      date.toLocaleString('en-US', { timeZone: 'UTC' }).replace('\u202f', ' '),
      'no date',
    ),
  );
  const numbers = (minLength, maxLength) => fc.array(fc.integer({ min: -50, max: 2_100 }), { minLength, maxLength });
  const given = fc.oneof(fc.tuple(dates.map(Number)), fc.tuple(texts), numbers(2, 7));
  const methods = Object.getOwnPropertyNames(Date.prototype).filter((name) => !/constructor|ISO|Locale/.test(name));
  const locales = fc.constantFrom(
    [],
    ['fr'],
    ['tlh'],
    [[], { timeStyle: undefined, hour: 'numeric' }],
    ['en', { timeZone: 'Asia/Tokyo' }],
  );
  const calls = fc.oneof(
    { weight: 5, arbitrary: fc.tuple(fc.constantFrom(...methods), numbers(0, 4)) },
    fc.tuple(fc.constantFrom('toLocaleString', 'toLocaleDateString', 'toLocaleTimeString', 'format'), locales),
  );
  return (await fc.sample(fc.tuple(given, calls), { numRuns: 3_000 })).map(([args, call]) => [args, ...call]);
}

test('in any zone and locale, dates in a run behave as in plain Node in UTC @slow', async () => {
  const cases = await dateCases();
  const results = (TZ, LC_ALL, ...args) => {
    const options = {
      input: JSON.stringify(cases),
      encoding: 'utf8',
      env: { ...process.env, NODE_OPTIONS: '', TZ, LC_ALL },
    };
    const all = JSON.parse(
      execFileSync(process.execPath, ['--input-type=module', '--eval', DATE_SCRIPT, ...args], options),
    );
    return all.map((text, i) => `${JSON.stringify(cases[i])} ${text}`);
  };
  const expected = results('UTC', 'en_US.UTF-8');
  expect(results('America/Los_Angeles', 'de_DE.UTF-8')).not.toEqual(expected);
  for (const zone of ['America/Los_Angeles', 'Asia/Kathmandu']) {
    const different = results(zone, 'de_DE.UTF-8', 'run').filter((text, i) => text !== expected[i]);
    expect(different.slice(0, 5)).toEqual([]);
  }
});

/** Returns the share of ones in each of the lowest bits. */
const bitShares = (values, bits) =>
  Array.from(
    { length: bits },
    (_, bit) => values.filter((n) => (BigInt(n) >> BigInt(bit)) & 1n).length / values.length,
  );

test('every bit of randomInt is as often set as in plain Node', async () => {
  const ranges = fc.tuple(
    fc.integer({ min: -1e6, max: 1e6 }),
    fc.integer({ min: 1, max: 47 }),
    fc.constantFrom(1, 1.5),
  );
  await fc.assert(
    fc.property(ranges, ([min, bits, factor]) => {
      const size = 2 ** bits * factor;
      const sample = () => Array.from({ length: 1_000 }, () => randomInt(min, min + size) - min);
      const { value } = inHandler(sample);
      expect(value.filter((n) => !Number.isInteger(n) || n < 0 || n >= size)).toEqual([]);
      const real = bitShares(sample(), bits);
      // This is more than six standard deviations of the difference.
      expect(bitShares(value, bits).filter((share, i) => Math.abs(share - real[i]) > 0.15)).toEqual([]);
    }),
    { numRuns: 15 },
  );
});

test('randomInt has no bias in a range that does not divide 2^32', () => {
  const { value } = inHandler(() => Array.from({ length: 3_000 }, () => randomInt(3 * 2 ** 30) % 3));
  for (const rest of [0, 1, 2]) expect(value.filter((one) => one === rest).length / 3_000).toBeCloseTo(1 / 3, 1);
});

test('all 52 bits of Math.random are random', () => {
  const { value } = inHandler(() => Array.from({ length: 1_000 }, () => Math.random() * 2 ** 52));
  expect(bitShares(value, 52).filter((share) => Math.abs(share - 0.5) > 0.1)).toEqual([]);
});

test('the console formats primitive values as util.format does', async () => {
  const marks = fc.constantFrom('%s', '%d', '%i', '%f', '%j', '%c', '%%', '%', '%x', ' ', 'a');
  const patterns = fc.array(marks).map((parts) => parts.join(''));
  const values = fc.oneof(fc.double(), fc.integer(), fc.string(), fc.constantFrom(null, undefined, true, '12.5px'));
  const calls = await fc.sample(fc.tuple(fc.oneof(patterns, values), fc.array(values, { maxLength: 4 })), {
    numRuns: 500,
  });
  const { result } = inHandler(() => calls.forEach(([first, rest]) => console.log(first, ...rest)));
  expect(result.output.lines.map(({ text }) => text)).toEqual(calls.map(([first, rest]) => format(first, ...rest)));
});

test('process.hrtime subtracts as in plain Node', async () => {
  const earlier = await fc.sample(fc.tuple(fc.nat(1e6), fc.nat(999_999_999)), { numRuns: 100 });
  const { value } = inHandler(() => earlier.map((since) => process.hrtime(since)));
  const nanoseconds = ([seconds, rest]) => BigInt(seconds) * 1_000_000_000n + BigInt(rest);
  expect(value.map(nanoseconds)).toEqual(earlier.map((since) => -nanoseconds(since)));
  expect(value.filter(([, rest]) => rest < 0 || rest >= 1e9)).toEqual([]);
});

const VIEWS = [Uint8Array, Int16Array, Float64Array, BigInt64Array, DataView];

const { value: cloneable } = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    fc.anything({
      withBigInt: true,
      withBoxedValues: true,
      withDate: true,
      withSparseArray: true,
      withTypedArray: true,
      maxDepth: 1,
    }),
    fc.constantFrom(/a+/giu, /^$/),
    fc
      .tuple(fc.uint8Array({ minLength: 32, maxLength: 32 }), fc.array(fc.tuple(fc.constantFrom(...VIEWS), fc.nat(2))))
      .map(([{ buffer }, views]) => [...views.map(([View, at]) => new View(buffer, at * 8, 1)), buffer]),
    fc
      .tuple(
        fc.constantFrom(Error, RangeError, TypeError, class Own extends RangeError {}),
        fc.string(),
        fc.array(tie('value'), { maxLength: 1 }),
      )
      .map(([Type, message, causes]) => new Type(message, causes.length > 0 ? { cause: causes[0] } : {})),
    fc
      .tuple(fc.sparseArray(tie('value'), { maxLength: 4 }), tie('value'))
      .map(([list, total]) => Object.assign(list, { total })),
    fc
      .record({ id: fc.constant('a'), index: fc.nat(1), tags: tie('value') }, { noNullPrototype: true })
      .map(Object.freeze),
    fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 3 }).map((entries) => new Map(entries)),
    fc.array(tie('value'), { maxLength: 3 }).map((items) => new Set(items)),
    tie('value').map((one) => ({ first: one, second: one })),
  ),
}));

/** Lists the objects of a value in the order of a walk, with a repeated one as its number. */
function graphOf(root) {
  const objects = new Map();
  const walk = (value) => {
    if (typeof value !== 'object' || value === null) return inspect(value);
    if (objects.has(value)) return objects.get(value);
    objects.set(value, objects.size);
    const type = value.constructor?.name;
    if (ArrayBuffer.isView(value)) return [type, value.byteOffset, value.byteLength, walk(value.buffer)];
    if (value instanceof Error) return [type, value.message, value.stack, 'cause' in value && walk(value.cause)];
    if (value instanceof Map) return [type, [...value].flat().map(walk)];
    if (value instanceof Set) return [type, [...value].map(walk)];
    if (!Array.isArray(value) && Object.prototype.toString.call(value) !== '[object Object]') return inspect(value);
    return [Array.isArray(value) && value.length, Object.entries(value).map(([key, item]) => [key, walk(item)])];
  };
  return { shape: walk(root), objects };
}

test('the disk copies a record as structuredClone does', async () => {
  await fc.assert(
    fc.property(cloneable, (record) => {
      const { value } = inHandler(({ disk }) => (disk.write('file', [record]), disk.read('file')[0]));
      const copy = graphOf(value);
      expect(copy.shape).toEqual(graphOf(structuredClone(record)).shape);
      expect([...graphOf(record).objects.keys()].filter((one) => copy.objects.has(one))).toEqual([]);
    }),
    { numRuns: 300 },
  );
});

test('a payload’s built-in error is copied with its fields, and a node reference keeps its identity', () => {
  const error = Object.assign(new RangeError('too big'), { code: 'E1' });
  let received;
  const actor = {
    role: 'probe',
    init: () => ({}),
    start: (_, ctx) => ctx.send(ctx.self, 'take', { error, self: ctx.self }),
    on: { take: (_, payload, ctx) => void (received = { ...payload, isSelf: payload.self === ctx.self }) },
  };
  const build = ({ world }) => void world.node('a', { actor });
  run(defineScenario({ name: 'probe', question: '?', duration: '1s', build, expect: holds() }));
  expect(received.error).not.toBe(error);
  expect(received).toMatchObject({ error: { name: 'RangeError', message: 'too big', code: 'E1' }, isSelf: true });
});
