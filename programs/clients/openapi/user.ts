/** One user of an API, which builds requests and learns from their responses. It does no I/O. */
import { isRecord } from '../../../sim/base/objects.ts';
import type { RandomSource } from '../../../sim/index.ts';
import type {
  Api,
  ApiCreation,
  ApiOperation,
  ApiRequest,
  ApiResource,
  ApiResponse,
  Fields,
  RequestData,
} from './api.ts';
import { DataGenerator, type Identity } from './data.ts';
import { encodeRequest, fillPath } from './encode.ts';
import { isExcluded, isOwnAccount } from './exclude.ts';
import { ApiKnowledge, type Progress } from './knowledge.ts';
import { addressesOf, bind, candidates, evaluate, type Address } from './links.ts';
import { normalise, referredKind, stem } from './names.ts';
import { chooseRoute, type Lack } from './order.ts';
import { idOf, isId, newEntity, Pool, unwrap, type Entity } from './pool.ts';
import type { Binding } from './references.ts';
import { learnRepairs, rejectedFields } from './repair.ts';
import { parseResponse } from './responses.ts';
import { matchRoute, routesOf, type Route, type Slot } from './routes.ts';
import { asFields, asList, asText } from './schema.ts';
import { pick } from './values.ts';

interface UserOptions {
  readonly identity: Identity;
  /** Fixed values by field name. */
  readonly values?: Fields | undefined;
  readonly exclude?: readonly string[] | undefined;
  /** Returns the simulated time, in milliseconds since 1970. */
  readonly now?: () => number;
  readonly shared?: ApiKnowledge;
  /** The resources that the same user has seen on other services. */
  readonly pool?: Pool | undefined;
}

interface Draft extends Address {
  readonly generator: DataGenerator;
  readonly random: RandomSource;
  readonly sent: RequestData;
  readonly isLogin: boolean;
  /** The path parameters whose values are made up. */
  readonly unknown: readonly Slot[];
}

/** How a request was built. */
interface Origin extends Draft {
  readonly scope: readonly Entity[];
  readonly target: Entity | undefined;
  readonly bindings: readonly Binding[];
  /** The kinds of resource that it had to do without. */
  readonly missing: readonly string[];
  succeeded?: boolean;
}

export class ApiUser {
  /** The role that the user chose at sign-up instead of the default. */
  role: string | undefined;
  readonly pool: Pool;
  private readonly api: Api;
  private readonly options: UserOptions;
  private readonly shared: ApiKnowledge;
  private readonly routes: readonly Route[];
  private readonly allowed: readonly Route[];
  private readonly origins = new WeakMap<ApiRequest, Origin>();
  /** The latest parameters that explicit links gave for each route, and the resource that they came from. */
  private readonly linked = new Map<string, { values: Fields; entity: Entity | undefined }>();
  private readBack: ApiRequest | undefined;

  constructor(api: Api, options: UserOptions) {
    this.api = api;
    this.options = options;
    this.shared = options.shared ?? new ApiKnowledge();
    this.routes = routesOf(api);
    this.allowed = this.routes.filter(
      ({ operation }) =>
        !operation.auth && !operation.streams && !isExcluded(operation, options.exclude ?? [], api.basePath),
    );
    this.pool = options.pool ?? new Pool();
    this.pool.names.push(options.identity.email, options.identity.username);
  }

  /** Builds a request with the user's credentials, such as a login. `overrides` has values by field name. */
  request(operation: ApiOperation, random: RandomSource, overrides: Fields = {}): ApiRequest {
    const route = this.routes.find((one) => one.operation.route === operation.route)!;
    return this.build({ route, bound: bind(route, this.pool, this.routes, random) }, random, overrides);
  }

  /** Builds a request of the load for a given route, such as `GET /items/{id}`. Unless it `isGuarded`, that must not end the session. */
  requestTo(name: string, random: RandomSource, isGuarded = false): ApiRequest | undefined {
    const route = (isGuarded ? this.routes : this.allowed).find((one) => one.operation.route === name);
    return (
      route && this.build({ route, bound: bind(route, this.pool, this.routes, random, this.shared.preference) }, random)
    );
  }

