/**
 * Content-based routing, as in an application gateway: the request's path and headers select a backend pool. Among the
 * matching routes, the longest path wins, then a route with a header, then the first in the list. This is the
 * precedence of HTTPRoute in the Kubernetes Gateway API.
 */
import { ConfigError } from '../../sim/index.ts';

/** The fields of a request payload that routing uses. */
export interface ContentRequest {
  /**
   * The request path, such as `/api/orders/7`.
   * @defaultValue `'/'`
   */
  readonly path?: string;
  /** The request headers, with lower-case names. */
  readonly headers?: Readonly<Record<string, string>>;
}

export interface ContentRoute {
  /**
   * The path prefix to match, by whole segments: `/api` matches `/api` and `/api/orders`, but not `/apiary`.
   * @defaultValue `'/'`, which matches every path.
   */
  readonly path?: string;
  /**
   * A header that must be present with this value.
   * @defaultValue No header is required.
   */
  readonly header?: { readonly name: string; readonly value: string };
  /** The name of the backend pool that receives matching requests. */
  readonly pool: string;
}

/**
 * Creates a `poolOf` function for a load balancer that routes by path and header. The function returns undefined if no
 * route matches.
 * @throws ConfigError if a path is malformed.
 */
export function contentRouting(
  routes: readonly ContentRoute[],
): (message: string, payload: unknown) => string | undefined {
  for (const [i, { path = '/' }] of routes.entries()) {
    if (!path.startsWith('/') || (path.length > 1 && path.endsWith('/')))
      throw new ConfigError(`contentRouting[${i}].path`, path, 'a path such as /api, without a trailing slash');
  }
  const specific = routes.toSorted(
    (a, b) =>
      (b.path ?? '/').length - (a.path ?? '/').length ||
      Number(b.header !== undefined) - Number(a.header !== undefined),
  );
  return (_message, payload) => {
    const { path = '/', headers = {} } = payload as ContentRequest;
    const matches = (route: ContentRoute): boolean =>
      (route.path === undefined || route.path === '/' || path === route.path || path.startsWith(`${route.path}/`)) &&
      (route.header === undefined || headers[route.header.name] === route.header.value);
    return specific.find(matches)?.pool;
  };
}
