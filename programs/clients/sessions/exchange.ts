/** The log of the requests that sessions have sent in one run. Checks and the summary read it. */
import type { Micros } from '../../../sim/index.ts';
import type { ApiResource } from '../openapi/api.ts';
import { graphqlErrorsIn, type GraphqlOperation } from './graphql.ts';

/** A request without its session's cookies and token. */
export interface SessionRequest {
  /** The method and the path template, such as `POST /articles/{slug}`. */
  readonly route: string;
  readonly method: string;
  /** The path and the query. */
  readonly path: string;
  /** The host, or `host:port`, if it is not the load's own target. */
  readonly service?: string | undefined;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | undefined;
  /** The kind of its operation, if it is a GraphQL request. */
  readonly graphql?: GraphqlOperation['kind'] | undefined;
  readonly resource?: ApiResource | undefined;
  /** Whether an id in it was made up, because no response had provided one. */
  readonly guessed?: boolean;
  /** Whether its data was generated, so that the service may rightly reject it. */
  readonly generated?: boolean;
}

/** A request and its outcome. Times are true times. */
export interface Exchange {
  /** The id of its operation in the history. */
  readonly operation: number;
  /** The number of its session. Each session has its own cookies, and its own account unless `login` names one. */
  readonly session: number;
  /** `login` includes sign-up. `logout` ends a session, and may change its credentials or delete its account. */
  readonly phase: 'login' | 'load' | 'logout' | 'audit';
  readonly request: SessionRequest;
  readonly url: URL;
  /** The same request, sent at the same time. If its `session` differs, two users compete for one resource. */
  readonly duplicateOf?: Exchange | undefined;
  /** The same request, which had ended before, with or without success. */
  readonly retryOf?: Exchange | undefined;
  /** 0 selects the first instance of the service, and 1 the last. Without it, the choice is random. */
  readonly instance?: number | undefined;
  readonly start: Micros;
  /** Undefined while the request is in progress. */
  end?: Micros;
  /** The local port of its connection, which carries one request at a time. */
  port?: number | undefined;
  /** Undefined if no complete response arrived. */
  status?: number;
  headers?: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The body of the response, or an empty string. */
  body: string;
  /** The reason why there is no response, such as `timeout` or `ECONNREFUSED`. */
  error?: string;
  /** The resource of the request. After an acknowledged creation, it is the new resource. */
  resource?: ApiResource | undefined;
  /** After an acknowledged creation, the request that reads the resource. */
  readBack?: SessionRequest;
  /** Whether its observation has changed the fields of its operation, so that another request should follow. */
  isSuperseded?: boolean;
}

export interface SessionLog {
  /** The name of the load generator's machine. */
  readonly machine: string;
  /** In the order in which they started. */
  readonly exchanges: Exchange[];
  /** The sessions that cannot read their resources: they tried to delete their account, or cannot log in again. */
  readonly closed: Set<number>;
  /** The sessions whose login has completed. */
  readonly loggedIn: Set<number>;
}

const logs = new WeakMap<object, SessionLog[]>();

/** Returns the logs of a world, one for each load generator that runs sessions. */
export function sessionLogsOf(world: object): SessionLog[] {
  if (!logs.has(world)) logs.set(world, []);
  return logs.get(world) as SessionLog[];
}

/** Two load generators can use the same path on different services. */
export const routeOf = ({ url, request }: Exchange): string =>
  `${url.hostname.replace(/-\d+$/, '')}:${url.port} ${request.route}`;

/** Whether a request may change data. `writeRoutesOf` selects the writes that are the application's own. */
export const isWrite = ({ method, graphql }: Pick<SessionRequest, 'method' | 'graphql'>): boolean =>
  graphql !== 'query' && !/^(GET|HEAD|OPTIONS)$/i.test(method);

export const reportsFailure = (body: string): boolean => /^\{[^{]{0,200}"(success|ok)":\s*false/.test(body);

const errorsOf = ({ request, body }: Exchange): unknown[] => (request.graphql ? graphqlErrorsIn(body) : []);

/**
 * Whether the service accepted the request. A redirect to a login page is a rejection, and so are `success: false` and
 * GraphQL's `errors`.
 */
export const succeeded = (exchange: Exchange): boolean =>
  exchange.status !== undefined &&
  exchange.status < 400 &&
  !reportsFailure(exchange.body) &&
  errorsOf(exchange).length === 0 &&
  (exchange.phase === 'login' || exchange.phase === 'logout' || !needsLogin(exchange));

const LOGIN_PAGE = /\/(log|sign)[-_]?in\/?(\?|$)/i;

export function needsLogin(exchange: Exchange): boolean {
  const { status = 0, headers } = exchange;
  if (status >= 300 && status < 400) return LOGIN_PAGE.test(String(headers?.['location']));
  return status === 401 || errorsOf(exchange).some((one) => /"unauthenticated"/i.test(JSON.stringify(one)));
}

/** Whether a request has done its work. Many services acknowledge the deletion of an id that does not exist. */
export const hadEffect = (exchange: Exchange): boolean =>
  succeeded(exchange) && !(exchange.request.guessed === true && exchange.request.method === 'DELETE');

/** Whether the request has ended with a 5xx status or without a response. */
export const isServerFailure = ({ end, status = 500 }: Exchange): boolean => end !== undefined && status >= 500;
