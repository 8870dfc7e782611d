/** Any forest of spans gives a design that is valid and runs. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { learnDesign } from '../../../learn/index.ts';
import { learn, span, traces } from './recordings.ts';

const rarely = (value, usual) =>
  fc.oneof({ arbitrary: value, weight: 1 }, { arbitrary: fc.constant(usual), weight: 4 });
const text = (...usual) => fc.oneof({ arbitrary: fc.constantFrom(...usual), weight: 9 }, fc.string({ unit: 'binary' }));

const node = fc.record({
  parent: fc.nat(),
  isInEveryTrace: fc.boolean(),
  from: fc.integer({ min: -20, max: 100 }),
  length: fc.constantFrom(0, 0.001, 1, 7, 60, 500),
  fields: fc.record({
    service: text('a', 'b', 'c', 'users'),
    kind: fc.constantFrom('server', 'client', 'producer', 'consumer', 'internal', 'unknown'),
    operation: text('get', 'set', 'other'),
    instance: fc.constantFrom('', '1'),
    isError: rarely(fc.constant(true), false),
    hasResponse: fc.boolean(),
    follows: rarely(fc.constant(true), false),
    peer: rarely(text('a', 'x'), undefined),
    system: rarely(text('redis', 'mysql', 'mongodb'), undefined),
    destination: rarely(text('a', 'jobs'), undefined),
    sampling: rarely(fc.constantFrom(0.5, 0.25), undefined),
  }),
});

function treeOf(nodes, n) {
  const built = [];
  for (const [i, { parent, isInEveryTrace, from, length, fields }] of nodes.entries()) {
    const { service, kind, operation } = fields;
    built.push(span(service, kind, operation, from, from + length * (1 + (n % 3)), fields, []));
    if (i > 0 && (isInEveryTrace || n % 2 === 0)) built[parent % i].children.push(built[i]);
  }
  return built[0];
}

test('any forest of spans gives a design that is valid, runs, and is the same each time @slow', async () => {
  const forest = fc.array(node, { minLength: 1, maxLength: 25, size: 'max' });
  const property = fc.property(forest, fc.constantFrom(1, 3, 30), fc.constantFrom(5, 1_000), (nodes, count, kept) => {
    const spans = traces(count, (n) => treeOf(nodes, n)).filter((_, i) => i % kept !== kept - 1);
    const { text: learned, simulate } = learn(spans);
    expect(learnDesign(spans, { source: 'test' }).text).toBe(learned);
    expect(Object.keys(simulate(5)).length).toBeGreaterThan(0);
  });
  await fc.assert(property, { numRuns: 40 });
});
