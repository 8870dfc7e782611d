/** Finds the routes that respond with a 5xx status before any fault. */
import { hasSetUpGap } from '../../sim/check/core/set-up-problems.ts';
import { plainExchangesOf } from '../clients/sessions/plain-exchanges.ts';
import { succeeded, type Exchange } from '../clients/sessions/exchange.ts';
import { programsOf, type EndedRun, type Finding, type Problem } from './ended-run.ts';
import {
  byRoute,
  endOf,
  exchangesOf,
  isThrottled,
  missesDependency,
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
  };
}

/** An application rightly fails if its database lacks a table, or a stub a response. Those have verdicts of their own. */
function lacksSetUp(run: EndedRun): boolean {
  const programs = new Set(programsOf(run).map(({ name }) => name));
  const services = run.world.nodes.filter(({ id, role }) => role !== 'client' && !programs.has(id));
  return hasSetUpGap(services, run.world) || [...run.cluster.running.values()].some(({ gap }) => gap !== undefined);
}

export function findServerErrors(run: EndedRun): Finding {
  const { firstFaultAt = Infinity } = run.view;
  const all = [...exchangesOf(run.world), ...plainExchangesOf(run.world)];
  const isEarly = (one: Exchange): boolean => one.status !== undefined && endOf(one) < firstFaultAt;
  if (!all.some(isEarly)) return undefined;
  const twins = twinsIn(all);
  const lacksDependency = (one: Exchange): boolean =>
    missesDependency(run, one) && !statementsDuring(run, one).some(({ state }) => state === 'failed');
  const routes = [...byRoute(all).values()].map((own) => {
    // A fault may begin before the start-up has ended.
    const neverAt = firstFaultAt === Infinity ? 0 : Infinity;
    const readyAt = own.find(({ status = 500 }) => status < 500)?.start ?? neverAt;
    const startUpEnd = Math.max(readyAt, own.find(succeeded)?.start ?? 0);
    const errors = own.filter(isEarly).filter((one) => {
      const { status = 0, start } = one;
      const isStarting = (status === 502 || status === 503) && start < startUpEnd;
      // A request from which the fields were learned has lacked some of them.
      return status >= 500 && one.isSuperseded !== true && status !== 501 && !isStarting && !isThrottled(one);
    });
    return { errors, success: own.filter(isEarly).findLast(succeeded) };
  });
  if (routes.every(({ errors }) => errors.length === 0)) return 'no response without a fault was a server error';
  if (lacksSetUp(run)) return undefined;
  return routes.flatMap(({ errors, success }) => {
    const unexplained = errors.filter((one) => !lacksDependency(one));
    return problemOf(unexplained, success, twins) ?? [];
  });
}
