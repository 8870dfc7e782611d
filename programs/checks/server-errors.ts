/** Finds the routes that respond with a 5xx status before any fault. */
import { succeeded, type Exchange } from '../clients/sessions/exchange.ts';
import type { EndedRun, Finding, Problem } from './ended-run.ts';
import {
  byRoute,
  endOf,
  exchangesOf,
  isThrottled,
  missingDependencyOf,
  outcomeText,
  statementsDuring,
  twinsIn,
} from './session-requests.ts';

type Twins = ReturnType<typeof twinsIn>;

function triggerOf(one: Exchange, twins: Twins): string {
  const twin = twins.get(one);
  if (twin !== undefined && succeeded(twin))
    return twin.session === one.session ? 'when it is sent twice at once' : 'when two users send it at once';
  if (one.retryOf !== undefined) return succeeded(one.retryOf) ? 'when it is repeated' : triggerOf(one.retryOf, twins);
  return one.request.guessed === true ? 'for an id that does not exist' : '';
}

function problemOf(errors: readonly Exchange[], success: Exchange | undefined, twins: Twins): Problem | undefined {
  const triggers = errors.map((one) => triggerOf(one, twins));
  const error = errors[Math.max(0, triggers.indexOf(''))];
  if (error === undefined) return undefined;
  const isProvoked = !triggers.includes('');
  const when = isProvoked ? `, ${success ? 'only ' : ''}${[...new Set(triggers)].sort().join(' or ')}` : '';
  const subject = error.request.route;
  const operations = [error.operation];
  return {
    sentence: `${subject} responds with ${outcomeText(error)} without any fault${when}`,
    kind: 'server error',
    subject,
    at: endOf(error),
    nodes: [],
    operations,
    source: { operations: isProvoked && success ? [...operations, success.operation] : operations },
    ...(isProvoked && { isProvoked }),
  };
}

export function findServerErrors(run: EndedRun): Finding {
  const { firstFaultAt = Infinity } = run.view;
  const all = exchangesOf(run.world);
  const twins = twinsIn(all);
  const answered = all.filter((one) => one.status !== undefined && endOf(one) < firstFaultAt);
  const lacksDependency = (one: Exchange): boolean =>
    missingDependencyOf(run, one) !== undefined && !statementsDuring(run, one).some(({ state }) => state === 'failed');
  const problems = [...byRoute(answered).values()].flatMap((own): Problem | [] => {
    const readyAt = own.find(succeeded)?.start ?? 0;
    const errors = own.filter((one) => {
      const { status = 0, start } = one;
      const isStarting = (status === 502 || status === 503) && start < readyAt;
      // A request from which the fields were learned has lacked some of them.
      return status >= 500 && one.isSuperseded !== true && status !== 501 && !isStarting && !isThrottled(one);
    });
    const problem = problemOf(
      errors.filter((one) => !lacksDependency(one)),
      own.findLast(succeeded),
      twins,
    );
    const [first] = errors;
    if (problem !== undefined || first === undefined) return problem ?? [];
    const subject = first.request.route;
    return {
      sentence: `${subject} needs ${missingDependencyOf(run, first)}, which the scenario lacks, so its ${outcomeText(first)} is not evaluated`,
      kind: 'missing host',
      subject,
      at: endOf(first),
      nodes: [],
      isWarning: true,
      isProvoked: true,
    };
  });
  if (problems.length > 0) return problems;
  return answered.length === 0 ? undefined : `none of ${answered.length} responses without a fault was a server error`;
}
