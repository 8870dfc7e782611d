/** Koa with @koa/router or koa-router, also inside koa-mount and koa-compose. */
import { at, watchedFunction, watchMethod } from '../base/hooks.ts';
import type { Locator, ServedRoute } from '../base/observation.ts';
import type { Adapter } from '../base/thread-watch.ts';
import { ANY_ROUTE, below } from './prefixes.ts';

interface Layer {
  readonly path: unknown;
  readonly methods: readonly string[];
  readonly stack: readonly unknown[];
}

export const koa: Adapter = (watch) => {
  const mounts = new WeakMap<object, { readonly prefix: string; readonly child: unknown }>();
  /** By handler, because a router copies the layers of a nested one. */
  const locators = new Map<unknown, Locator>();
  const routesOfLayer = ({ path, methods, stack }: Layer): ServedRoute[] => {
    const names = methods.includes('OPTIONS') && methods.length > 5 ? ['ALL'] : methods;
    const own = names.map((method) => ({ method, path: '', locate: locators.get(stack.at(-1)) }));
    return below(path, own);
  };
  const routesOf = (middleware: unknown): ServedRoute[] => {
    const mount = mounts.get(middleware as object);
    if (mount !== undefined) return below(mount.prefix, routesOf(mount.child));
    const list = at(middleware, 'middleware') ?? middleware;
    if (Array.isArray(list)) return list.flatMap(routesOf);
    // The function of koa-static has this name.
    if (at(middleware, 'name') === 'serve') return [];
    return at<Layer[]>(middleware, 'router', 'stack')?.flatMap(routesOfLayer) ?? [ANY_ROUTE];
  };
  const watchApplication = (Application: unknown): void =>
    watchMethod(at(Application, 'prototype'), 'createContext', (app, [request]) => (context) => {
      if (!watch.isObserved(request)) return;
      watch.serves(() => routesOf(app));
      watch.watchFields(at(context, 'request') as object);
    });
  const watchRouter = (exports: unknown): void =>
    watchMethod(at(at(exports, 'default') ?? exports, 'prototype'), 'register', (_, args) => {
      locators.set([args[2]].flat().at(-1), watch.here());
    });
  const watchCombinator = (combine: unknown): unknown =>
    watchedFunction(combine, (_, [first, second]) => (result) => {
      const mount = typeof first === 'string' ? { prefix: first, child: second } : { prefix: '/', child: first };
      if (result !== mount.child) mounts.set(result as object, mount);
    });
  return [
    { file: /\/koa\/lib\/application\.js$/, loaded: watchApplication },
    { file: /\/(?:@koa\/|koa-)router\/(?:lib\/router|dist\/index)\.m?js$/, loaded: watchRouter },
    { file: /\/koa-(?:mount|compose)\/index\.js$/, loaded: watchCombinator },
  ];
};
