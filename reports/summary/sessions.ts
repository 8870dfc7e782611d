/** Describes which operations of an API the sessions reached, for a run or a search. */
import { printable } from '../../explain/base/printable.ts';
import type { SessionSummary } from '../../sim/run/session-summary.ts';
import { counted } from '../../explain/base/quantity.ts';

const MAX_REASONS = 8;
const MAX_ROUTES = 2;

export function sessionsHeadline({
  load,
  document,
  hasObservedRoutes,
  sessions,
  loggedIn,
  routes,
}: SessionSummary): string {
  const reached = `${routes.filter(({ succeeded }) => succeeded > 0).length} of ${counted(routes.length, 'operation')}`;
  const sources = [document, hasObservedRoutes && 'the running program'].filter(Boolean);
  const source = sources.length === 0 ? '' : ` in ${sources.join(' and ')}`;
  const users =
    loggedIn === 0
      ? counted(sessions, 'anonymous session')
      : `${loggedIn} of ${counted(sessions, 'session')} logged in`;
  return `${load}: ${reached}${source} succeeded; ${users}`;
}

/** Explains why an operation that never succeeded can have no errors in the table of clients. */
export const rejectionNotes = ({ routes }: SessionSummary): string[] =>
  routes.some(({ status = 500 }) => status < 500) ? ['Error rates leave out 4xx responses to generated data.'] : [];

/** Groups the operations that never succeeded by their reason. */
export function failedRouteLines({ routes: all }: SessionSummary): readonly string[] {
  const failed = all.filter(({ reason }) => reason !== undefined);
  const sorted = [...Map.groupBy(failed, ({ reason }) => reason)].sort(([, a], [, b]) => b.length - a.length);
  const hidden = sorted.splice(MAX_REASONS).flatMap(([, routes]) => routes).length;
  const lines = sorted.map(([reason, routes]) => {
    const shown = routes.slice(0, MAX_ROUTES).map(({ route }) => route);
    return `${shown.join(', ')}${routes.length > MAX_ROUTES ? ` and ${routes.length - MAX_ROUTES} more` : ''}: ${reason}`;
  });
  return hidden > 0 ? [...lines, `--json and the HTML report list ${hidden} more`] : lines;
}

export const sessionLines = (summaries: readonly SessionSummary[] = []): string[] =>
  summaries.flatMap((summary) =>
    [
      sessionsHeadline(summary),
      ...[...failedRouteLines(summary), ...rejectionNotes(summary)].map((text) => `    ${text}`),
      ...summary.advice.map((text) => `  ! ${text}`),
    ].map(printable),
  );
