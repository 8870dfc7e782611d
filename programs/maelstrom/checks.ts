/** The checks that every Maelstrom test has, around those of its workload. */
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import { instantText, type Check, type Operation, type RunView, type Verdict } from '../../sim/index.ts';
import { metricsOf, SERVER_MESSAGES, type Test } from './metrics.ts';
import type { Abort } from './network.ts';
import { START } from './plan.ts';

type Outcome = Omit<Verdict, 'check' | 'kind'>;

/** The kind of the checks that delays alone can violate. An order search skips them unless it checks liveness. */
const LIVENESS = 'eventually';

const check = (name: string, kind: Check['kind'], promise: string, evaluate: (view: RunView) => Outcome): Check => ({
  name,
  kind,
  promise,
  begin: (view) => ({ finish: () => ({ check: name, kind, ...evaluate(view) }) }),
});

function violated(sentence: string, at: number, operations: readonly Operation[], more = {}): Outcome {
  const witness = { sentence, at, operations: operations.slice(0, 3).map(({ id }) => id), ...more };
  return { status: 'violated', message: sentence, witness };
}

const stopped = ({ at }: Abort): Outcome => unevaluated(`the test stopped at ${instantText(at)}`);

export function checksOf(test: Test): Check[] {
  const own = [...test.plan.workload.checks(), operationsSucceed(), ...availability(test), ...thresholds(test)];
  return [followsProtocol(test), ...own.map((one) => ofCompleteRun(one, test))];
}

function followsProtocol({ network, plan, clients }: Test): Check {
  const promise = 'Each node answers init, keeps running, and prints only messages to known recipients.';
  return check('nodes follow the protocol', 'always', promise, ({ firstFaultAt = Infinity }) => {
    const { abort, counts } = network;
    if (abort === undefined) {
      const message = `${plan.nodes.length === 1 ? 'the node' : `${plan.nodes.length} nodes`} ran to the end`;
      const sentences = [
        `${message}, with ${counts.clients + counts.servers} well-formed messages`,
        ...(counts.hasSlowed ? [counts.slowdownNotice] : []),
        ...(clients.firstMismatch === undefined ? [] : [`A request timed out, and ${clients.firstMismatch}`]),
      ];
      return { status: 'held', message: sentences.join('. ') };
    }
    const { kind, at, node, sentence } = abort;
    if (kind === 'storm') return { status: 'undecided', message: sentence };
    // Maelstrom injects no fault before the setup is complete.
    if ((kind === 'init' || kind === 'setup') && firstFaultAt < at)
      return { status: 'undecided', message: `a fault started before the nodes were ready, and ${sentence}` };
    return violated(sentence, at, [], { nodes: [node], facts: { kind } });
  });
}

/** Withholds a verdict if the run stopped early, and a violation that may be due to slowed loops or to the explored order. */
function ofCompleteRun(inner: Check, { network, plan, clients }: Test): Check {
  const { name, kind } = inner;
  return {
    ...inner,
    begin(view) {
      const run = inner.begin(view);
      return {
        ...run,
        finish(): Verdict {
          if (network.abort !== undefined) return { check: name, kind, ...stopped(network.abort) };
          const verdict = run.finish();
          if (clients.isDirected && kind !== LIVENESS && showsOnlyTimeouts(verdict, view))
            return { check: name, kind, ...unevaluated('the explored order may have caused a timeout') };
          if (verdict.status !== 'violated' || !network.counts.hasSlowed) return verdict;
          if (!mayBeDueToDelay(verdict, view, START + plan.timeLimit)) return verdict;
          return { check: name, kind, status: 'undecided', message: `${verdict.message}. ${network.counts.slowdown}` };
        },
      };
    },
  };
}

const hasTimedOut = (operation?: Operation): boolean => operation?.error?.startsWith('timeout') === true;

function showsOnlyTimeouts({ status, witness }: Verdict, { operations }: RunView): boolean {
  const ids = witness?.operations ?? [];
  return status === 'violated' && ids.length > 0 && ids.every((id) => hasTimedOut(operations[id]));
}

/** Slow nodes can miss timeouts, final reads and thresholds. They are no excuse for any other violation. */
const mayBeDueToDelay = ({ witness }: Verdict, { operations }: RunView, mainEnd: number): boolean =>
  (witness?.at ?? Infinity) >= mainEnd || operations.some(hasTimedOut);

