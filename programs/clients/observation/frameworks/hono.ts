/** Hono. An application adds the routes of those that it mounts to its own router, with their whole paths. */
import { cached } from '../../../node/project/file-view.ts';
import { at, watchMethod } from '../base/hooks.ts';
import type { Locator, Place, ServedRoute } from '../base/observation.ts';
import type { Adapter } from '../base/thread-watch.ts';

const READERS: Readonly<Record<string, Place>> = {
  json: 'body',
  query: 'query',
  queries: 'query',
  header: 'header',
  param: 'path',
};

export const hono: Adapter = (watch) => {
  const routes = new Map<object, ServedRoute[]>();
  const locators = new Map<unknown, Locator>();
  /** The handlers that `mount` has added. They look like middleware, but pass requests to another application. */
  const mounted = new Set<unknown>();
  let isMounting = false;
  const watchApplication = (exports: unknown): void =>
    watchMethod(at(exports, 'HonoBase', 'prototype'), 'mount', () => {
      isMounting = true;
      return () => void (isMounting = false);
    });
  const watchRouter = (exports: unknown): void => {
    const prototype = at(Object.values(exports as object), 0, 'prototype');
    watchMethod(prototype, 'add', (router, [method, path, entry]) => {
      if (isMounting) mounted.add(at(entry, 0));
      // Middleware takes `next` as its second argument.
      if (method === 'ALL' && at(entry, 0, 'length') === 2 && !mounted.has(at(entry, 0))) return;
      const locate = cached(locators, at(entry, 0), () => watch.here());
      cached(routes, router, () => []).push({ method: String(method), path: String(path), locate });
    });
    watchMethod(prototype, 'match', (router) => watch.serves(() => routes.get(router) ?? []));
  };
  const watchRequest = (exports: unknown): void => {
    for (const [reader, place] of Object.entries(READERS))
      watchMethod(at(exports, 'HonoRequest', 'prototype'), reader, (request, [name]) => (result) => {
        const observation = watch.current;
        if (observation === undefined || at(request, 'method') !== observation.method) return undefined;
        const origin = { observation, path: [place] as const };
        if (typeof name === 'string')
          return watch.data.noteRead(origin, place === 'header' ? name.toLowerCase() : name);
        const watched = (data: unknown): unknown => watch.data.watch(data, origin);
        return place === 'body' ? (result as Promise<unknown>).then(watched) : watched(result);
      });
  };
  return [
    { file: /\/hono\/dist\/(?:cjs\/)?hono-base\.js$/, loaded: watchApplication },
    { file: /\/hono\/dist\/(?:cjs\/)?router\/[\w-]+\/router\.js$/, loaded: watchRouter },
    { file: /\/hono\/dist\/(?:cjs\/)?request\.js$/, loaded: watchRequest },
  ];
};
