import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { designToTypeScript, parseDesign, scenarioOf } from '../../design/index.ts';

const read = (parts) =>
  parseDesign(
    `question: x\nduration: 4s\ncomponents:\n  app: { type: clients, rate: 20/s, reads: 50%, keys: 2, calls: a }\n  ${parts.join('\n  ')}\n`,
    'x',
  );

function ran(parts) {
  const { design, problems } = read(parts);
  expect(problems).toEqual([]);
  return run(scenarioOf(design), { seed: '1', traffic: true });
}

const VIEWED = [
  'a: { type: server, calls: { log: { for: writes }, view: { for: reads } } }',
  'log: { type: event store }',
  'view: { type: projection, source: log }',
];
const PAID = [
  'a: { type: card ledger, calls: cards }',
  'cards: { type: card provider, settlement interval: every 1s }',
];

test('a projection serves the values that were written to its event store', () => {
  const { operations } = ran(VIEWED);
  const { key, output } = operations.findLast(({ f }) => f === 'read');
  expect(operations.filter((op) => op.f === 'write' && op.key === key).map(({ input }) => input)).toContain(output);
});

test('a warehouse sells its stock and no more', () => {
  expect(
    ran(['a: { type: warehouse, stock: 7 }']).operations.filter(({ f, outcome }) => f === 'write' && outcome === 'ok'),
  ).toHaveLength(7);
});

test('a card provider sends its ledger a settlement file for each of the two seconds with payments', () => {
  const { answered } = ran(PAID).traffic.links.find(({ from, to }) => from === 'cards' && to === 'a');
  expect(answered.reduce((sum, n) => sum + n, 0)).toBe(2);
});

test.each([
  ['latestValues', VIEWED],
  ['cardMerchant', PAID],
])('the TypeScript for a design calls %s', (model, parts) =>
  expect(designToTypeScript(read(parts).design)).toContain(`${model}({`),
);

test.each([
  ['a ledger without a provider', ['a: { type: card ledger }'], 'must call exactly one component'],
  ['a provider that clients call', ['a: { type: card provider }'], 'call that ledger'],
  ['a provider with two ledgers', [...PAID, 'b: { type: card ledger, calls: cards }'], 'one card ledger'],
  ['a warehouse without stock', ['a: { type: warehouse }'], 'stock'],
  [
    'a projection of a queue',
    ['a: { type: projection, source: b }', 'b: { type: queue }'],
    'expected a component of type event store',
  ],
])('%s is rejected', (_, parts, said) => {
  expect(read(parts).problems.map(({ message }) => message)).toEqual([expect.stringContaining(said)]);
});

test('a lagging projection violates `reads: never stale`', () => {
  const lagging = 'view: { type: projection, source: log, service time: 80ms }\nchecks: { reads: never stale }';
  expect(ran(VIEWED.with(2, lagging)).verdicts).toMatchObject([{ check: 'reads', status: 'violated' }]);
});

test('an order that reaches a card ledger twice at once is charged once, and both requests succeed', () => {
  const { operations, traffic } = ran([
    'a: { type: server, calls: { hooks: {}, books: {} } }',
    'hooks: { type: webhook sender, calls: books }',
    'books: { type: card ledger, calls: cards }',
    'cards: { type: card provider, service time: 20ms, cores: 8 }',
  ]);
  const finished = operations.filter(({ outcome }) => outcome !== 'pending');
  expect(new Set(finished.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
  const { answered } = traffic.links.find(({ from, to }) => from === 'books' && to === 'cards');
  // One authorisation and one capture per order.
  expect(answered.reduce((sum, n) => sum + n, 0)).toBeLessThanOrEqual(
    2 * operations.filter(({ f }) => f === 'write').length,
  );
});