  /** Treats a finished request like one that it has built, if the document has its operation. `body` is not encoded. */
  adopt(
    given: Pick<ApiRequest, 'method' | 'path' | 'headers'>,
    body: unknown,
    random: RandomSource,
  ): ApiRequest | undefined {
    const [route, values] = matchRoute(this.routes, this.api.basePath, given.method, given.path) ?? [];
    if (route === undefined || values === undefined) return undefined;
    const bound = route.slots.map(({ kinds }, at) => this.pool.withKey(kinds, values[at]));
    const path = Object.fromEntries(route.slots.map(({ field }, at) => [field.name, values[at]]));
    const generator = this.generatorFor({ route, bound }, new Map(), false, random);
    generator.references.recognise(body);
    const sent = { path, query: {}, header: {}, body };
    const own = encodeRequest(route.operation, this.api.basePath, sent);
    const encoded = { ...own, path: given.path, headers: { ...given.headers, ...own.headers } };
    return this.register({ route, bound, generator, random, sent, isLogin: false, unknown: [] }, encoded);
  }

  originOf(request: ApiRequest): Origin {
    return this.origins.get(request) as Origin;
  }

  /** Generates the data of a request again. The values that differ are those that were made unique. */
  twinOf(request: ApiRequest): RequestData {
    const { route, bound, random } = this.originOf(request);
    return this.originOf(this.build({ route, bound }, random)).sent;
  }

  /** Returns the names of the fields that the response to a request complains about. */
  rejectedFields(request: ApiRequest, response: string): string[] {
    return rejectedFields(parseResponse(response), this.originOf(request).generator.fields);
  }

  /** Returns the request that reads what the latest write has created or changed, once. */
  takeReadBack(): ApiRequest | undefined {
    const request = this.readBack;
    this.readBack = undefined;
    return request;
  }

  /** Builds the next request of the load, unless every operation is left out. */
  next(random: RandomSource): ApiRequest | undefined {
    const request = this.takeReadBack() ?? this.choose(random);
    if (request) this.progressOf(request).attempts++;
    return request;
  }

  /** Whether `request` is a POST about resources that `other` has seen too, and not about the account of either. */
  sharesWith(other: ApiUser, request: ApiRequest): boolean {
    const origin = this.origins.get(request);
    if (origin === undefined || request.method !== 'POST' || origin.route.deletes || request.guessed) return false;
    if (Object.keys(request.headers).some((name) => name.includes('idempotency'))) return false;
    const used = [...origin.scope, ...origin.generator.references.used];
    const isShared = (entity: Entity): boolean =>
      entity.origin !== 'self' &&
      other.pool.all(entity.kind).some((one) => one.origin !== 'self' && idOf(one) === idOf(entity));
    return used.length > 0 && used.every(isShared);
  }

  /** Learns from a response, or from its absence. Returns the resource that it created, if that can be read back. */
  observe(request: ApiRequest, response: ApiResponse | undefined): ApiCreation | undefined {
    const origin = this.origins.get(request);
    if (origin === undefined || response === undefined) return undefined;
    const { route, target } = origin;
    const body = parseResponse(response.body);
    if (response.status >= 300 || asFields(body).success === false || asFields(body).ok === false) {
      // The rejection of a duplicate says nothing about its data.
      if (!origin.succeeded) this.learnFailure(request, origin, response.status, body);
      return undefined;
    }
    origin.succeeded = true;
    const progress = this.progressOf(route);
    progress.successes++;
    progress.failures = 0;
    progress.variant = origin.generator.variant;
    const changes = [target, ...(this.shared.keys ? origin.generator.references.used : [])];
    if (request.method !== 'GET') for (const entity of changes) entity?.writes.add(route.operation.route);
    if (route.deletes) {
      if (target && request.resource?.action === 'delete') target.gone = true;
      return undefined;
    }
    this.pool.source = request;
    const created = this.learnResources(origin, response, body);
    this.pool.source = undefined;
    for (const { to, parameter, expression } of route.operation.links) {
      const value = evaluate(expression, { ...origin.sent }, response, body);
      if (isId(value))
        this.linked.set(to, {
          values: { ...this.linked.get(to)?.values, [parameter]: value },
          entity: created ?? target,
        });
    }
    const changed = created ?? (request.resource?.action === 'update' ? target : undefined);
    const read = changed && this.readOf(changed, origin);
    if (read === undefined) return undefined;
    this.readBack = read;
    // 202 only promises that the resource will be created.
    if (!created || !read.resource || response.status === 202) return undefined;
    return { resource: { ...read.resource, action: 'create' }, read };
  }

