import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { designFromCompose, parseDesign, scenarioOf } from '../../design/index.ts';

const designIn = (source) => {
  const { design, problems } = parseDesign(source, 'design');
  expect(problems).toEqual([]);
  return design;
};
const exampleOf = (file) => designIn(readFileSync(`examples/designs/${file}.yaml`, 'utf8'));
const problemsOf = (parts) =>
  parseDesign(
    `question: x\ncomponents:\n  app: { type: clients, rate: 5/s, calls: a }\n  ${parts.join('\n  ')}\n`,
    'x',
  ).problems.map(({ path, message }) => `${path}: ${message}`);

describe('components that publish events', () => {
  test.each([
    ['unbilled-order', 'shop.publish', { 'after commit': ['effects'], outbox: [] }],
    ['slow-provider', 'billing.checkpoint', { before: ['effects'], after: [] }],
    ['missed-parcel', 'carrier.shop.retries', { 3: ['effects'], 40: [] }],
  ])('%s fails with one variant and holds with the other @slow', (file, param, broken) => {
    const scenario = scenarioOf(exampleOf(file));
    const found = scenario.params[param].choices.map((value) => {
      const { verdicts } = run(scenario, { seed: scenario.seed, params: { [param]: value } });
      expect(verdicts.every(({ status }) => status !== 'undecided')).toBe(true);
      return [value, verdicts.filter(({ status }) => status === 'violated').map(({ check }) => check)];
    });
    expect(Object.fromEntries(found)).toEqual(broken);
  });

  test('workers without an inbox process a redelivered message again @slow', () => {
    const source = readFileSync('examples/designs/unbilled-order.yaml', 'utf8')
      .replace('after commit | outbox', 'outbox')
      .replace('inbox: yes', 'inbox: no')
      .replace(/^checks:/m, 'intended: { ineffective-setting: The relay publishes. }\n$&')
      .replace(
        /faults:[^]*intended/,
        'faults: [{ crash loop: billing, every: 300ms, down: 50ms, at: 3s, for: 4s }]\n\nintended',
      );
    const scenario = scenarioOf(designIn(source));
    const [verdict] = run(scenario, { seed: '1' }).verdicts;
    expect(verdict.message).toContain('took effect 2 times');
  });

  test.each([
    [
      'an outbox without a relay',
      ['a: { type: outbox service, calls: b }', 'b: { type: sql database }'],
      'components.a: no component reads the outbox; add an outbox relay that calls "b"',
    ],
    [
      'a dual write without a queue',
      ['a: { type: outbox service, publish: after commit, calls: b }', 'b: { type: sql database }'],
      'components.a.publish: missing call; add a component of type queue',
    ],
    [
      'an outbox in a store without transactions',
      ['a: { type: outbox service, calls: b }', 'b: { type: kv store }'],
      'components.a.calls.b: expected a component of type sql database or queue',
    ],
    [
      'an unsupported call option',
      ['a: { type: webhook sender, calls: { b: { optional: yes } } }', 'b: { type: webhook receiver }'],
      'components.a.calls.b.optional: calls from type webhook sender do not support `optional`',
    ],
    [
      'an event handler whose source is a queue',
      ['a: { type: queue }', 'b: { type: event handler, source: a }'],
      'components.b.source: expected a component of type event store, but "a" has type queue',
    ],
    [
      'a misspelt type',
      ['a: { type: webhook sendr, calls: b }', 'b: { type: webhook receiver }'],
      'components.a.type: unknown component type "webhook sendr"; did you mean webhook sender?',
    ],
  ])('%s is reported', (_what, parts, message) => {
    expect(problemsOf(parts).join('\n')).toContain(message);
  });

  test('a Compose file with an event store and a mail server gives a design with both', () => {
    const text = designFromCompose(`
services:
  api: { build: ., depends_on: [events, mail] }
  events: { image: "eventstore/eventstore:23.10" }
  mail: { image: axllent/mailpit }
`);
    const design = designIn(text);
    expect(design.components.map(({ is }) => is)).toEqual(['clients', 'server', 'event store', 'courier']);
    expect(run(scenarioOf(design), { seed: '1' }).operations.some(({ outcome }) => outcome === 'ok')).toBe(true);
  });
});