/** The errors with which a correct node can reject a few operations in a row. */
const LEGITIMATE = /key-does-not-exist|precondition-failed|txn-conflict/;

/** Faults and bad luck can keep a correct system from succeeding, so they leave this check undecided. */
function operationsSucceed(): Check {
  const name = 'some operation succeeds';
  const base = check(name, LIVENESS, 'At least one operation succeeds.', (view) => {
    const requests = view.operations;
    const [first] = requests;
    if (first === undefined) return unevaluated('the clients sent no request');
    const ok = requests.filter(({ outcome }) => outcome === 'ok').length;
    if (ok > 0) return { status: 'held', message: `${ok} of ${requests.length} operations succeeded` };
    const sentence = `none of ${requests.length} operations succeeded; ${endingOf(first)}`;
    const hasOnlyLegitimateErrors = requests.every(({ error = '' }) => LEGITIMATE.test(error));
    return hasOnlyLegitimateErrors ? unevaluated(sentence) : violated(sentence, view.now, requests);
  });
  const withoutFaults = ({ operations }: Pick<RunView, 'operations'>): Verdict | undefined =>
    operations.some(({ outcome }) => outcome === 'ok')
      ? { check: name, kind: LIVENESS, ...unevaluated('operations succeed only without the faults') }
      : undefined;
  return { ...base, begin: (view) => ({ ...base.begin(view), ...(view.faults.length > 0 && { withoutFaults }) }) };
}

const endingOf = ({ f, node, invokedAt, error = 'no reply' }: Operation): string =>
  `“${f}”${node === undefined ? '' : ` on ${node}`} at ${instantText(invokedAt)} ended with: ${error}`;

const percent = (fraction: number): string => `${Number((100 * fraction).toFixed(2))}%`;

function availability(test: Test): Check[] {
  const wanted = test.plan.options.availability;
  if (wanted === undefined) return [];
  const threshold = wanted === 'total' ? 1 : wanted;
  const name = threshold === 1 ? 'every operation succeeds' : `at least ${percent(threshold)} of operations succeed`;
  return [
    check(name, LIVENESS, 'The required fraction of operations succeeds, also during faults.', (view) => {
      const requests = view.operations;
      if (requests.length === 0) return unevaluated('the clients sent no request');
      const failed = requests.filter(({ outcome }) => outcome !== 'ok');
      const ok = requests.length - failed.length;
      const value = ok / requests.length;
      const measured = { metric: 'availability', value, comparison: '>=', threshold, unit: 'ratio' } as const;
      const message = `${ok} of ${requests.length} operations succeeded`;
      const [first] = failed;
      if (first === undefined || value >= threshold) return { status: 'held', message, measured };
      return {
        ...violated(`only ${message}; ${endingOf(first)}`, Math.min(view.now, first.completedAt), failed),
        measured,
      };
    }),
  ];
}

/** For each option: its metric, and the metric's title and unit. */
const THRESHOLDS = [
  ['maxMsgsPerOp', SERVER_MESSAGES, 'server messages per operation', ''],
  ['maxMedianLatency', 'stable latency p50 (ms)', 'median stable latency', ' ms'],
  ['maxLatency', 'stable latency max (ms)', 'maximum stable latency', ' ms'],
] as const;

function thresholds(test: Test): Check[] {
  return THRESHOLDS.flatMap(([option, name, metric, unit]) => {
    const limit = test.plan.options[option];
    if (limit === undefined) return [];
    return check(`${metric} at most ${limit}${unit}`, LIVENESS, `The ${metric} stays within its limit.`, (view) => {
      const value = metricsOf(test, view.operations)[name];
      if (value === undefined) return unevaluated(`the run has no ${metric}`);
      const scale = unit === '' ? 1 : 1_000;
      const measured = {
        metric,
        value: value * scale,
        threshold: limit * scale,
        ...({ comparison: '<=', unit: unit === '' ? 'count' : 'us' } as const),
      };
      const message = `${metric}: ${Number(value.toFixed(2))}${unit}`;
      if (value > limit)
        return { ...violated(`${message}, above the limit of ${limit}${unit}`, view.now, []), measured };
      const { counts } = test.network;
      if (unit !== '' || !counts.hasSlowed) return { status: 'held', message, measured };
      return { status: 'undecided', message: `${message}. ${counts.slowdown}` };
    });
  });
}