  progressOf({ operation }: Pick<Route, 'operation'>): Progress {
    return this.shared.of(operation, operation.auth ? undefined : this.role);
  }

  private choose(random: RandomSource): ApiRequest | undefined {
    const route = chooseRoute(
      this.allowed,
      (one) => this.progressOf(one),
      (one) => this.lackOf(one),
      random,
    );
    return route && this.build({ route, bound: bind(route, this.pool, this.routes, random) }, random);
  }

  private linkTo({ operation }: Route): { values: Fields; entity: Entity | undefined } | undefined {
    const link = this.linked.get(operation.route);
    return link?.entity?.gone || (operation.method !== 'GET' && link?.entity?.origin !== 'created') ? undefined : link;
  }

  private lackOf(route: Route): Lack {
    const given = Object.keys({ ...this.options.values, ...this.linkTo(route)?.values }).map(normalise);
    const open = route.slots
      .slice(0, route.names ? -1 : undefined)
      .filter(({ field }) => !given.includes(normalise(field.name)) && !field.schema.enum);
    if (open.some((slot) => candidates(route, slot, this.pool, this.routes).length === 0)) return 'path';
    const isMissing = (kind: string): boolean =>
      this.allowed.some((one) => one !== route && one.kind === kind) && this.pool.similar(kind).length === 0;
    return route.needs.some(isMissing) ? 'body' : undefined;
  }

  private build(address: Address, random: RandomSource, overrides?: Fields): ApiRequest {
    const { route, bound } = address;
    const { slots, operation } = route;
    const link = this.linkTo(route);
    const given = Object.entries({ ...link?.values, ...this.options.values, ...overrides });
    const fixed = new Map(given.map(([name, value]) => [normalise(name), value]));
    const entities = slots.map(({ field }, at) => {
      if (link && at === slots.length - 1 && field.name in link.values) return link.entity;
      return fixed.has(normalise(field.name)) || field.schema.enum ? undefined : bound[at];
    });
    const isLogin = overrides !== undefined;
    const generator = this.generatorFor({ route, bound: entities }, fixed, isLogin, random);
    const { references } = generator;
    const unknown: Slot[] = [];
    const values = slots.map((slot, at) => {
      const { name, schema } = slot.field;
      const entity = entities[at];
      generator.fields.set(normalise(name), true);
      const value =
        fixed.get(normalise(name)) ??
        (entity ? idOf(entity, name, schema) : pick(asList(schema.enum).filter(isId), random));
      if (value === undefined && !(route.names && at === slots.length - 1)) unknown.push(slot);
      return [name, value ?? references.guess(name, schema, operation.method !== 'GET' || route.deletes)] as const;
    });
    const sent = { path: Object.fromEntries(values), ...generator.generate(Object.keys(overrides ?? {})) };
    const encoded = encodeRequest(generator.operation, this.api.basePath, sent);
    return this.register({ route, bound: entities, generator, random, sent, isLogin, unknown }, encoded);
  }

  private generatorFor(
    { route, bound }: Address,
    fixed: ReadonlyMap<string, unknown>,
    isLogin: boolean,
    random: RandomSource,
  ): DataGenerator {
    const { pool, shared, routes } = this;
    const progress = this.progressOf(route);
    const operation = (isLogin ? undefined : shared.keys?.described(route, progress.variant)) ?? route.operation;
    const scope = bound.filter((entity) => entity !== undefined);
    const isSelf =
      scope.at(-1)?.origin === 'self' ||
      (route.slots.length === 0 && (route.kind === 'user' || isOwnAccount(operation.path)));
    const protects = !isLogin && isSelf && !route.creates;
    const identity = isLogin || protects ? this.options.identity : undefined;
    const now = this.options.now?.() ?? 0;
    const context = { routes, random, pool, shared, progress, now, fixed, scope, identity, protects };
    return new DataGenerator({ ...context, route: { ...route, operation } });
  }

