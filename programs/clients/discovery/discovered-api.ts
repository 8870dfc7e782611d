/**
 * What an exploration has added to a service's document, as JSON data. Schedules and experiments get it with their
 * requests, and repros store it, so that they need not observe the program.
 */
import { isRecord } from '../../../sim/base/objects.ts';
import type { Place } from '../observation/base/observation.ts';
import type { Api, ApiField, ApiOperation, Fields } from '../openapi/api.ts';
import { isAuth } from '../openapi/exclude.ts';
import { bareOperation, fieldsOfBody } from '../openapi/read.ts';
import { asFields, asText, flatten, propertiesOf, typeOf } from '../openapi/schema.ts';

/** The JSON Schema of each part of a request. */
export type Inputs = { [P in Place]?: Fields };

export interface DiscoveredRoute extends Inputs {
  /** Set if the route is outside the document's base path. */
  isAbsolute?: true;
  /** Set if its path is a regular expression, for which no request is generated. */
  isPattern?: true;
}

export interface DiscoveredApi {
  /** Set if the routes contradict the document's base path. */
  basePath?: string;
  /** The routes that the document lacks, and those whose fields it lacks, by names such as `POST /items/{id}`. */
  routes?: Record<string, DiscoveredRoute>;
  /** The header in which the service expects its token, if that is not `Authorization`. */
  tokenHeader?: string;
  /** The route that creates an account and starts its session, if neither its path nor its fields show that. */
  signUp?: string;
  /** The routes that are named like a sign-up, but register an OAuth client. */
  clientRegistrations?: readonly string[];
  /** The domain that the address of a new account must have. */
  mailDomain?: string;
  /** The paths of the mounted handlers whose routes are unknown. */
  mounts?: readonly string[];
  /** Set if a service without a document may have writes that are not among the routes. */
  hasUnknownWrites?: true;
}

export const EMPTY_API: Api = { basePath: '', operations: [], security: [], unresolved: [] };

export function withInputs(operation: ApiOperation, inputs: Inputs): ApiOperation {
  let fields = operation.fields.filter((one) => one.in !== 'body');
  for (const place of ['query', 'header'] as const)
    for (const property of propertiesOf(flatten(inputs[place]))) {
      const known = fields.find((one) => one.in === place && one.name.toLowerCase() === property.name.toLowerCase());
      const field: ApiField = { ...property, in: place, ...known, schema: { ...known?.schema, ...property.schema } };
      fields = [...fields.filter((one) => one !== known), field];
    }
  let { body } = operation;
  if (isRecord(inputs.body) && operation.method !== 'GET') {
    const hasFile = propertiesOf(inputs.body).some(({ schema }) => typeOf(schema) === 'file');
    const type = hasFile ? 'multipart/form-data' : (body?.type ?? 'application/json');
    body = { ...body, type, schema: body === undefined ? inputs.body : { allOf: [body.schema, inputs.body] } };
  }
  return { ...operation, fields: [...fields, ...fieldsOfBody(body)], ...(body && { body }) };
}

function operationOf(name: string, { isAbsolute }: DiscoveredRoute): ApiOperation {
  const operation = bareOperation(name.replace(/ .*/s, ''), name.replace(/^\S* /, ''));
  const { method, path } = operation;
  return {
    ...operation,
    ...(isAbsolute && { basePath: '' }),
    // Without any body, a handler would fail before it reads a field.
    ...(method !== 'GET' && { body: { type: 'application/json', schema: {} } }),
    // `POST /events/{id}/register` creates no account.
    auth: isAuth(method, path.replace(/\}\/(?:register|sign-?up)$/i, '}')),
  };
}

/** Returns the document with the additions. Its operations are copies, which the run may change. */
export function withDiscovered(document: Api | undefined, discovered: DiscoveredApi): Api | undefined {
  const routes = new Map(Object.entries(asFields(discovered.routes)).map(([name, one]) => [name, asFields(one)]));
  if (document === undefined && routes.size === 0) return undefined;
  const api = document ?? EMPTY_API;
  const added = [...routes].filter(([name]) => !api.operations.some(({ route }) => route === name));
  const operations = [...api.operations, ...added.map(([name, route]) => operationOf(name, route))];
  const { basePath = api.basePath, tokenHeader, signUp } = discovered;
  return {
    ...api,
    basePath: asText(basePath),
    operations: operations.map((one) =>
      withInputs(one.route === signUp ? { ...one, auth: true } : one, routes.get(one.route) ?? {}),
    ),
    ...(tokenHeader !== undefined && { security: [{ in: 'header', name: asText(tokenHeader), prefix: '' }] }),
  };
}
