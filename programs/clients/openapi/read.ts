/** Reads the operations of a Swagger 2, OpenAPI 3.0 or OpenAPI 3.1 document, which need not be valid. */
import { isRecord } from '../../../sim/base/objects.ts';
import { ConfigError } from '../../../sim/index.ts';
import type { Api, ApiField, ApiLink, ApiOperation, ApiSecurity, Fields } from './api.ts';
import { atPointer, readDocument, type DocumentOptions } from './document.ts';
import { isAuth } from './exclude.ts';
import { normalise } from './names.ts';
import { styleOf, stylesOfForm } from './styles.ts';
import { asFields, asList, asText, flatten, isEnvelope, propertiesOf, typeOf } from './schema.ts';

interface Entry {
  readonly method: string;
  readonly path: string;
  /** The patterns that the path gives to its parameters. */
  readonly patterns: ReadonlyMap<string, string>;
  /** The keys of a query that the path includes, as in `/items?page={number}`, by the name of their parameter. */
  readonly queryKeys: ReadonlyMap<string, string>;
  readonly item: Fields;
  readonly node: Fields;
}

const STREAM = /\/(sse|ws|websocket)$/;

/** @throws ConfigError if the text is not an OpenAPI document with at least one operation. */
export function readApi(text: string, options: DocumentOptions): Api {
  const { root, unresolved } = readDocument(text, options);
  const entries = Object.entries(asFields(root.paths)).flatMap(([path, item]) =>
    Object.entries(asFields(item))
      .filter(([method]) => /^(get|post|put|patch|delete)$/i.test(method) && !path.startsWith('x-'))
      .map(([method, node]): Entry => ({
        method: method.toUpperCase(),
        ...readPath(path),
        item: asFields(item),
        node: asFields(node),
      })),
  );
  if (entries.length === 0) {
    const cause = unresolved.length > 0 ? `; the reference ${JSON.stringify(unresolved[0])} could not be read` : '';
    throw new ConfigError(
      options.source,
      text.slice(0, 60),
      `an OpenAPI document with operations under "paths"${cause}`,
    );
  }
  const schemes = new Map(
    Object.entries(asFields(asFields(root.components).securitySchemes ?? root.securityDefinitions)).map(
      ([name, scheme]) => [name, readScheme(name, asFields(scheme))],
    ),
  );
  const basePaths = entries.map(({ item, node }) => {
    const servers = [node, item, root].map((one) => asList(one.servers)).find((list) => list.length > 0);
    return readBasePath(servers ?? [], root);
  });
  const basePath = new Set(basePaths).size === 1 ? basePaths[0]! : readBasePath(asList(root.servers), root);
  // Some generators put the prefix in both places.
  const isRepeated = entries.filter(({ path }) => path.startsWith(`${basePath}/`)).length > entries.length / 2;
  const operations = entries.map((entry, at): ApiOperation => {
    const { method, path, node } = entry;
    const responses = asFields(node.responses);
    const produces = [...asList(node.produces), ...Object.keys(asFields(asFields(responses[200]).content))];
    return {
      route: `${method} ${path}`,
      method,
      path,
      ...(basePaths[at] !== basePath && { basePath: path.startsWith(`${basePaths[at]}/`) ? '' : basePaths[at]! }),
      id: asText(node.operationId),
      summary: asText(node.summary),
      security: asList(node.security ?? root.security)
        .flatMap((requirement) => Object.keys(asFields(requirement)))
        .map((name) => schemes.get(name) ?? readScheme(name, {})),
      ...readInputs(entry, root),
      links: Object.values(responses).flatMap((response) => readLinks(asFields(response), entries, root)),
      auth: isAuth(method, path),
      streams: '101' in responses || produces[0] === 'text/event-stream' || STREAM.test(path),
    };
  });
  return { basePath: isRepeated ? '' : basePath, operations, security: [...schemes.values()], unresolved };
}

/** Returns an operation of which only the route is known. The path may have a router's syntax. */
export function bareOperation(method: string, written: string): ApiOperation {
  const entry = { method, ...readPath(written), item: {}, node: {} };
  const { path } = entry;
  return {
    route: `${method} ${path}`,
    method,
    path,
    id: '',
    summary: '',
    security: [],
    ...readInputs(entry, {}),
    links: [],
    auth: isAuth(method, path),
    streams: STREAM.test(path),
  };
}

