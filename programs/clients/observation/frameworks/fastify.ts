/** Fastify, with the JSON Schemas of its routes. */
import { isRecord } from '../../../../sim/base/objects.ts';
import { asFields } from '../../openapi/schema.ts';
import { at, watchMethod } from '../base/hooks.ts';
import type { ServedRoute } from '../base/observation.ts';
import type { Adapter } from '../base/thread-watch.ts';

interface Instance {
  readonly server: object;
  addHook(name: 'onRoute', hook: (route: { method: string | string[]; url: string }) => void): void;
  getSchema(id: string): unknown;
}

const MAX_DEPTH = 12;
const PARTS = [
  ['body', 'body'],
  ['query', 'querystring'],
  ['header', 'headers'],
  ['path', 'params'],
] as const;

/** Replaces references such as `user#/properties/name`. `root` is the schema that has the node. */
function resolved(node: unknown, root: unknown, app: Instance, depth = 0): unknown {
  if (Array.isArray(node)) return node.map((one) => resolved(one, root, app, depth));
  if (!isRecord(node)) return node;
  if (depth > MAX_DEPTH) return {};
  if (typeof node['$ref'] !== 'string')
    return Object.fromEntries(Object.entries(node).map(([key, one]) => [key, resolved(one, root, app, depth + 1)]));
  const [id, pointer = ''] = node['$ref'].split('#');
  const home = id ? app.getSchema(id) : root;
  return resolved(at(home, ...pointer.split('/').slice(1)), home, app, depth + 1);
}

export const fastify: Adapter = (watch) => {
  const watchInstance = (app: Instance): void => {
    const routes: ServedRoute[] = [];
    app.addHook('onRoute', ({ method: given, url }) => {
      const methods = given.includes('TRACE') ? ['ALL'] : [given].flat();
      for (const method of methods) routes.push({ method, path: url, locate: watch.here() });
    });
    watch.onRequest.push((server) => server === app.server && watch.serves(() => routes));
  };
  const loaded = (validation: unknown): void => {
    watch.subscribe('fastify.initialization', (message) => watchInstance(at(message, 'fastify') as Instance));
    watchMethod(validation, 'validate', (_, [context, request]) => {
      if (!watch.isObserved(at(request, 'raw'))) return;
      watch.watchFields(request as object);
      for (const [place, name] of PARTS) {
        const given = at(context, 'schema', name);
        const schema = at(given, 'content', 'application/json', 'schema') ?? given;
        // The schema of another validator is an instance of a class, and has its own adapter.
        if (at(schema, 'constructor') !== Object) continue;
        watch.current?.schemas.push([[place], asFields(resolved(schema, schema, at(context, 'server') as Instance))]);
      }
    });
  };
  return [{ file: /\/fastify\/lib\/validation\.js$/, loaded }];
};
