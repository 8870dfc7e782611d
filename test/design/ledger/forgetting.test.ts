/** The ledger of a run that drops its history. forgetting.validate.ts compares generated designs. */
import { describe, expect, test } from '@jest/globals';
import { requestLedger } from '../../../design/index.ts';
import { run } from '../../../sim/index.ts';
import { runDesign, scenarioFrom } from '../../support/run-design.ts';
import { oneIn } from '../../support/one-in.ts';

const shop = (store, rest = '', seconds = 14) => `question: q
duration: ${seconds}s
components:
  users: { type: clients, rate: 500/s, reads: 20%, calls: api }
  api: { type: server, cores: 4, calls: { jobs: { for: writes }, db: { timeout: 200ms } } }
  jobs: { type: queue }
  work: { type: workers, queue: jobs, concurrency: 4, cores: 4, calls: post }
  post: { type: mailer, cores: 4 }
  db: { type: kv store${store} }
${rest}`;

oneIn(2, [
  ['a crash', '', 'crash: db', true],
  ['a wipe that later writes cover', '', 'wipe: db', false],
  [
    'a failover that loses writes',
    ', replicas: "1, async", replication lag: 100ms, failover: 1s',
    'crash: db.1',
    false,
  ],
  ['a wipe of the mailer', '', 'wipe: post', false],
])('after %s, the ledger is the same with and without the history @slow', (_name, store, fault, isHarmless) => {
  const text = shop(store, `faults: [{ ${fault}, at: 7s, for: 3s }]\nchecks: [availability >= 1%]`);
  const [kept, auto] = ['keep', 'auto'].map((history) => runDesign(text, { history }));
  expect([auto.ledger, auto.diagnostics]).toEqual([kept.ledger, kept.diagnostics]);
  expect(kept.ledger.every(({ lost }) => lost === 0)).toBe(isHarmless);
  // Only a loss makes the run start again with its history.
  expect(auto.tallies !== undefined).toBe(isHarmless);
});

oneIn(2, ['availability >= 1%', 'writes never lost, messages never lost, effects exactly once'])(
  'with the checks [%s], the ledger keeps only a few finished requests @slow',
  (checks) => {
    const scenario = scenarioFrom(shop('', `checks: [${checks}]`, 30));
    let read;
    const audits = ({ ledger }) => [
      ledger,
      {
        begin(view) {
          read = ledger.read(view, 'db');
          return () => ({});
        },
      },
    ];
    const { ledger } = run({ ...scenario, audits }, { seed: '1', history: 'auto' });
    expect(ledger.find(({ component }) => component === 'db').done).toBeGreaterThan(10_000);
    expect(read().balance.items.length).toBeLessThan(3_000);
  },
);

test('an unknown account is rejected', () => {
  expect(() => requestLedger({ accounts: [] }).account('db')).toThrow(/account/);
});

describe.each([
  [
    'a log and its processor @long',
    ['events: { type: partitioned log }', 'out: { type: log processor, source: events }'],
    'destroy: events.brokers',
  ],
  [
    'an inbox @long',
    [
      'events: { type: queue }',
      'out: { type: workers, queue: events, concurrency: 16, inbox: yes, calls: db }',
      'db: { type: sql database, cores: 8 }',
    ],
    'wipe: db, for: 1s',
  ],
  [
    'a projection',
    ['events: { type: event store }', 'out: { type: projection, source: events }'],
    'wipe: events, for: 1s',
  ],
])('behind %s', (_name, components, fault) => {
  const text = (faults) => `question: q
duration: 20s
components:
  users: { type: clients, rate: 300/s, reads: 0%, keys: 100000, skew: uniform, calls: events }
  ${components.join('\n  ')}
faults: [${faults}]
checks: [availability >= 1%]`;

  test('the ledger keeps only a few finished requests @slow', () => {
    let read;
    const reader = (ledger) => ({
      begin(view) {
        read = ledger.read(view, 'out');
        return () => ({});
      },
    });
    const audits = ({ ledger }) => [ledger, reader(ledger)];
    const { ledger } = run({ ...scenarioFrom(text('')), audits }, { seed: '1', history: 'auto' });
    expect(ledger.find(({ component }) => component === 'out').done).toBeGreaterThan(5_000);
    expect(read().balance.items.length).toBeLessThan(3_000);
  });

  test('the loss of forgotten requests is still found @slow', () => {
    const faulty = text(`{ ${fault}, at: 17s }`);
    const [kept, auto] = ['keep', 'auto'].map((history) => runDesign(faulty, { history, reruns: false }));
    expect(auto.ledger).toEqual(kept.ledger);
    expect(kept.ledger.some(({ lost }) => lost > 3_000)).toBe(true);
  });
});

describe('when many requests fail', () => {
  const text = (calls, faults = '') => `question: q
duration: 20s
components:
  users: { type: clients, rate: 400/s, reads: 0%, calls: api }
  api: { type: server, cores: 4, calls: ${calls} }
  flaky: { type: server, cores: 4, error rate: 70% }
  a: { type: kv store }
  b: { type: ${calls.includes('flaky') ? 'mailer, cores: 4' : 'kv store'} }
faults: [${faults}]
checks: [availability >= 1%]`;

  /** Returns the warnings, and the number of items that the ledger has kept for the first store. */
  function outcomeOf(design, history) {
    let read;
    const scenario = scenarioFrom(design);
    const reader = (ledger) => ({
      begin(view) {
        read ??= ledger.read(view, 'a');
        return () => ({});
      },
    });
    const audits = ({ ledger }) => [ledger, reader(ledger)];
    const { ledger, diagnostics, tallies } = run({ ...scenario, audits }, { seed: '1', history });
    const { balance } = read();
    return { report: [ledger, diagnostics, balance.acknowledged], diagnostics, tallies, kept: balance.items.length };
  }

  test.each([
    ['between two components', text('[a, flaky, b]'), /^\d{4} requests took effect at a but not at b/],
    ['after an outside effect', text('[a, b, flaky]'), /^\d{4} requests took effect at b, but/],
    [
      'because a store is down',
      text('{ a: {}, b: { timeout: 100ms } }', '{ crash: b, at: 2s, for: 16s }'),
      /^\d{4} requests took effect at a but not at b/,
    ],
  ])('%s, the ledger counts them and keeps only a few @slow', (_name, design, warning) => {
    const [whole, auto] = ['keep', 'auto'].map((history) => outcomeOf(design, history));
    expect(auto.report).toEqual(whole.report);
    expect(auto.diagnostics).toContainEqual(
      expect.objectContaining({ code: 'half-done-work', message: expect.stringMatching(warning) }),
    );
    expect(auto.tallies).toBeDefined();
    expect(auto.kept).toBeLessThan(3_000);
  });

  test('work that continues long after its request has failed is not reported as half done @slow', () => {
    const design = text('{ a: {}, b: { timeout: 100ms, retries: 1, backoff: 14s } }', '{ crash: b, at: 1s, for: 1s }');
    const [whole, auto] = ['keep', 'auto'].map((history) => runDesign(design, { history, reruns: false }));
    expect([auto.ledger, auto.diagnostics]).toEqual([whole.ledger, whole.diagnostics]);
  });
});
