/** Express 4 and 5. A layer keeps only a matcher for its prefix, so the prefix is noted when `use` adds the layer. */
import { at, watchedFunction, watchMethod } from '../base/hooks.ts';
import type { Locator, ServedRoute } from '../base/observation.ts';
import type { Adapter, ThreadWatch } from '../base/thread-watch.ts';
import { ANY_ROUTE, below } from './prefixes.ts';

interface Layer {
  readonly route?: { readonly path: unknown; readonly methods: object };
}

/** In Express 4, reading `router` throws. */
const layersOf = (holder: unknown): readonly Layer[] =>
  at(holder, 'stack') ?? at(holder, at(holder, 'lazyrouter') ? '_router' : 'router', 'stack') ?? [];

/** `app.all` adds every method. Beside other methods, `route.all` adds middleware. */
function methodsIn(methods: object): string[] {
  const names = Object.keys(methods).filter((name) => name !== '_all');
  return names.length === 0 || names.includes('trace') ? ['ALL'] : names.map((name) => name.toUpperCase());
}

/** Follows probes through the mounted functions, which may be middleware, wrappers of routers, or handlers. */
class ProbeTrail {
  /** The layers that have passed a probe on. */
  readonly passed = new WeakSet<object>();
  /** The router that the function of each layer has called. */
  readonly routers = new WeakMap<object, object>();
  private readonly watch: ThreadWatch;
  private layer: object | undefined;

  constructor(watch: ThreadWatch) {
    this.watch = watch;
    watch.onRequest.push(() => (this.layer = undefined));
  }

  watchLayer(prototype: unknown): void {
    for (const name of ['handle_request', 'handleRequest'])
      watchMethod(prototype, name, (layer, args) => {
        if (!this.isProbe(args[0])) return;
        this.layer = layer;
        args[2] = watchedFunction(args[2], () => void this.passed.add(layer));
      });
  }

  watchRouter(prototype: unknown): void {
    watchMethod(prototype, 'handle', (router, [request]) => {
      if (this.isProbe(request) && this.layer !== undefined) this.routers.set(this.layer, router);
    });
  }

  private isProbe(request: unknown): boolean {
    const { watch } = this;
    return watch.isObserved(request) && watch.current?.isProbe === true;
  }
}

/** Express 5 has a getter for `query` on the prototype. Programs redefine it, so a request must not get its own. */
function watchQuery(watch: ThreadWatch, prototype: object): void {
  const { get } = Object.getOwnPropertyDescriptor(prototype, 'query') ?? {};
  if (get === undefined) return;
  const watched = watchedFunction(get, (request) => (query) => {
    const observation = watch.isObserved(request) ? watch.current : undefined;
    return observation && watch.data.watch(query, { observation, path: ['query'] });
  });
  Object.defineProperty(prototype, 'query', { get: watched });
}

export const express: Adapter = (watch) => {
  const trail = new ProbeTrail(watch);
  const mounts = new WeakMap<Layer, { readonly prefix: unknown; readonly child: unknown }>();
  /** In `use(path, guard, handler)`, only the last function can be a handler. */
  const guards = new WeakSet<Layer>();
  const locators = new WeakMap<object, Locator>();
  const middleware = new WeakSet<object>();
  const routesOfMount = (layer: Layer, outer: readonly unknown[]): ServedRoute[] => {
    const { prefix, child } = mounts.get(layer) ?? {};
    const router = at(child, 'handle') === undefined ? trail.routers.get(layer) : child;
    if (router !== undefined) return outer.includes(router) ? [] : below(prefix, routesOf(router, outer));
    // An error handler has four parameters.
    const isMiddleware = trail.passed.has(layer) || at(child, 'length') === 4 || at(child, 'name') === 'serveStatic';
    return isMiddleware || guards.has(layer) ? [] : below(prefix, [ANY_ROUTE]);
  };
  const routesOf = (holder: unknown, outer: readonly unknown[]): ServedRoute[] =>
    layersOf(holder).flatMap((layer) => {
      const { route } = layer;
      if (route === undefined) return routesOfMount(layer, [...outer, holder]);
      const own = methodsIn(route.methods)
        .filter((method) => method !== 'ALL' || !middleware.has(route))
        .map((method) => ({ method, path: '', locate: locators.get(route) }));
      return below(route.path, own);
    });
  const watchUse = (prototype: unknown): void =>
    watchMethod(prototype, 'use', (self, args) => () => {
      const children = args.flat(Infinity).filter((one) => typeof one === 'function');
      const prefix = args.flat(Infinity)[0] === children[0] ? '/' : args[0];
      const layers = layersOf(self).slice(-children.length);
      for (const [i, layer] of layers.entries()) mounts.set(layer, { prefix, child: children[i] });
      const last = children.findLastIndex(({ length }) => length < 4);
      for (const layer of layers.slice(0, last)) guards.add(layer);
    });
  const watchRouter = (prototype: unknown): void => {
    watchUse(prototype);
    trail.watchRouter(prototype);
    watchMethod(prototype, 'route', () => (route) => {
      locators.set(route as object, watch.here());
      if (watch.hasControllers && watch.handler === undefined) middleware.add(route as object);
    });
  };
  const watchApplication = (prototype: unknown): void => {
    watchUse(prototype);
    watchMethod(prototype, 'handle', (app, [request]) => {
      if (!watch.isObserved(request)) return;
      watch.serves(() => routesOf(app, []));
      const inherited = at(app, 'request') as object;
      watch.watchFields(request as object, inherited, 'query' in inherited ? ['body', 'path'] : undefined);
    });
  };
  // A package that is installed under an alias, such as `express4`, has a folder of that name.
  return [
    { file: /\/express\d*\/lib\/application\.js$/, loaded: watchApplication },
    { file: /\/express\d*\/lib\/router\/index\.js$/, loaded: watchRouter },
    { file: /\/express\d*\/lib\/request\.js$/, loaded: (request) => watchQuery(watch, request as object) },
    {
      file: /\/(?:express\d*\/lib\/router|node_modules\/router\/lib)\/layer\.js$/,
      loaded: (Layer) => trail.watchLayer(at(Layer, 'prototype')),
    },
    { file: /\/node_modules\/router\/index\.js$/, loaded: (Router) => watchRouter(at(Router, 'prototype')) },
  ];
};
