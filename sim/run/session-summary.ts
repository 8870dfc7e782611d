/** The operations of an HTTP API that the sessions of a load generator reached, in one run or in a search. */
import type { World } from '../world/world.ts';

export interface RouteSummary {
  /** The method and the path template, such as `GET /items/{id}`. */
  readonly route: string;
  /** Set if it is one of the application's writes. Sign-up and login count only if the API has no other writes. */
  readonly isWrite?: true;
  readonly sent: number;
  readonly succeeded: number;
  /** If it never succeeded, its most frequent status. */
  readonly status?: number;
  /** If it never succeeded, why. */
  readonly reason?: string;
}

export interface SessionSummary {
  /** The name of the load generator. */
  readonly load: string;
  /** The file or the path of the OpenAPI document. */
  readonly document?: string;
  /** Set if some routes come from the running program. */
  readonly hasObservedRoutes?: true | undefined;
  readonly sessions: number;
  /** The number of sessions that logged in. */
  readonly loggedIn: number;
  /** The largest number of routes that succeeded within one run. */
  readonly mostReached: number;
  readonly routes: readonly RouteSummary[];
  /** The changes that would let the load reach more operations. */
  readonly advice: readonly string[];
  /**
   * In the exploration of a search, the part of `advice` that is about one rejected route.
   * @internal
   */
  readonly blocker?: { readonly route?: string; readonly advice: string };
}

/** The key under which the actor of a load generator reports its sessions. */
export const SESSION_SUMMARY: unique symbol = Symbol.for('orrery.sessionSummary');

export interface ReportsSessions {
  [SESSION_SUMMARY](): SessionSummary;
}

export function sessionsIn({ nodes }: World): { readonly sessions?: readonly SessionSummary[] } {
  const sessions = nodes.flatMap(({ actor }) => (actor.spec as Partial<ReportsSessions>)[SESSION_SUMMARY]?.() ?? []);
  return sessions.length === 0 ? {} : { sessions };
}

/** Returns whether `sent` names the route `wanted`. It may add a base path, rename the parameters or omit the service. */
export function matchesRoute(sent: string, wanted: string): boolean {
  const partsOf = (route: string): string[] =>
    route
      .replace(/ at .*/, '')
      .replaceAll(/\{.*?\}/g, '{}')
      .split(/ (.*)/);
  const [method, path = ''] = partsOf(sent);
  const [wantedMethod, wantedPath = ''] = partsOf(wanted);
  return method === wantedMethod && path.endsWith(wantedPath);
}
