import { runForList } from '../../../cli/run/listed-run.ts';
import { stepsOf } from '../../../explain/trace/steps.ts';
import { summariseRun } from '../../../reports/summary/run-summary.ts';
import { runWarnings } from '../../../reports/summary/warnings.ts';
import { reproOf, run, type Check } from '../../../sim/index.ts';
import { runDesign, scenarioFrom } from '../../support/run-design.ts';

const design = (rest, users = 'rate: 300/s') => `question: q
duration: 12s
components:
  users: { type: clients, ${users}, calls: { api: { timeout: 200ms } } }
  admins: { type: clients, rate: 20/s, reads: 0%, calls: jobs }
  api: { type: server, service time: exponential 2ms }
  jobs: { type: queue }
  mailer: { type: workers, queue: jobs, service time: 55ms }
${rest}`;

const SLOS = 'p99 < 50ms, p50 < 9ms for api, availability >= 99.9%, errors < 20%, queue delay < 1s, recovery within 1s';

function expectSameReports(text) {
  const [kept, auto] = ['keep', 'auto'].map((history) => runDesign(text, { history, traffic: true }));
  const reports = (result) => {
    const { digest, verdicts, recovery, metrics } = result;
    return [digest, verdicts, recovery, metrics, summariseRun(result), runWarnings(result), reproOf(result)];
  };
  expect(reports(auto)).toEqual(reports(kept));
  expect(kept.operations.length).toBeGreaterThan(2500);
  return auto;
}

test.each([
  ['no fault', 'none'],
  ['an outage', '[{ kill: api, at: 7s, for: 1s }]'],
  ['no recovery', '[{ slow: api, by: 3x, at: 8s }]'],
])('a run with %s drops its history and reports the same @slow', (_name, faults) => {
  expect(expectSameReports(design(`faults: ${faults}\nchecks: [${SLOS}]`)).operations).toEqual([]);
});

test.each([
  [
    'a check that reads it',
    design(
      '  db: { type: kv store }\n  readers: { type: clients, rate: 5/s, calls: db }\nchecks: [p99 < 1s, reads never stale]',
    ),
  ],
  ['a check on jobs', design('checks: [p99 < 1s for mailer]')],
  ['closed-loop users', design('checks: [p99 < 1s]', 'users: 30, think time: 100ms')],
])('%s keeps the history @slow', (_name, text) => {
  expect(expectSameReports(text).tallies).toBeUndefined();
});

test.each(['p99 < 5ms', 'recovery within 1s'])('a violation of %s is explained in the same steps @slow', (check) => {
  const scenario = scenarioFrom(design(`faults: [{ slow: api, by: 3x, at: 8s }]\nchecks: [${check}]`));
  const [listed, kept] = [runForList, run].map((simulate) => simulate(scenario, { seed: '1' }));
  expect(listed.tallies).toBeDefined();
  expect(listed.operations).toHaveLength(kept.operations.length);
  expect(stepsOf(listed)).toEqual(stepsOf(kept));
});

/** Counts the objects, list items and map entries that can be reached from a value. */
function retained(root) {
  const seen = new Set([root]);
  let items = 0;
  for (const value of seen) {
    const isCollection = Array.isArray(value) || value instanceof Map || value instanceof Set;
    const parts = isCollection ? [...value.values()] : ArrayBuffer.isView(value) ? [] : Object.values(value);
    items += parts.length;
    for (const part of parts) if (typeof part === 'object' && part !== null) seen.add(part);
  }
  return items;
}

test('the data that the world retains does not grow with the length of the run @slow', () => {
  const scenario = scenarioFrom(`question: q
components:
  users: { type: clients, rate: 200/s, calls: lb }
  lb: { type: load balancer, calls: api }
  api: { type: server, instances: 2, service time: exponential 2ms }
checks: [p99 < 1s, availability >= 99% for api]`);
  const retainedBy = (duration, history) => {
    let items = 0;
    const probe: Check = {
      name: 'probe',
      kind: 'always',
      promise: '',
      needsHistory: false,
      begin: (view) => ({
        finish() {
          items = retained(view);
          return { check: 'probe', kind: 'always', status: 'held', message: '' };
        },
      }),
    };
    run(
      { ...scenario, checks: (built) => [...scenario.checks(built), probe] },
      { seed: '1', params: { duration }, history },
    );
    return items;
  };
  const short = retainedBy('15s', 'auto');
  expect(retainedBy('60s', 'auto')).toBeLessThan(1.3 * short);
  expect(retainedBy('15s', 'keep')).toBeGreaterThan(short + 20_000);
});
