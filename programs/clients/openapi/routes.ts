/** Infers from paths which kinds of resource each operation produces and consumes, as RESTler does. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { Api, ApiField, ApiOperation } from './api.ts';
import { isOwnAccount } from './exclude.ts';
import { referredKind, stem } from './names.ts';
import { flatten, propertiesOf } from './schema.ts';

/** A path parameter. */
export interface Slot {
  readonly field: ApiField;
  /** The kinds of resource that may fill it, the most likely first. */
  readonly kinds: readonly string[];
  /** The path before it, without verbs and parameter names. */
  readonly collection: string;
}

export interface Route {
  readonly operation: ApiOperation;
  readonly slots: readonly Slot[];
  /** The kind of resource that it returns. */
  readonly kind: string;
  readonly collection: string;
  /** The kinds of resource that its required fields refer to. */
  readonly needs: readonly string[];
  /** Whether the path ends with a parameter. */
  readonly isItem: boolean;
  readonly creates: boolean;
  readonly deletes: boolean;
  /** Whether it creates a resource under a name that the client chooses, as `PUT /buckets/{name}` does. */
  readonly names: boolean;
}

const VERB =
  /^(create|add|new|upload|get|list|all|my|find|search|query|update|edit|delete|remove|details?|id|slug|by_\w+)(_|$)/;

function collectionOf(path: string): { collection: string; kind: string } {
  const segments = path
    .split('/')
    .map((segment) => (segment.includes('{') ? '{}' : stem(snakeCase(segment).replace(VERB, ''))))
    .filter(Boolean);
  while (segments.at(-1) === '{}') segments.pop();
  return { collection: segments.join('/'), kind: segments.at(-1) ?? '' };
}

function routeOf(operation: ApiOperation, api: Api): Route {
  const { method, path } = operation;
  const slots = operation.fields
    .filter((field) => field.in === 'path')
    .map((field): Slot => {
      const before = path.slice(0, path.indexOf(`{${field.name}}`));
      const { collection, kind } = collectionOf(before);
      const named = referredKind(field.name) ?? stem(field.name);
      return { field, collection, kinds: (before.endsWith('}/') && named ? [named] : [kind, named]).filter(Boolean) };
    });
  const words = snakeCase(path.replace(/\{[^{}]*\}/g, ''));
  const isItem = /\}\/?$/.test(path);
  const deletes = method === 'DELETE' || /(^|_)(delete|remove|destroy|purge|clear)(_|$)/.test(words);
  const hasMembers = (): boolean => api.operations.some((other) => other.path.startsWith(`${path}/{`));
  const adds =
    method === 'POST' || (method === 'PUT' && /create|add/i.test(operation.summary + operation.id) && hasMembers());
  const creates = adds && !isItem && !deletes && !/_(get|list|find|search|query|update|edit)$/.test(words);
  const own = (isOwnAccount(path) && !/account\/?$/.test(path)) || operation.auth;
  const isNamed = isItem && /name$|key$|slug$/i.test(slots.at(-1)?.field.name ?? '') && !deletes;
  const parent = `POST ${path.replace(/\/[^/]*\/?$/, '')}`;
  const names =
    isNamed && /POST|PUT/.test(method) && !api.operations.some(({ route }) => route.replace(/\/$/, '') === parent);
  const needs = operation.fields
    .filter((field) => field.required && field.in !== 'path')
    .flatMap((field) => [field, ...propertiesOf(flatten(field.schema.items ?? field.schema))])
    .flatMap((field) => (field.required && referredKind(field.name)) || []);
  return {
    operation,
    slots,
    needs,
    names,
    ...collectionOf(path),
    ...(own && { kind: 'user' }),
    isItem,
    creates,
    deletes,
  };
}

/** Recognises a collection that precedes its parent, as in `/comments/post/{id}` and `/comments/{postId}`. */
function withTrailingParent(route: Route, all: readonly Route[]): Route {
  const { method } = route.operation;
  const [slot] = route.slots;
  if (slot === undefined || route.slots.length > 1 || route.deletes || !/GET|POST/.test(method)) return route;
  const segments = slot.collection.split('/');
  const parent = referredKind(slot.field.name) || segments.at(-1)!;
  if (segments.at(-1) === parent) segments.pop();
  const collection = segments.join('/');
  const home = [...segments.slice(0, -1), parent].join('/');
  const hasItems = (path: string): boolean => all.some((one) => one.isItem && one.collection === path);
  if (collection === '' || !hasItems(home) || !hasItems(collection)) return route;
  const slots = [{ ...slot, kinds: [parent], collection: home }];
  return {
    ...route,
    slots,
    collection,
    kind: segments.at(-1)!,
    isItem: false,
    names: false,
    creates: method === 'POST',
  };
}

const ROUTES = new WeakMap<object, readonly Route[]>();

/** Returns one route for each operation. The result depends only on the document, so runs can share it. */
export function routesOf(api: Api): readonly Route[] {
  if (!ROUTES.has(api.operations))
    ROUTES.set(
      api.operations,
      api.operations.map((one) => routeOf(one, api)).map((route, _, all) => withTrailingParent(route, all)),
    );
  return ROUTES.get(api.operations)!;
}

/** Returns the route of a request, and the values of its path parameters. A literal segment wins over a parameter. */
export function matchRoute(
  routes: readonly Route[],
  basePath: string,
  method: string,
  url: string,
): readonly [Route, string[]] | undefined {
  const path = url.replace(/\?.*/s, '');
  for (const route of routes.toSorted((a, b) => a.slots.length - b.slots.length)) {
    if (route.operation.method !== method) continue;
    const literals = ((route.operation.basePath ?? basePath) + route.operation.path).split(/\{[^{}]*\}/);
    const pattern = literals.map(RegExp.escape).join('([^/]+)');
    const values = new RegExp(`^${pattern}$`).exec(path)?.slice(1);
    if (values !== undefined) return [route, values.map(percentDecoded)];
  }
  return undefined;
}

const percentDecoded = (text: string): string =>
  new URLSearchParams(`v=${text.replaceAll('+', '%2B')}`).get('v') ?? text;