  /** Completes a request, and remembers how it was built for when its response arrives. */
  private register(draft: Draft, encoded: Pick<ApiRequest, 'path' | 'headers' | 'body'>): ApiRequest {
    const { route, bound, generator, sent, isLogin, unknown } = draft;
    const { references } = generator;
    const inPath = route.slots.flatMap(({ field: { name } }, at) =>
      bound[at] ? { name, value: sent.path[name], entity: bound[at] } : [],
    );
    const origin: Origin = {
      ...draft,
      scope: inPath.map(({ entity }) => entity),
      target: references.target ?? bound.at(-1),
      bindings: [...inPath, ...references.bindings],
      missing: [...unknown.flatMap(({ kinds }) => kinds), ...references.missing],
    };
    const resource = isLogin ? undefined : this.resourceOf(origin, encoded.path.replace(/\/?(\?.*)?$/, ''));
    const request: ApiRequest = {
      operation: route.operation,
      method: route.operation.method,
      ...encoded,
      ...(sent.body !== undefined && { data: sent.body }),
      ...(resource && { resource }),
      guessed: references.guessed,
    };
    this.origins.set(request, origin);
    return request;
  }

  private templateOf({ operation }: Route): string {
    return (operation.basePath ?? this.api.basePath) + operation.path;
  }

  /** Returns every path that may denote a resource. The first is its key, which survives a change of its slug. */
  private keysOf(entity: Entity): string[] {
    const paths = addressesOf(entity, this.routes).map(({ route, bound }) => {
      const values = route.slots.map(({ field }, at) => idOf(bound[at]!, field.name, field.schema));
      return fillPath(this.templateOf(route), values).replace(/\/$/, '');
    });
    if (paths[0] !== undefined) entity.key ??= paths[0];
    for (const alias of paths) if (alias !== entity.key) this.shared.link(alias, [entity.key!]);
    return entity.key === undefined ? [] : [...new Set([entity.key, ...paths])];
  }

