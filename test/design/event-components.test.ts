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
const complaintsOf = (parts) =>
  parseDesign(
    `question: x\nparts:\n  app: { is: clients, rate: 5/s, calls: a }\n  ${parts.join('\n  ')}\n`,
    'x',
  ).problems.map(({ path, message }) => `${path}: ${message}`);

describe('parts that tell others of what has happened', () => {
  test.each([
    ['unbilled-order', 'shop.tells', { 'after commit': ['effects'], 'by outbox': [] }],
    ['slow-provider', 'billing.remembers', { first: ['effects'], afterwards: [] }],
    ['missed-parcel', 'carrier.shop.retries', { 3: ['effects'], 40: [] }],
  ])('%s breaks as one variant, and holds as the other', (file, param, broken) => {
    const scenario = scenarioOf(exampleOf(file));
    const found = scenario.params[param].choices.map((value) => {
      const { verdicts } = run(scenario, { seed: scenario.seed, params: { [param]: value } });
      expect(verdicts.every(({ status }) => status !== 'undecided')).toBe(true);
      return [value, verdicts.filter(({ status }) => status === 'violated').map(({ check }) => check)];
    });
    expect(Object.fromEntries(found)).toEqual(broken);
  });

  test('workers without an inbox do again what comes again', () => {
    const source = readFileSync('examples/designs/unbilled-order.yaml', 'utf8')
      .replace('after commit | by outbox', 'by outbox')
      .replace('inbox: yes', 'inbox: no')
      .replace(
        /faults:[^]*promises/,
        'faults: [{ crash loop: billing, every: 300ms, down: 50ms, at: 3s, for: 4s }]\n\npromises',
      );
    const scenario = scenarioOf(designIn(source));
    const [verdict] = run(scenario, { seed: '1' }).verdicts;
    expect(verdict.message).toContain('took effect 2 times');
  });

  test.each([
    [
      'an outbox that nobody empties',
      ['a: { is: outbox service, calls: b }', 'b: { is: database }'],
      'parts.a: who empties its outbox? expected a relay that calls b',
    ],
    [
      'a service that has nobody to tell',
      ['a: { is: outbox service, tells: after commit, calls: b }', 'b: { is: database }'],
      'parts.a.tells: whom does it tell? expected a call to a queue',
    ],
    [
      'an outbox in a store without transactions',
      ['a: { is: outbox service, calls: b }', 'b: { is: store }'],
      'parts.a.calls.b: expected a database or a queue, and b is store',
    ],
    [
      'what a call cannot have',
      ['a: { is: webhooks, calls: { b: { optional: yes } } }', 'b: { is: endpoint }'],
      'parts.a.calls.b.optional: calls of webhooks have no optional',
    ],
    [
      'a reactor that follows a queue',
      ['a: { is: queue }', 'b: { is: reactor, follows: a }'],
      'parts.b.follows: a is no event store but queue',
    ],
    [
      'a kind that is nearly there',
      ['a: { is: webhook, calls: b }', 'b: { is: endpoint }'],
      'parts.a.is: nothing is called webhook; did you mean webhooks?',
    ],
  ])('%s is told', (_what, parts, message) => {
    expect(complaintsOf(parts).join('\n')).toContain(message);
  });

  test('a compose file with an event store and a mail server has them in its design', () => {
    const text = designFromCompose(`
services:
  api: { build: ., depends_on: [events, mail] }
  events: { image: "eventstore/eventstore:23.10" }
  mail: { image: axllent/mailpit }
`);
    const design = designIn(text);
    expect(design.parts.map(({ is }) => is)).toEqual(['clients', 'server', 'event store', 'courier']);
    expect(run(scenarioOf(design), { seed: '1' }).operations.some(({ outcome }) => outcome === 'ok')).toBe(true);
  });
});
