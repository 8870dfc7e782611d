/** Express 4 and 5. A layer keeps only a matcher for its prefix, so the prefix is noted when `use` adds the layer. */
import { at, watchMethod } from '../base/hooks.ts';
import type { Locator, ServedRoute } from '../base/observation.ts';
import type { Adapter } from '../base/thread-watch.ts';
import { below } from './prefixes.ts';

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

export const express: Adapter = (watch) => {
  const mounts = new WeakMap<Layer, { readonly prefix: unknown; readonly child: unknown }>();
  const locators = new WeakMap<object, Locator>();
  const middleware = new WeakSet<object>();
  const routesOf = (holder: unknown, outer: readonly unknown[]): ServedRoute[] =>
    layersOf(holder).flatMap((layer) => {
      const { route } = layer;
      if (route === undefined) {
        const { prefix, child } = mounts.get(layer) ?? {};
        return outer.includes(child) ? [] : below(prefix, routesOf(child, [...outer, holder]));
      }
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
    });
  const watchRouter = (prototype: unknown): void => {
    watchUse(prototype);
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
      watch.watchFields(request as object, at(app, 'request'));
    });
  };
  // A package that is installed under an alias, such as `express4`, has a folder of that name.
  return [
    { file: /\/express\d*\/lib\/application\.js$/, loaded: watchApplication },
    { file: /\/express\d*\/lib\/router\/index\.js$/, loaded: watchRouter },
    { file: /\/node_modules\/router\/index\.js$/, loaded: (Router) => watchRouter(at(Router, 'prototype')) },
  ];
};
