/** Builds the result of an experiment's proof from a short script of calls, without running any program. */
import { defineScenario, holds, run } from '../../sim/index.ts';
import { EXPERIMENT_CHECKS } from '../../sim/world/clients/experiment.ts';

export const START = 1_000_000;
/** The line of the function through which every statement passes. */
export const WRAPPER = 2;

const empty = defineScenario({
  name: 'bank',
  question: 'Does the bank survive faults?',
  duration: '120s',
  build() {},
  checks: () => [],
  expect: holds(),
});

const frames = Array.from({ length: 60 }, (_, line) => ({
  file: 'app.js',
  line,
  column: 1,
  excerpt: { firstLine: line - 1, lines: [`before(${line});`, `statement(${line});`, `after(${line});`] },
}));

/** The times of a script are milliseconds since the start of the experiment. */
export const timeOf = (ms) => START + ms * 1000;

/** A client's request, which is answered at `until`. Its position among the requests is the id of its operation. */
export const request = (ms, until, to, text, result) => ({ ms, until, from: 'users', to, text, result });

/** A call from a line of app.js. `of` is the id of the operation that caused it. */
export const call = (ms, from, line, name, text, result, more = {}) => ({
  ms,
  from,
  line,
  name,
  text,
  result,
  ...more,
});

export const stepOf = ({ ms, from, to = 'db', name }) => ({ from, to, name, at: timeOf(ms) + 100 });

const callOf = ({ ms, line, of, to = 'db', ...rest }) => ({
  to,
  session: `${rest.from}:${of ?? 99}`,
  at: timeOf(ms),
  endedAt: timeOf(ms) + 200,
  ...(line !== undefined && { userFrame: WRAPPER, stack: [WRAPPER, line] }),
  ...(of !== undefined && { operation: of }),
  ...rest,
});

export function proofRun(requests, calls, experiment, more = {}) {
  const sent = requests.map(({ ms, until, ...rest }, id) => ({
    ...rest,
    name: rest.text.split(' ', 2).join(' '),
    operation: id,
    at: timeOf(ms),
    repliedAt: timeOf(until),
    endedAt: timeOf(until) + 100,
  }));
  const made = calls.map(callOf);
  const ordered = [...sent, ...made].sort((a, b) => a.at - b.at);
  const log = ordered.map((one, id) => ({
    id,
    kind: 'request',
    outcome: 'answered',
    ...(!/^(BEGIN|ROLLBACK)/.test(one.name) && { access: /^(SELECT|GET)/.test(one.name) ? 'read' : 'write' }),
    receivedAt: one.at + 100,
    ...(one.operation !== undefined && !sent.includes(one) && { parent: ordered.indexOf(sent[one.operation]) }),
    ...one,
  }));
  const operations = sent.map(({ at, endedAt, name }, id) => ({
    id,
    client: 'users',
    f: 'post',
    key: name.split(' ')[1],
    outcome: 'ok',
    invoked: 2 * id,
    completed: 2 * id + 1,
    invokedAt: at,
    completedAt: endedAt,
  }));
  const own = sent.filter(({ at }) => at >= START);
  const evidence = {
    start: START,
    requests: own.map(({ operation, name, result }) => ({
      operation,
      route: name,
      user: 'user 1',
      status: Number.parseInt(result),
    })),
    expectedStatuses: [],
    diagnosis: 'lost update',
    remedy: 'Lock the row.',
    ignore: ['accounts.balance'],
    ...experiment,
  };
  const sentence = 'the data differs';
  const witness = {
    at: 120_000_000,
    sentence,
    operations: own.map((one) => one.operation),
    facts: { experiment: evidence },
  };
  const check = EXPERIMENT_CHECKS[evidence.oracle];
  return {
    ...run(empty, { seed: '1' }),
    experiment: { stage: 'proof', plan: {} },
    status: 'violated',
    expectation: { text: 'holds', met: false, why: '' },
    verdicts: [{ check, kind: 'history', status: 'violated', message: sentence, witness }],
    operations,
    callLog: { calls: log, omitted: 0, events: [], frames },
    ...more,
  };
}
