/** NestJS adds its routes to Express or Fastify, with their prefixes and versions. Only the handler is missing there. */
import { at, watchMethod } from '../base/hooks.ts';
import type { Adapter } from '../base/thread-watch.ts';

export const nest: Adapter = (watch) => {
  const loaded = (exports: unknown): void => {
    watch.hasControllers = true;
    watchMethod(at(exports, 'RouterExplorer', 'prototype'), 'applyCallbackToRouter', (_, [, definition]) => {
      watch.handler = at(definition, 'targetCallback');
      return () => (watch.handler = undefined);
    });
  };
  return [{ file: /\/@nestjs\/core\/router\/router-explorer\.js$/, loaded }];
};