  private resourceOf({ route, scope, target, generator }: Origin, path: string): ApiResource | undefined {
    const related = [...scope, ...generator.references.used].flatMap((entity) => this.keysOf(entity));
    const isWhole = route.isItem || target?.kind === route.kind;
    const hasMembers = this.routes.some((one) => one.isItem && one.kind === route.kind);
    const about = (action: ApiResource['action']): ApiResource => {
      const key = target?.key ?? path;
      if (target && isWhole) target.key = key;
      const prefixes = [...key.matchAll(/(?<=.)\//g)].map(({ index }) => key.slice(0, index));
      const outer = prefixes.filter((prefix) => prefix.length > (route.operation.basePath ?? this.api.basePath).length);
      return { action, key, parents: this.shared.link(key, [...outer, ...related]) };
    };
    if (route.deletes) {
      if (isWhole) return about('delete');
      if (target && !hasMembers) return about('update');
      // A bulk deletion may affect any member of the collection.
      const key = path.replace(/(\/(all|bulk|batch|many|delete|remove|destroy|purge|clear)[^/]*)+$/i, '');
      return { action: 'delete', key, parents: related };
    }
    if (route.operation.method === 'GET') return route.isItem && target ? about('read') : undefined;
    if (route.creates && (hasMembers || !target)) return { action: 'create', key: path, parents: related };
    return target || route.isItem ? about('update') : undefined;
  }

  private learnFailure(request: ApiRequest, { route, generator, target }: Origin, status: number, body: unknown): void {
    const progress = this.progressOf(route);
    if (status === 404 && route.isItem && target && progress.successes > 0) target.gone = true;
    if (status === 429 || status > 500 || (request.guessed && route.slots.length > 0 && !target)) return;
    const isDenied = status === 401 || status === 403;
    progress.failures += isDenied ? 2 : 1;
    // Data that has worked is kept, unless it keeps being rejected: the cause may be a fault or a conflict.
    if (isDenied || (progress.successes > 0 && (status === 500 || progress.failures < 3))) return;
    // Many services pass on the errors of their database, which name a column.
    const mayExplain = status === 400 || status === 422 || (this.shared.keys && (status === 409 || status === 500));
    if (mayExplain && learnRepairs(body, generator.fields, progress.repairs)) progress.failures = 0;
    else progress.variant = generator.variant + 1;
  }

  /** Adds the resources of a response to the pool, and returns the one that the request created. */
  private learnResources(origin: Origin, response: ApiResponse, body: unknown): Entity | undefined {
    const { route, scope, target, generator, isLogin } = origin;
    const kind = isLogin ? 'user' : route.kind;
    const hasKey = (data: Fields): boolean => this.shared.keys?.hasKey(data) === true;
    const content = unwrap(body, kind, hasKey);
    const outer = route.isItem ? scope.slice(0, -1) : scope;
    const withId = (data: Fields): Fields => this.shared.keys?.withId(kind, data, asFields(origin.sent.body)) ?? data;
    if (Array.isArray(content)) {
      for (const item of content.length > 6 ? [...content.slice(0, 3), ...content.slice(-3)] : content) {
        const data = isId(item) ? { id: item } : withId(asFields(unwrap(item, kind, hasKey)));
        this.pool.addRelated(data, this.pool.add(newEntity(kind, data, route.collection, outer)));
      }
      return undefined;
    }
    if (route.names && !target) {
      const [name, value] = Object.entries(asFields(origin.sent.path)).at(-1)!;
      this.pool.add({ ...newEntity(kind, { name: value, [name]: value }, route.collection, scope), origin: 'created' });
      return undefined;
    }
    const located = /([\w-]+)\/?$/.exec(asText(response.headers?.location))?.[1];
    const bare = isId(content) && /^(\d+|(?=.*\d)[\w-]{16,40})$/.test(String(content)) ? content : located;
    const data = withId({ ...(route.creates && { id: bare }), ...(isRecord(content) && content) });
    const fresh = newEntity(kind, data, route.collection, outer);
    if (target && (route.isItem ? target.kind === kind : isSameResource(fresh, target))) {
      for (const [name, value] of fresh.fields) if (name !== 'id') target.fields.set(name, value);
      this.pool.addRelated(data, target);
      return undefined;
    }
    // `code` and `name` also occur in replies such as `{ code: 0, message: 'ok' }`.
    const parameters = addressesOf(fresh, this.routes).map((one) => normalise(one.route.slots.at(-1)!.field.name));
    const hasId = ['id', 'uuid', 'uid', 'slug', ...parameters].some((name) => fresh.fields.has(name));
    if (isLogin || (kind === 'user' && !route.creates && isOwnAccount(route.operation.path))) fresh.origin = 'self';
    else if (route.creates && (hasId || route.operation.links.length > 0)) fresh.origin = 'created';
    const entity = hasId || fresh.fields.has('username') ? this.pool.add(fresh) : fresh;
    const related = [...scope, ...generator.references.used, ...this.pool.addRelated(data, entity)];
    if (!route.creates || entity.origin !== 'created') return undefined;
    // A request that adds an existing resource to a collection may return that resource.
    if (generator.references.used.some((one) => one.kind === kind && idOf(one) === idOf(entity))) return undefined;
    const [key] = this.keysOf(entity);
    const collection = fillPath(this.templateOf(route), Object.values(asFields(origin.sent.path)));
    if (key !== undefined) this.shared.link(key, [collection, ...related.flatMap((one) => this.keysOf(one))]);
    return entity;
  }

  /** Builds the request that reads a resource, if a link or the paths leave no doubt about it. */
  private readOf(entity: Entity, { random }: Origin): ApiRequest | undefined {
    const reads = this.allowed.filter((route) => route.operation.method === 'GET' && route.isItem && !route.deletes);
    const linked = reads.find((route) => this.linkTo(route)?.entity === entity && route.kind === entity.kind);
    const address = addressesOf(entity, reads).find(({ route }) => {
      const { name } = route.slots.at(-1)!.field;
      const isOther = this.routes.some((one) => one.creates && one.collection === route.collection);
      const isNamed =
        referredKind(name) !== undefined || entity.fields.has(normalise(name)) || stem(name) === entity.kind;
      return isNamed && (route.collection === entity.collection || !isOther);
    });
    const chosen = address ?? (linked && { route: linked, bound: entity.scope });
    const read = chosen && this.build(chosen, random);
    return read && !read.guessed && this.origins.get(read)!.target === entity ? read : undefined;
  }
}

/** Whether a response such as that of `POST /products/1/photos` describes the product instead of a photo. */
function isSameResource(returned: Entity, known: Entity): boolean {
  const shared = [...returned.fields].filter(([name, value]) => known.fields.get(name) === value);
  return idOf(returned) === idOf(known) && shared.length > returned.fields.size / 2;
}