/** A parameter in a router's syntax: `:id` or `{id}`, with a pattern as in `:id{\d+}`, `:id(\d+)` or `{id:\d+}`. */
const PATTERN = String.raw`(?:[^{}]|\{[\d,]+\})+`;
const PARAMETERS = [
  new RegExp(String.raw`(?<=/):(\w+)(?:\{(${PATTERN})\}|\(([^()]+)\))?\??`, 'g'),
  new RegExp(String.raw`\{(\w+)(?::(?=[[\\.(^])(${PATTERN})\}|\}\{(?=[[\\.(^])(${PATTERN})\})`, 'g'),
];

function readPath(written: string): Pick<Entry, 'path' | 'patterns' | 'queryKeys'> {
  const patterns = new Map<string, string>();
  let path = written.replace(/^\/?/, '/');
  for (const syntax of PARAMETERS)
    path = path.replace(syntax, (_, name: string, first?: string, second?: string) => {
      if (first ?? second) patterns.set(name, `^(?:${first ?? second})$`);
      return `{${name}}`;
    });
  const queryKeys = new Map([...path.matchAll(/[?&]([\w.-]+)=\{([^{}]*)\}/g)].map(([, key, name]) => [name!, key!]));
  return { path: path.replace(/[?#].*/s, ''), patterns, queryKeys };
}

function readBasePath(list: readonly unknown[], root: Fields): string {
  const servers = list.map(asFields);
  const server = servers.find(({ url }) => /^\/|localhost|127\.0\.0\.1/.test(asText(url))) ?? servers[0] ?? {};
  return asText(server.url ?? root.basePath)
    .replace(/\{(\w+)\}/g, (_, name: string) => asText(asFields(asFields(server.variables)[name]).default))
    .replace(/^(\w*:)?\/\/[^/]*|^[^/]*[.:][^/]*/, '')
    .replace(/^\/*/, '/')
    .replace(/\/$/, '');
}

function readScheme(title: string, scheme: Fields): ApiSecurity {
  const name = asText(scheme.name);
  if (scheme.type === 'apiKey' && !/^(authorization)?$/i.test(name))
    return { in: scheme.in === 'query' || scheme.in === 'cookie' ? scheme.in : 'header', name, prefix: '' };
  const prose = `${title} ${asText(scheme.description)}`;
  const isToken = scheme.type === 'apiKey' && !/bearer/i.test(prose) && /(: |["'`])Token\b/.test(prose);
  const isBasic = /^basic$/i.test(asText(scheme.scheme ?? scheme.type));
  return { in: 'header', name: 'Authorization', prefix: isBasic ? 'Basic ' : isToken ? 'Token ' : 'Bearer ' };
}

/** Returns the schema of a parameter or a media type, with the example that is written beside it. */
function schemaOf(holder: Fields): Fields {
  const example = holder.example ?? asFields(Object.values(asFields(holder.examples))[0]).value;
  return { ...asFields(holder.schema ?? holder), ...(example !== undefined && { example }) };
}

function readParameter(parameter: Fields, place: ApiField['in'], defaults: Fields = {}): ApiField {
  const [media] = Object.values(asFields(parameter.content));
  const holder =
    parameter.schema === undefined && isRecord(media) ? { example: parameter.example, ...media } : parameter;
  return {
    name: asText(parameter.name),
    in: place,
    required: parameter.required === true,
    schema: { ...defaults, ...flatten(schemaOf(holder)) },
    style: styleOf(parameter, place),
  };
}

function readInputs(entry: Entry, root: Fields): Pick<ApiOperation, 'fields' | 'cookies' | 'body'> {
  const { method, path, patterns, queryKeys, item, node } = entry;
  const all = [...asList(item.parameters), ...asList(node.parameters)]
    .filter(isRecord)
    .map((one): Fields => ({ ...one, in: normalise(asText(one.in).normalize('NFKC')) }))
    .map((one) => {
      const key = one.in === 'path' ? queryKeys.get(asText(one.name)) : undefined;
      return key === undefined ? one : { ...one, in: 'query', name: key };
    });
  const parameters = [...new Map(all.map((one) => [`${asText(one.in)} ${asText(one.name)}`, one])).values()];
  const fields = [...path.matchAll(/\{([^{}]*)\}/g)].map(([, name = '']): ApiField => {
    const declared = parameters.find((one) => one.in === 'path' && one.name === name);
    const defaults = patterns.has(name) ? { pattern: patterns.get(name) } : {};
    return { ...readParameter(declared ?? {}, 'path', defaults), name, required: true };
  });
  for (const one of parameters) {
    const name = asText(one.name);
    const isHeader =
      one.in === 'header' && /^(?!(authorization|cookie|host|accept|content-(?!language).*)$)[\w.-]+$/i.test(name);
    if (!isHeader && (one.in !== 'query' || name === '')) continue;
    const isOrigin = isHeader && /^origin$/i.test(name);
    fields.push(readParameter(one, isHeader ? 'header' : 'query', isOrigin ? { default: 'https://example.com' } : {}));
  }
  const cookies = parameters
    .filter((one) => one.in === 'cookie' && asText(one.name))
    .map((one) => readParameter(one, 'cookie'));
  const body = method === 'GET' ? undefined : readBody(node, parameters, asList(node.consumes ?? root.consumes));
  return { ...(body && { body }), cookies, fields: [...fields, ...fieldsOfBody(body)] };
}

export function fieldsOfBody(body: ApiOperation['body']): ApiField[] {
  const outer = propertiesOf(flatten(body?.schema));
  const inner = isEnvelope(outer) ? propertiesOf(outer[0]!.schema) : [];
  return [...outer, ...inner].map((one) => ({ ...one, in: 'body' }));
}

function readBody(node: Fields, parameters: readonly Fields[], consumes: readonly unknown[]): ApiOperation['body'] {
  const content = asFields(asFields(node.requestBody).content);
  const types = Object.keys(content);
  const [type] = [/^application\/json/, /json/, /urlencoded/, /multipart/, /./].flatMap((wanted) =>
    types.filter((name) => wanted.test(name) && /^[ -~]+$/.test(name)),
  );
  if (type !== undefined) {
    const media = asFields(content[type]);
    const isFile = /^(image\/|text\/csv|application\/(pdf|octet-stream))/.test(type) && !schemaOf(media).example;
    const schema = isFile ? { type: 'file' } : schemaOf(media);
    const isJson = type.includes('*') && typeOf(schema) !== 'file';
    return {
      type: isJson ? 'application/json' : type,
      schema,
      styles: stylesOfForm(type, schema, asFields(media.encoding)),
      ...(isRecord(media.encoding) && { encoding: media.encoding }),
    };
  }
  return readSwaggerBody(parameters, consumes);
}

function readSwaggerBody(parameters: readonly Fields[], consumes: readonly unknown[]): ApiOperation['body'] {
  const parts = parameters.filter((one) => one.in === 'body' || one.in === 'formdata');
  const [first] = parts;
  if (first === undefined) return undefined;
  // Annotations in Go often list each property as a body parameter of its own.
  const properties = Object.fromEntries(parts.map((one) => [asText(one.name), schemaOf(one)]));
  const schema = { properties, required: parts.filter((one) => one.required === true).map((one) => one.name) };
  if (first.in === 'body') {
    const whole = parts.map(schemaOf).find((one) => /object|array/.test(typeOf(flatten(one))));
    const isScalar = parts.length === 1 && flatten(first.schema).type !== undefined;
    const types = consumes.map(asText).filter((one) => /^[\w.+/-]+$/.test(one));
    const own =
      types.find((one) => one.includes('json')) ??
      (isScalar && !whole ? types.find((one) => one === 'text/plain') : undefined);
    const type = types.includes('application/json') ? 'application/json' : (own ?? 'application/json');
    // A single scalar is the whole body. If the server rejects that, it is tried as a property.
    return { type, schema: whole ?? (isScalar ? { anyOf: [schemaOf(first), schema] } : schema) };
  }
  const isMultipart = consumes.includes('multipart/form-data') || parts.some((one) => typeOf(one) === 'file');
  const styles = new Map(
    parts.filter((one) => one.type === 'array').map((one) => [asText(one.name), styleOf(one, 'query')]),
  );
  return { type: isMultipart ? 'multipart/form-data' : 'application/x-www-form-urlencoded', schema, styles };
}

function readLinks(response: Fields, entries: readonly Entry[], root: Fields): ApiLink[] {
  return Object.values(asFields(response.links ?? response['x-links']))
    .map(asFields)
    .flatMap(({ operationId, operationRef, parameters }) => {
      const referred = atPointer(
        root,
        asText(operationRef)
          .slice(1)
          .replace(/%7[bd]/gi, decodeURIComponent),
      );
      const target = entries.find(({ node }) => (operationId ? node.operationId === operationId : node === referred));
      if (target === undefined) return [];
      return Object.entries(asFields(parameters)).map(([name, expression]) => ({
        to: `${target.method} ${target.path}`,
        parameter: name.replace(/^(path|query|header|cookie)\./, ''),
        expression: typeof expression === 'number' ? String(expression) : asText(expression),
      }));
    });
}
