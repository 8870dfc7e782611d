/** A check never holds without evidence, and pending work does not count as lost. */
import { describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../../scenarios/index.ts';
import { isolate, partitionOneWay, run } from '../../../sim/index.ts';
import { runDesign, statuses, verdictOf } from './run-design.ts';

const design = (parts, check, faults = '[]', length = '6s') =>
  `question: Is anything lost?\nrun: ${length}\nparts:\n  users: { is: clients, rate: 30/s, reads: 0%, until: 5s, calls: front }${parts}\nfaults: ${faults}\npromises: { ${check} }`;

const EFFECTS = 'effects: once each';
const SLOW_CONSUMERS = {
  webhooks: [
    `
  front: { is: webhooks, calls: { shop: { timeout: 10s } } }
  shop: { is: endpoint, work: 100ms }`,
    EFFECTS,
  ],
  'an endpoint that responds at once': [
    `
  front: { is: endpoint, answers: at once, work: 100ms }`,
    EFFECTS,
  ],
  'a queue': [
    `
  front: { is: queue }
  worker: { is: workers, takes from: front, work: 100ms, calls: cards }
  cards: { is: payments }`,
    'payments: charged once',
  ],
  'two queues in series': [
    `
  front: { is: queue }
  first: { is: workers, takes from: front, work: 100ms, calls: second }
  second: { is: queue }
  last: { is: workers, takes from: second }`,
    'messages: never lost for second',
  ],
  'an outbox': [
    `
  front: { is: outbox service, calls: db }
  db: { is: database }
  relay: { is: relay, every: 4s, calls: [db, events] }
  events: { is: queue }
  billing: { is: workers, takes from: events, inbox: yes, calls: db }`,
    EFFECTS,
  ],
  ...Object.fromEntries(
    ['afterwards', 'first'].map((remembers) => [
      `a reactor that checkpoints ${remembers}`,
      [
        `
  front: { is: event store }
  shipping: { is: reactor, follows: front, work: 100ms, remembers: ${remembers}, calls: post }
  post: { is: courier }`,
        EFFECTS,
      ],
    ]),
  ),
  ...Object.fromEntries(
    ['together', 'before', 'after'].map((commits) => [
      `a processor that commits ${commits}`,
      [
        `
  front: { is: log, partitions: 1 }
  billing: { is: processor, follows: front, work: 50ms, commits: ${commits} }`,
        EFFECTS,
      ],
    ]),
  ),
  ...Object.fromEntries(
    ['with checkpoint', 'at once'].map((answers) => [
      `open windows that publish ${answers}`,
      [
        `
  front: { is: stream }
  counts: { is: windows, follows: front, size: 4s, answers: ${answers} }`,
        'windows: each event once',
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
  front: { is: server, calls: [cards, post] }
  cards: { is: payments }
  post: { is: courier }
  visitors: { is: clients, rate: 10/s, calls: blog }
  blog: { is: server }`;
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
  const parts = `${SLOW_CONSUMERS['an outbox'][0].replace('every: 4s', 'every: 50ms')}
  others: { is: clients, rate: 10/s, calls: mails }
  mails: { is: queue }
  mailer: { is: workers, takes from: mails }`;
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
    parts.replace('is: queue', `is: queue, redeliver: ${redeliver}`).replace('100ms', '1ms'),
    `${charged}, messages: never lost`,
    '[{ crash: cards, at: 2s, for: 1s }]',
  );
  expect(statuses(runDesign(text))).toEqual({ payments: status, messages: status });
});
