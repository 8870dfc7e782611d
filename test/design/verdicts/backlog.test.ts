/** A check never holds without evidence, and pending work does not count as lost. */
import { describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../../scenarios/index.ts';
import { isolate, partitionOneWay, run } from '../../../sim/index.ts';
import { runDesign, statuses, verdictOf } from '../../support/run-design.ts';

const design = (parts, check, faults = '[]', length = '6s') =>
  `question: Is anything lost?\nduration: ${length}\ncomponents:\n  users: { type: clients, rate: 30/s, reads: 0%, until: 5s, calls: front }${parts}\nfaults: ${faults}\nchecks: { ${check} }`;

const EFFECTS = 'effects: exactly once';
const SLOW_CONSUMERS = {
  webhooks: [
    `
  front: { type: webhook sender, calls: { shop: { timeout: 10s } } }
  shop: { type: webhook receiver, service time: 100ms }`,
    EFFECTS,
  ],
  'an endpoint that responds at once': [
    `
  front: { type: webhook receiver, ack: immediately, service time: 100ms }`,
    EFFECTS,
  ],
  'a queue': [
    `
  front: { type: queue }
  worker: { type: workers, queue: front, service time: 100ms, calls: cards }
  cards: { type: payment service }`,
    'payments: charged once',
  ],
  'two queues in series': [
    `
  front: { type: queue }
  first: { type: workers, queue: front, service time: 100ms, calls: second }
  second: { type: queue }
  last: { type: workers, queue: second }`,
    'messages: never lost for second',
  ],
  'an outbox': [
    `
  front: { type: outbox service, calls: db }
  db: { type: sql database }
  relay: { type: outbox relay, poll interval: 4s, calls: [db, events] }
  events: { type: queue }
  billing: { type: workers, queue: events, inbox: yes, calls: db }`,
    EFFECTS,
  ],
  ...Object.fromEntries(
    ['afterwards', 'first'].map((remembers) => [
      `a reactor that checkpoints ${remembers}`,
      [
        `
  front: { type: event store }
  shipping: { type: event handler, source: front, service time: 100ms, checkpoint: ${remembers}, calls: post }
  post: { type: courier }`,
        EFFECTS,
      ],
    ]),
  ),
  ...Object.fromEntries(
    ['transactional', 'before', 'after'].map((commits) => [
      `a processor that commits ${commits}`,
      [
        `
  front: { type: partitioned log, partitions: 1 }
  billing: { type: log processor, source: front, service time: 50ms, commit: ${commits} }`,
        EFFECTS,
      ],
    ]),
  ),
  ...Object.fromEntries(
    ['on checkpoint', 'immediately'].map((answers) => [
      `open windows that publish ${answers}`,
      [
        `
  front: { type: stream }
  counts: { type: window aggregator, source: front, size: 4s, emit: ${answers} }`,
        'windows: exactly once',
      ],
    ]),
  ),
};

test.each(Object.entries(SLOW_CONSUMERS))(
  'work that waits in %s is pending, and done in a longer run @slow',
  (name, [parts, check]) => {
    const [short, long] = ['6s', '25s'].map((length) => runDesign(design(parts, check, '[]', length)).verdicts[0]);
    // Only the outbox and the windows keep up with their load.
    const keepsUp = /outbox|windows/.test(name);
    expect([short.status, long.status]).toEqual([keepsUp ? 'held' : 'undecided', 'held']);
    expect(short.pending).toBeGreaterThan(0);
    expect(long.pending).toBeUndefined();
  },
);

test('the pending count is the number of acknowledged requests without an effect', () => {
  const result = runDesign(design(...SLOW_CONSUMERS.webhooks));
  const effects = result.metrics.counters.find(({ name }) => name === 'effects').value;
  expect(result.verdicts[0].pending).toBe(result.operations.length - effects);
});

test.each([
  ['an endpoint that responds at once', '[{ restart: front, at: 3s }]'],
  ['a queue', '[{ wipe: front, at: 3s, for: 10ms }]'],
  ['two queues in series', '[{ wipe: front, at: 3s, for: 10ms }]'],
  ['a reactor that checkpoints first', '[{ restart: shipping, at: 3s }]'],
  ['a processor that commits before', '[{ restart: billing, at: 2500ms }]'],
])('a backlog in %s does not hide a loss', (name, faults) => {
  expect(runDesign(design(...SLOW_CONSUMERS[name], faults, '9s')).status).toBe('violated');
});

describe('a check is undecided', () => {
  const [queue, charged] = SLOW_CONSUMERS['a queue'];

  test('if everything is still pending', () => {
    expect(runDesign(design(queue, charged, '[{ crash: worker, at: 0s }]')).status).toBe('undecided');
  });

  test('if the queue that may hold the rest is down', () => {
    expect(runDesign(design(queue, charged, '[{ crash: front, at: 4s }]')).status).toBe('undecided');
  });

  test('if its own clients got no response, although others did', () => {
    const parts = `
  front: { type: server, calls: [cards, post] }
  cards: { type: payment service }
  post: { type: courier }
  visitors: { type: clients, rate: 10/s, calls: blog }
  blog: { type: server }`;
    const result = runDesign(design(parts, `payments: charged once, ${EFFECTS}`, '[{ crash: front, at: 0s }]'));
    expect(statuses(result)).toEqual({ payments: 'undecided', effects: 'undecided' });
  });

  test.each([
    ['requests', isolate({ node: 'payments', at: 0 })],
    ['responses', partitionOneWay({ from: 'payments', to: '*', at: 0 })],
  ])('if a payment service loses all %s', (_what, fault) => {
    const scenario = bundledScenarios.find(({ name }) => name === 'double-charge-idempotency-keys');
    const { verdicts } = run(scenario, { seed: scenario.seed, faults: [fault] });
    expect(verdicts.filter(({ status }) => status === 'held')).toEqual([]);
  });
});

test('messages from an outbox, and from another queue, are not mistaken for lost ones', () => {
  const parts = `${SLOW_CONSUMERS['an outbox'][0].replace('poll interval: 4s', 'poll interval: 50ms')}
  others: { type: clients, rate: 10/s, calls: mails }
  mails: { type: queue }
  mailer: { type: workers, queue: mails }`;
  const result = runDesign(design(parts, 'messages: never lost'));
  expect(statuses(result)).toEqual({ 'messages (events)': 'held', 'messages (mails)': 'held' });
  expect(verdictOf(result, 'messages (events)').pending).toBeUndefined();
});

test.each([
  ['never', 'violated'],
  ['after 30s', 'held'],
])('a message whose job failed, with the visibility timeout %s, makes the checks %s', (redeliver, status) => {
  const [parts, charged] = SLOW_CONSUMERS['a queue'];
  const text = design(
    parts.replace('type: queue', `type: queue, visibility timeout: ${redeliver}`).replace('100ms', '1ms'),
    `${charged}, messages: never lost`,
    '[{ crash: cards, at: 2s, for: 1s }]',
  );
  expect(statuses(runDesign(text))).toEqual({ payments: status, messages: status });
});
