/** Names the route of an HTTP request, such as `GET /items/:id`. A client cannot see the server's routes, so they are inferred from the paths. */

/** Numbers, keys such as `k7`, UUIDs and hashes. A version such as `v2` belongs to the route. */
const IDENTIFIER = /^(?!v\d$).*(?:\d$|\d.*\d)/;
/** Further segments under one path are taken for identifiers. The first segment rarely is one. */
const MAX_SIBLINGS = { first: 64, later: 16 };
const MAX_ROUTES = 256;

export class RouteNames {
  private readonly children = new Map<string, Set<string>>();
  private readonly routes = new Set<string>();

  of(method: string, { pathname }: URL): string {
    const isFull = this.routes.size >= MAX_ROUTES;
    let path = '';
    for (const segment of pathname.slice(1).split('/')) {
      const known = this.children.get(path) ?? new Set();
      if (!isFull && known.size < MAX_SIBLINGS[path === '' ? 'first' : 'later'] && !IDENTIFIER.test(segment))
        this.children.set(path, known.add(segment));
      path += known.has(segment) ? `/${segment}` : '/:id';
    }
    const route = `${method} ${path}`;
    if (!isFull) this.routes.add(route);
    return this.routes.has(route) ? route : `${method} *`;
  }
}
