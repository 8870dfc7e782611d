/** Recognises a resource in steps: `POST /notes` captures `id`, and a later step is `GET /notes/{{id}}`. */
import type { Api, ApiResource } from '../openapi/api.ts';
import { matchRoute, routesOf } from '../openapi/routes.ts';
import { isWrite } from './exchange.ts';
import { graphqlOperationIn, type GraphqlOperation } from './graphql.ts';
import type { HttpRequestStep, HttpStep } from './options.ts';

const operations = new WeakMap<HttpRequestStep, GraphqlOperation | undefined>();

export function graphqlOf(step: HttpRequestStep): GraphqlOperation | undefined {
  if (!operations.has(step)) operations.set(step, graphqlOperationIn(step.request, step.body ?? step.form));
  return operations.get(step);
}

export const isWriteStep = (step: HttpStep): step is HttpRequestStep =>
  'request' in step && isWrite({ method: methodOf(step), graphql: graphqlOf(step)?.kind });

/** Returns a route such as `GET /items/{id}` or `POST /graphql (createOrder)`. `{{id}}` and `{{id.2}}` share a route. */
export function routeOf(step: HttpRequestStep): string {
  const route = templateOf(step).replace(/\.\d+\}/g, '}');
  const operation = graphqlOf(step);
  return operation === undefined ? route : `${route} (${operation.name})`;
}

/** Maps the routes of steps to the API's names for them, such as `PUT /v1/notes/{note}` to `PUT /notes/{id}`. */
export function apiRoutesOf(steps: readonly HttpStep[], api: Api | undefined): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const step of steps) {
    if (api === undefined || 'mail' in step || step.service !== undefined || graphqlOf(step) !== undefined) continue;
    const [route] = matchRoute(routesOf(api), api.basePath, methodOf(step), pathOf(step)) ?? [];
    if (route !== undefined) names.set(routeOf(step), route.operation.route);
  }
  return names;
}

const templateOf = ({ request }: HttpRequestStep): string =>
  request
    .replace(/^(\w+) +/, (_all, method: string) => `${method.toUpperCase()} `)
    .replace(/\?.*/, '')
    .replace(/\{\{\s*(.*?)\s*\}\}/g, '{$1}');

const methodOf = (step: HttpRequestStep): string => templateOf(step).replace(/ .*/, '');
const pathOf = (step: HttpRequestStep): string => templateOf(step).replace(/^\w+ |\/$/g, '');

/** Returns what a step does to a resource, and the step that reads it. One that another write may remove is left out. */
export function effectOf(
  step: HttpRequestStep,
  steps: readonly HttpStep[],
): { readonly action: ApiResource['action']; readonly read: HttpRequestStep } | undefined {
  const requests = steps.filter((one) => 'request' in one);
  for (const [i, create] of requests.entries()) {
    if (create.capture === undefined || methodOf(create) !== 'POST') continue;
    // The resource may be hidden from other users.
    const later = requests.slice(i + 1).filter(({ user }) => user === create.user);
    const routes = Object.keys(create.capture).map((name) => `GET ${pathOf(create)}/{${name}}`);
    const read = later.find((one) => routes.includes(templateOf(one)));
    if (read === undefined) continue;
    const isInside = (one: HttpRequestStep): boolean => pathOf(one).startsWith(pathOf(read));
    const writes = requests.filter((one, at) => (at > i ? methodOf(one) !== 'GET' : methodOf(one) === 'DELETE'));
    if (!writes.every(isInside)) continue;
    if (step === create) return { action: 'create', read };
    if (later.includes(step) && templateOf(step) === templateOf(read)) return { action: 'read', read };
    if (writes.includes(step))
      return { action: templateOf(step) === `DELETE ${pathOf(read)}` ? 'delete' : 'update', read };
  }
  return undefined;
}
