/** Finds routes that worked before the faults, and keep failing after them. */
import { isServerFailure, routeOf, succeeded, type Exchange } from '../clients/sessions/exchange.ts';
import { listed } from '../os/protocols/decoder.ts';
import { hasSettled, isRunning, programsOf, type EndedRun, type Finding } from './ended-run.ts';
import { requiredFrom } from './progress.ts';
import {
  byRoute,
  endOf,
  exchangesOf,
  faultlessExchanges,
  isThrottled,
  missesDependency,
  outcomeText,
  statementsDuring,
  twinsIn,
} from './session-requests.ts';

const MIN_FAILURES = 3;

/** A rejection, as of an expired token or a deleted id, shows neither that a route works nor that it is broken. */
const failuresAtEnd = (own: readonly Exchange[]): readonly Exchange[] =>
  own.slice(own.findLastIndex(succeeded) + 1).filter((one) => isServerFailure(one) && !isThrottled(one));

/** Leaves out the failures that the load has provoked. */
function failsByItself(own: readonly Exchange[]): boolean {
  const twins = twinsIn(own);
  return own
    .slice(Math.max(0, own.findIndex(succeeded)))
    .some((one) => isServerFailure(one) && !one.retryOf && !twins.has(one));
}

/**
 * Many services respond with 500 to data that they reject, such as a duplicate or the id of a deleted resource.
 * Returns the failures that neither their data nor a missing stub explains.
 */
function unexplained(run: EndedRun, failures: readonly Exchange[]): readonly Exchange[] {
  const deleted = new Set(
    exchangesOf(run.world).flatMap((one) =>
      one.resource?.action === 'delete' && succeeded(one) ? one.resource.key : [],
    ),
  );
  const isServed = (one: Exchange): boolean =>
    one.status !== undefined && statementsDuring(run, one).some(({ state }) => state !== 'failed');
  const isStale = ({ resource }: Exchange): boolean =>
    resource !== undefined && [resource.key, ...resource.parents].some((key) => deleted.has(key));
  const isRejected = (one: Exchange): boolean =>
    isStale(one) || missesDependency(run, one) || statementsDuring(run, one).some(({ hasBadData }) => hasBadData);
  const rest = failures.filter((one) => one.status === undefined || !isRejected(one));
  // If the database works, the failures of a single user may follow from that user's data.
  return rest.every((one) => one.session === rest[0]?.session && isServed(one)) ? [] : rest;
}

export function findBrokenRoute(run: EndedRun): Finding {
  const { firstFaultAt, healedAt } = run.view;
  if (firstFaultAt === undefined || healedAt === undefined || !hasSettled(run)) return undefined;
  const before = (own: readonly Exchange[]): readonly Exchange[] => own.filter((one) => endOf(one) < firstFaultAt);
  const routes = [...byRoute(exchangesOf(run.world).filter(({ request }) => !request.guessed)).values()].filter(
    (own) => before(own).some(succeeded) && !failsByItself(before(own)),
  );
  const failing = routes.map(failuresAtEnd).filter((failures) => failures.length > 0);
  if (failing.length === 0) {
    const working = routes.filter((own) => own.some((one) => one.start >= healedAt && succeeded(one))).length;
    const rest = working < routes.length ? '; the others were rejected or not requested' : '';
    return working === 0 ? undefined : `${working} of ${routes.length} routes succeeded again after the faults${rest}`;
  }
  if (programsOf(run).some(({ name, exits }) => !isRunning(run, name) && exits.lastAt >= 0)) return undefined;
  const due = requiredFrom(run, healedAt) + run.within;
  const broken = failing.flatMap((failures) => {
    const late = unexplained(
      run,
      failures.filter(({ start }) => start >= due),
    );
    const last = late.at(-1);
    if (last === undefined || late.length < MIN_FAILURES) return [];
    const usual = faultlessExchanges(run)?.filter((one) => routeOf(one) === routeOf(last) && !one.request.guessed);
    return usual === undefined || failsByItself(usual) ? [] : (late[0] as Exchange);
  });
  const [first] = broken.sort((a, b) => (a.request.route < b.request.route ? -1 : 1));
  if (first === undefined) return undefined;
  const names = listed(broken.map(({ request }) => request.route));
  return {
    sentence: `${names} worked before the faults, but still ${broken.length === 1 ? 'fails' : 'fail'} after they have healed: ${outcomeText(first)}`,
    kind: 'broken route',
    // One broken connection or pool fails different routes in each run.
    subject: String(first.status ?? 'no response'),
    at: endOf(first),
    nodes: [],
    operations: [first.operation],
    source: {
      operations: [
        first.operation,
        ...before(routes.find((own) => own.includes(first)) ?? [])
          .filter(succeeded)
          .slice(-1)
          .map(({ operation }) => operation),
      ],
    },
  };
}
