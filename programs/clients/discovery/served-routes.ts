/** Compares the routes of a running program with its document. */
import type { Locator, ServedRoute } from '../observation/base/observation.ts';
import type { Api } from '../openapi/api.ts';
import { bareOperation } from '../openapi/read.ts';
import type { DiscoveredRoute } from './discovered-api.ts';

/** `*`, `*rest`, `{*rest}`, `(.*)` or `:rest*`. */
export const WILDCARD: RegExp = /\{?\/\{?(?:\*\w*|(?::\w+)?\(\.[*+]\)|:\w+[*+])\}?(?=\/|$)|(?<!\.)\*\w*$/g;
const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];

/**
 * Gives each route a path template. A read with a wildcard serves files or a fallback page, and a wildcard for all
 * methods is middleware or a mounted handler, so these are left out.
 */
export function withTemplates(served: readonly ServedRoute[]): ServedRoute[] {
  return served.flatMap((route) => {
    const plain = route.path.replace(WILDCARD, '/{path}');
    if ((route.isPattern === true || plain !== route.path) && ['GET', 'ALL'].includes(route.method)) return [];
    // Express 5 puts an optional part in braces.
    const whole = plain.replace(/\{([/.][^{}*+]*)\}/g, '$1').replace(/(?<=[.-]):(\w+)/g, '{$1}');
    const written = route.isPattern === true ? route.path.replace(/[\\?#]/g, '') : whole;
    const methods = route.method === 'ALL' ? ['GET', 'POST'] : METHODS.filter((one) => one === route.method);
    return methods.map((method) => ({ ...route, method, path: bareOperation(method, written).path }));
  });
}

const shapeOf = (path: string): string => path.replace(/\{[^{}]*\}/g, '{}').replace(/\/$/, '');

/** Returns the prefix under which the program serves most of the document's operations. */
function basePathAmong({ basePath, operations }: Api, served: readonly ServedRoute[]): string {
  const own = operations.filter((one) => one.basePath === undefined);
  const prefixes = own.flatMap(({ method, path }) => {
    const end = shapeOf(path);
    const shapes = served.filter((one) => one.method === method).map((one) => shapeOf(one.path));
    return [...new Set(shapes)].filter((one) => one.endsWith(end)).map((one) => one.slice(0, one.length - end.length));
  });
  const groups = Map.groupBy(prefixes, (one) => one);
  const countOf = (prefix: string): number => groups.get(prefix)?.length ?? 0;
  const [best = basePath] = [basePath, ...groups.keys()]
    .filter((one) => !one.includes('{'))
    .sort((a, b) => countOf(b) - countOf(a));
  // A gateway may serve a few of the operations itself, and pass the others on.
  return 2 * countOf(best) >= own.length ? best : basePath;
}

export interface Comparison {
  readonly basePath: string;
  /** The routes that the document lacks. */
  readonly added: Record<string, DiscoveredRoute>;
  /** The line that declares each route. */
  readonly locators: ReadonlyMap<string, Locator | undefined>;
}

export function compareRoutes(api: Api, served: readonly ServedRoute[]): Comparison {
  const basePath = basePathAmong(api, served);
  const keyOf = (method: string, path: string): string => `${method} ${shapeOf(path).toLowerCase()}`;
  const names = new Map(
    api.operations.map((one) => [keyOf(one.method, (one.basePath ?? basePath) + one.path), one.route]),
  );
  const added: Comparison['added'] = {};
  const locators = new Map<string, Locator | undefined>();
  for (const { method, path, isPattern, locate } of served) {
    const key = keyOf(method, path);
    if (!names.has(key)) {
      const isInside = path.startsWith(`${basePath}/`);
      const usual = `${method} ${isInside ? path.slice(basePath.length) : path}`;
      // `/api/items` and `/items` need different names. Routers ignore a final slash by default.
      const name = [...names.values()].includes(usual) ? `${usual}/` : usual;
      names.set(key, name);
      added[name] = { ...(!isInside && { isAbsolute: true }), ...(isPattern === true && { isPattern }) };
    }
    locators.set(names.get(key) as string, locate);
  }
  return { basePath, added, locators };
}
