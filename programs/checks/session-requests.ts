/** Relates the requests of sessions to each other and to the faults. */
import { truncate } from '../../sim/base/text.ts';
import { statementLogOf } from '../hosting/statement-log.ts';
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/index.ts';
import { isWrite, routeOf, sessionLogsOf, type Exchange } from '../clients/sessions/exchange.ts';
import { programsOf, type EndedRun } from './ended-run.ts';
import type { LoggedStatement } from '../os/base/logged-statement.ts';

/** A fault can still fail requests for this long after it has healed. */
const AFTERMATH: Micros = 2_000_000;

export const exchangesOf = (world: object): readonly Exchange[] =>
  sessionLogsOf(world)
    .flatMap(({ exchanges }) => exchanges)
    .sort((a, b) => a.start - b.start);

/** Returns the requests of the same run without faults, or undefined if that run aborts. It costs a second run. */
export function faultlessExchanges(run: EndedRun): readonly Exchange[] | undefined {
  const world = run.faultless()?.world;
  return world && exchangesOf(world);
}

export const byRoute = (exchanges: readonly Exchange[]): ReadonlyMap<string, readonly Exchange[]> =>
  Map.groupBy(exchanges, routeOf);

export const endOf = ({ end }: Exchange): Micros => end ?? Infinity;
export const isRead = ({ request }: Exchange): boolean => !isWrite(request);
export const overlap = (a: Exchange, b: Exchange): boolean => a !== b && a.start <= endOf(b) && b.start <= endOf(a);

/** Returns the events from a list in time order that happened while a request was in progress. */
const during = <T extends { readonly at: Micros }>(events: readonly T[], one: Exchange): readonly T[] =>
  events.slice(
    partitionPoint(events, ({ at }) => at < one.start),
    partitionPoint(events, ({ at }) => at <= endOf(one)),
  );

/** Includes reads, and statements that failed. */
export const statementsDuring = ({ world }: EndedRun, one: Exchange): readonly LoggedStatement[] =>
  during(statementLogOf(world) ?? [], one);

/** Whether a program tried to use a host or a feature that the scenario lacks, during a request. */
export const missesDependency = (run: EndedRun, one: Exchange): boolean =>
  programsOf(run).some(({ unknownHosts, refusals }) =>
    [unknownHosts.lookups, refusals.events].some((events) => during(events, one).length > 0),
  );

/** Maps each request that was sent twice at once to the other copy. */
export const twinsIn = (exchanges: readonly Exchange[]): ReadonlyMap<Exchange, Exchange> =>
  new Map(
    exchanges.flatMap((one): [Exchange, Exchange][] =>
      one.duplicateOf === undefined
        ? []
        : [
            [one, one.duplicateOf],
            [one.duplicateOf, one],
          ],
    ),
  );

/** Whether the service has asked the client to come back later. */
export const isThrottled = ({ status, headers }: Exchange): boolean =>
  status === 429 || (status === 503 && headers?.['retry-after'] !== undefined);

/** An instantaneous fault has no end of its own. */
export const hasFaultBetween = ({ view }: EndedRun, from: Micros, to: Micros): boolean =>
  view.faults.some(
    ({ at, until }) => at <= to && from <= (until > (view.healedAt ?? Infinity) ? at : until) + AFTERMATH,
  );

/** Returns the status with the message in the body, or the reason why there is no response. */
export function outcomeText({ status, error = 'timeout', body }: Exchange): string {
  if (status === undefined) return `no response (${error})`;
  const message =
    /"(?:\w*[mM]essage|msg|detail)":\s*"((?:[^"\\]|\\.)+)"/.exec(body)?.[1] ??
    (/^\s*</.test(body) ? (/<pre>([^<]*)/.exec(body)?.[1] ?? '') : body);
  const text = message
    .replaceAll('\\"', '"')
    .replace(/&#(?:39|x27);/g, "'")
    .replaceAll('&quot;', '"')
    .replace(/(?:\s|\\n)+/g, ' ')
    .trim();
  return text === '' ? `${status}` : `${status} (${truncate(text, 120, 120)})`;
}
