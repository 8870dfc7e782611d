/** Fills the fields of one request that refer to other resources. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { RandomSource } from '../../../sim/index.ts';
import type { Fields } from './api.ts';
import { conforms } from './conforms.ts';
import type { ApiKnowledge, Progress } from './knowledge.ts';
import { normalise, referredKind, stem } from './names.ts';
import { choose, idOf, newEntity, type Entity, type Pool } from './pool.ts';
import type { Route } from './routes.ts';
import { asText, exampleOf, typeOf } from './schema.ts';

export interface ReferenceContext {
  readonly route: Route;
  readonly random: RandomSource;
  readonly pool: Pool;
  readonly shared: ApiKnowledge;
  readonly progress: Progress;
  /** The resources in the path. */
  readonly scope: readonly Entity[];
}

/** A parameter or a field whose value is a key of a known resource. */
export interface Binding {
  readonly name: string;
  readonly value: unknown;
  readonly entity: Entity;
}

type Scalar = (name: string, schema: Fields, prefersExample?: boolean) => unknown;

/** These words name the part that a resource plays in a request, but not its kind. */
const PARTY =
  /^(from|to|source|destination|dest|target|debit|credit|sender|recipient|receiver|payer|payee|beneficiary)(_|$)/;
/** The receiving side, which must differ from the caller and from the resource in the path. */
const COUNTERPART = /^(to|dest(ination)?|recipient|receiver|payee|beneficiary|friend|followe[de]|invitee|member)(_|$)/;
/** The fields by which a string that is not named like an id may refer to a resource, the most likely first. */
const NATURAL_KEYS = ['code', 'sku', 'key', 'slug', 'number', 'username', 'name', 'id'];

export class References {
  /** The resources that the data refers to. */
  readonly used: Entity[] = [];
  readonly bindings: Binding[] = [];
  /** The kinds of which no resource was known. */
  readonly missing = new Set<string>();
  /** The resources that were used twice, because no other of their kind was known. */
  readonly repeated: Entity[] = [];
  /** The resource that a plain `id` in the query or the body selects. */
  target: Entity | undefined;
  guessed = false;
  private readonly context: ReferenceContext;
  private readonly scalar: Scalar;

  constructor(context: ReferenceContext, scalar: Scalar) {
    this.context = context;
    this.scalar = scalar;
  }

  /** The kind of resource that a plain `id` means. In `DELETE /posts/batch`, it is a post. */
  private get ownKind(): string {
    const { route, shared } = this.context;
    const isBulk = shared.keys !== undefined && /^(batch|bulk|mani|multipl)/.test(route.kind);
    return (isBulk ? route.collection.split('/').at(-2) : undefined) ?? route.kind;
  }

  /** Returns the kind of resource that a scalar field refers to, although its name does not end like an id. */
  kindOf(name: string, schema: Fields): string | undefined {
    const { shared, route, pool, progress } = this.context;
    const { keys } = shared;
    const words = snakeCase(name);
    if (keys === undefined || typeOf(schema) === 'boolean' || referredKind(name) !== undefined) return undefined;
    const linked = keys.linkOf(route.kind, name);
    if (linked !== undefined) return stem(linked.table.name);
    if (/date|time|email|uri/.test(String(schema.format)) || /amount|date|time|email|name|price/.test(words))
      return undefined;
    const parent = keys.parentOf(route.kind, name);
    if (parent !== undefined) return stem(parent.table.name);
    const subject = words.replace(PARTY, '');
    const kinds = [
      keys.kindWithKey(subject),
      stem(subject),
      stem(subject.replace(/^id_|_(code|sku|number|no|key)$/, '')),
    ];
    const kind = kinds.find((one) => one && pool.all(one).length > 0 && (one !== route.kind || subject !== words));
    if (kind !== undefined || subject !== '' || route.operation.method === 'GET') return kind;
    // A string such as `target` may be anything, so it is tried as an id only on every other attempt.
    const mayBeText = typeOf(schema) === 'string' && schema.format !== 'uuid';
    const isExplained = progress.repairs.get(normalise(name))?.guess !== undefined;
    return mayBeText && (isExplained || progress.variant % 2 === 0) ? undefined : stem(words);
  }

