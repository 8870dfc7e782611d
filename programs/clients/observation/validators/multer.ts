/** Multer, which accepts only files with the names that its route has listed. */
import { asList, asText } from '../../openapi/schema.ts';
import { at, watchedFunction, watchMethod } from '../base/hooks.ts';
import type { Adapter } from '../base/thread-watch.ts';

export const multer: Adapter = (watch) => {
  const loaded = (create: unknown): void => {
    const prototype: unknown = Object.getPrototypeOf((create as () => object)());
    watchMethod(prototype, '_makeMiddleware', (_, [fields]) => (middleware) => {
      const names = asList(fields).map((field) => asText(at(field, 'name')));
      return watchedFunction(middleware, () => void watch.current?.files.push(...names));
    });
  };
  return [{ file: /\/node_modules\/multer\/index\.js$/, loaded }];
};
