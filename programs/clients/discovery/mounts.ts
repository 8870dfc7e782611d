/** Finds the handlers that get every request below a path, and whose routes no router lists. */
import type { ServedRoute } from '../observation/base/observation.ts';
import { WILDCARD } from './served-routes.ts';

export const isBelow = (path: string, prefix: string): boolean => `${path}/`.startsWith(`${prefix}/`);

/** Returns the path before a route's wildcard, if it has one. */
export function prefixOf({ path, isPattern }: ServedRoute): string | undefined {
  const at = isPattern === true ? -1 : path.search(WILDCARD);
  return at < 0 ? undefined : path.slice(0, at).replace(/[/*]+$/, '');
}

/** Returns their paths. A handler at the root is a fallback, and one that precedes routes below its path is middleware. */
export function mountsAmong(served: readonly ServedRoute[]): string[] {
  const prefixes = served.flatMap((route, at) => {
    const prefix = route.method === 'ALL' ? prefixOf(route) : undefined;
    if (!prefix) return [];
    return served.slice(at).some((one) => prefixOf(one) === undefined && isBelow(one.path, prefix)) ? [] : prefix;
  });
  return [...new Set(prefixes)];
}
