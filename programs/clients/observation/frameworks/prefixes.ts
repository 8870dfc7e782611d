/** Joins the path of a mounted router with those of its routes. */
import type { ServedRoute } from '../base/observation.ts';

/** Stands for a mounted function, which gets every request below its path. */
export const ANY_ROUTE: ServedRoute = { method: 'ALL', path: '/*' };

/** `prefixes` is a string, a regular expression, or a list of them. */
export const below = (prefixes: unknown, routes: readonly ServedRoute[]): ServedRoute[] =>
  [prefixes].flat(Infinity).flatMap((prefix) =>
    routes.map((route) => ({
      ...route,
      path: route.path === '' || route.path === '/' ? String(prefix) : String(prefix).replace(/\/$/, '') + route.path,
      isPattern: route.isPattern === true || typeof prefix !== 'string',
    })),
  );
