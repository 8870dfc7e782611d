/** Merges the session summaries of runs. The result does not depend on their order or grouping. */
import { CONNECTION_ERROR } from '../../base/connection-errors.ts';
import type { RouteSummary, SessionSummary } from '../../run/session-summary.ts';
import { mergeBy } from './merge.ts';

/** Orders reasons. A fault may cause a failed login, a 5xx status, an outage or a missing response, so those say least. */
const rankOf = ({ status, sent, reason }: RouteSummary): string =>
  `${CONNECTION_ERROR.test(reason ?? '') ? 998 : status === 401 ? 428 : (status ?? (sent > 0 ? 998 : 999))} ${reason}`;

function mergeRoutes(a: RouteSummary, b: RouteSummary): RouteSummary {
  const kind = (a.isWrite ?? b.isWrite) && { isWrite: true as const };
  const counts = { route: a.route, ...kind, sent: a.sent + b.sent, succeeded: a.succeeded + b.succeeded };
  return counts.succeeded > 0 ? counts : { ...(rankOf(a) <= rankOf(b) ? a : b), ...counts };
}

/** Keeps the advice of the run that reached most operations, on which faults had least effect. */
export const mergeSessions = (all: readonly SessionSummary[]): SessionSummary[] =>
  mergeBy(
    all,
    ({ load }) => load,
    (a, b) => {
      const [first, second] = [a, b].map(({ advice, document }) => `${advice.length} ${advice.join()} ${document}`);
      const isFirst = a.mostReached === b.mostReached ? String(first) <= String(second) : a.mostReached > b.mostReached;
      return {
        ...(isFirst ? a : b),
        sessions: a.sessions + b.sessions,
        loggedIn: a.loggedIn + b.loggedIn,
        routes: mergeBy([...a.routes, ...b.routes], ({ route }) => route.replace(/(\S+) (.*)/, '$2 $1'), mergeRoutes),
      };
    },
  );
