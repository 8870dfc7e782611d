import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ConfigError } from '../../../sim/index.ts';
import { EPOCH, FORMATS, SAMPLE, read, span } from './writers.ts';

const word = fc.string({ unit: fc.constantFrom(...'aZü語 ",;\t\\{}[]:\'') }).map((text) => `x${text}x`);
const fields = fc.record({
  trace: fc.constantFrom('ab'.repeat(16), `00${'f1'.repeat(15)}`),
  service: fc.constantFrom('front', 'cart'),
  name: word,
  kind: fc.constantFrom('server', 'client', 'producer', 'consumer', 'internal'),
  start: fc.integer({ min: EPOCH, max: EPOCH + 1e9 }),
  duration: fc.nat(1e8),
  isError: fc.boolean(),
  hasParent: fc.boolean(),
});
const recordings = fc
  .array(fields, { minLength: 1, maxLength: 5 })
  .map((all) =>
    all.map(({ duration, hasParent, ...rest }, index) =>
      span(index + 1, { ...rest, end: rest.start + duration, parent: hasParent ? span(index).id : undefined }),
    ),
  );

const outcome = (text, size) => {
  try {
    return read(text, size);
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
};

const edits = fc.array(
  fc.tuple(fc.nat(5000), fc.nat(8), fc.constantFrom(...'{}[]",:;\\\n\r\t -.e09', '', 'null', '1e99')),
  { minLength: 1, maxLength: 3 },
);

describe.each(Object.entries(FORMATS))('%s', (_name, write) => {
  test('gives the written spans in chunks of any size', async () => {
    await fc.assert(
      fc.property(recordings, fc.integer({ min: 1, max: 200 }), (spans, size) => {
        const expected = spans.map((each) => ({ ...each, operation: each.name, follows: false, hasResponse: false }));
        expect(read(write(spans), size)).toEqual({ spans: expected, warnings: [] });
      }),
      { numRuns: 25 },
    );
  });

  test('gives valid spans or a ConfigError after edits, whatever the chunks', async () => {
    await fc.assert(
      fc.property(edits, fc.integer({ min: 1, max: 40 }), fc.option(fc.nat(5000)), (changes, size, cut) => {
        let text = write(SAMPLE);
        for (const [at, length, insert] of changes)
          text = text.slice(0, at % text.length) + insert + text.slice((at % text.length) + length);
        text = text.slice(0, cut ?? undefined);
        const result = outcome(text, Infinity);
        expect(outcome(text, size)).toEqual(result);
        const invalid = (result.spans ?? []).filter(({ start, end }) => !(Number.isSafeInteger(start) && end >= start));
        expect(invalid).toEqual([]);
      }),
      { numRuns: 60 },
    );
  });
});

test.each(['otlp', 'jaeger', 'zipkin'])(
  '%s gives spans or a ConfigError with any value in any field @slow',
  (format) => {
    const text = FORMATS[format](SAMPLE);
    let count = 0;
    JSON.parse(text, (_key, value) => (count++, value));
    for (let place = 0; place < count; place++)
      for (const other of [null, true, -1.5, 1e300, 'x', '__proto__', [], [null], [[]], {}, { toString: 1 }]) {
        let index = 0;
        const changed = JSON.stringify(JSON.parse(text, (_key, value) => (index++ === place ? other : value)));
        const { spans = [] } = outcome(changed, Infinity);
        expect(spans.every(({ id, service }) => typeof id === 'string' && typeof service === 'string')).toBe(true);
      }
  },
);