  /** Returns the id of a resource of the kind `named`. `enclosing` is the name of the object that has the field. */
  to(named: string, name: string, schema: Fields, required: boolean, enclosing = ''): unknown {
    const { route, scope, random, shared, progress } = this.context;
    const kind = named === '' || named === 'parent' ? this.ownKind : named;
    const isNew = named === '' && route.creates && route.slots.length === 0 && !name.endsWith('s');
    if (isNew && shared.keys?.linkOf(route.kind, name) === undefined)
      return this.scalar(name, { format: 'uuid', ...schema, example: 100_000 + shared.serial });
    const isParent = named.startsWith('parent');
    // Moving a resource below another one could create a cycle.
    if (isParent && !required && !route.creates) return undefined;
    const selects = kind === this.ownKind && !isParent && !route.creates && route.operation.method !== 'GET';
    const known = this.candidates(kind, name, enclosing).filter((one) => !selects || one.origin === 'created');
    const isCounterpart = shared.keys !== undefined && COUNTERPART.test(snakeCase(name));
    const unused = known.filter(
      (one) => !this.used.includes(one) && !scope.includes(one) && !(isCounterpart && one.origin === 'self'),
    );
    const own = unused.filter((one) => one.origin !== 'seen');
    const inPath = scope.findLast((one) => !isParent && !isCounterpart && (one.kind === kind || named === ''));
    const entity =
      inPath ??
      this.usedFor(name) ??
      choose([own, unused].find((list) => list.length > 0) ?? known, random, shared.preference);
    if (entity === undefined) this.missing.add(kind);
    else if (inPath === undefined && unused.length === 0 && !this.usedFor(name)) this.repeated.push(entity);
    if (entity === undefined && !required && progress.variant % 4 !== 2) return undefined;
    const key = (entity && this.keyOf(entity, name, schema)) ?? this.guess(name, schema, selects);
    this.used.push(entity ?? newEntity(kind, { id: key }));
    if (selects) this.target ??= entity;
    const isNumber = /integer|number/.test(typeOf(schema));
    const value = schema.type === 'string' ? String(key) : isNumber ? Number(key) || key : key;
    if (entity !== undefined) this.bindings.push({ name, value, entity });
    return value;
  }

  /** Notes the known resources that finished data refers to. */
  recognise(data: unknown, name = ''): void {
    const { pool, route } = this.context;
    if (typeof data === 'object' && data !== null) {
      if ('toJSON' in data) return;
      for (const [key, one] of Object.entries(data)) this.recognise(one, Array.isArray(data) ? name : key);
      return;
    }
    const kind = referredKind(name) === '' ? route.kind : (referredKind(name) ?? this.kindOf(name, {}));
    const entity = kind === undefined ? undefined : pool.withKey([kind], data);
    if (entity === undefined) return;
    this.used.push(entity);
    if (kind === route.kind && !route.creates && route.operation.method !== 'GET') this.target ??= entity;
  }

  /** Makes up an id. Seed data usually has the id 1, which a request that `changes` the resource must avoid. */
  guess(name: string, schema: Fields, changes: boolean): unknown {
    this.guessed = true;
    const isId = /id$|ids$/i.test(name) || /integer|number/.test(typeOf(schema));
    const { format, pattern, minLength, maxLength } = schema;
    if (/^(uuid|ulid|objectid|cuid|nanoid)$/i.test(asText(format)) || pattern !== undefined || !isId)
      return this.scalar(name, changes ? { format, pattern, minLength, maxLength } : schema, !changes);
    const id = changes
      ? 999_999
      : this.scalar('id', exampleOf(schema) === undefined ? { type: 'integer' } : schema, true);
    if (typeOf(schema) === 'array' || conforms(typeOf(schema) === 'string' ? String(id) : Number(id), schema))
      return id;
    return this.scalar(name, { ...schema, example: id }, true);
  }

  /** `author` and `authorId` in one request mean the same resource. */
  private usedFor(name: string): Entity | undefined {
    const { shared, route } = this.context;
    return this.bindings.find((one) => one.name !== name && shared.keys?.isSameColumn(route.kind, name, one.name))
      ?.entity;
  }

  private candidates(kind: string, name: string, enclosing: string): Entity[] {
    const { route, pool, shared, progress } = this.context;
    const { keys } = shared;
    // `payment.methodId` refers to a payment method.
    const qualified = pool.all(enclosing + kind);
    if (keys === undefined) return qualified.length > 0 ? qualified : pool.similar(kind);
    const parent = referredKind(name) === '' ? keys.linkOf(route.kind, name) : keys.parentOf(route.kind, name);
    const lists = [parent ? keys.rowsOf(parent.table, pool) : [], qualified, pool.similar(kind)];
    const found = lists.find((list) => list.length > 0);
    if (found !== undefined || parent !== undefined) return found ?? [];
    // The name says nothing about the kind, so each rejection moves on to another kind that the user owns.
    if (!PARTY.test(snakeCase(name)) && progress.variant < 2) return [];
    const owned = pool.everything().filter((one) => one.origin !== 'seen' && one.kind !== route.kind);
    const kinds = [...new Set(owned.map((one) => one.kind).reverse())];
    return pool.all(kinds[(progress.variant >> 1) % kinds.length] ?? '');
  }

  private keyOf(entity: Entity, name: string, schema: Fields): unknown {
    const { shared, route, progress } = this.context;
    const usual = idOf(entity, name, schema);
    if (shared.keys === undefined) return usual;
    const { fields } = entity;
    const column = normalise(shared.keys.parentOf(route.kind, name)?.column ?? 'id');
    if (shared.keys.linkOf(route.kind, name) !== undefined) return fields.get(column) ?? usual;
    const exact = fields.get(normalise(name)) ?? (column === 'id' ? undefined : fields.get(column));
    if (exact !== undefined && referredKind(name) === undefined) return exact;
    if (referredKind(name) !== undefined || typeOf(schema) !== 'string' || schema.format === 'uuid') return usual;
    // A string such as `currency` may hold a code, a name or an id, so each rejection moves on to another.
    const last = fields.get(snakeCase(name).split('_').at(-1) as string);
    const id = typeof usual === 'string' ? usual : undefined;
    const choices = [...new Set([last, id, ...NATURAL_KEYS.map((one) => fields.get(one))])].filter(Boolean);
    return choices[progress.variant % choices.length];
  }
}
