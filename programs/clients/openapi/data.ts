/** Generates the parameters and the body of one request from schemas, known resources and repairs. */
import { isRecord } from '../../../sim/base/objects.ts';
import { snakeCase } from '../../../sim/base/text.ts';
import type { ApiField, ApiOperation, Fields, RequestData } from './api.ts';
import { conforms, isEqual } from './conforms.ts';
import type { Progress } from './knowledge.ts';
import { lastingSchema } from './lasting-values.ts';
import { normalise, referredKind, stem } from './names.ts';
import { applyObjectRules } from './object-rules.ts';
import { References, type ReferenceContext } from './references.ts';
import type { Repair } from './repair.ts';
import { RequestFields } from './request-fields.ts';
import type { Route } from './routes.ts';
import {
  asFields,
  asList,
  asNumber,
  asText,
  exampleOf,
  flatten,
  isEnvelope,
  partsOf,
  propertiesOf,
  typeOf,
  type Property,
} from './schema.ts';
import { uploadFor, type Upload } from './uploads.ts';
import { generateScalar, HOUR_MS } from './values.ts';

export interface Identity {
  readonly email: string;
  readonly username: string;
  readonly password: string;
}

interface DataContext extends ReferenceContext {
  readonly routes: readonly Route[];
  readonly now: number;
  /** Values by normalised field name. */
  readonly fixed: ReadonlyMap<string, unknown>;
  /** Is set if the request is about the user's account. */
  readonly identity: Identity | undefined;
  /** Whether the request must leave the credentials and the rights of that account unchanged. */
  readonly protects: boolean;
}

const MAX_DEPTH = 8;
const MAX_VALUES = 2000;
const MAX_ITEMS = 1000;
/** The number of values to try for a field whose first value `uniqueItems` or `not` excludes. */
const MAX_RETRIES = 12;
const RIGHTS = /^(is)?(roles?|status|permissions?|admin|active|enabled|disabled|blocked|banned)(ids?)?$/;
/** Optional fields that the server sets, or that could make a resource disappear. */
const MANAGED = /^(is)?(created|updated|deleted|archived)(at|by|on)?$|^expir|^ttl$/;
const PAGING = /^(page|limit|offset|skip|take|size|perpage|page(size|id|number))$/;

function credential(key: string, identity: Identity): string | undefined {
  if (/password|^(pass|pwd)$/.test(key)) return identity.password;
  if (/email(address)?$|^emailor|^identi(fier|ty)$/.test(key)) return identity.email;
  return /^(username|login|handle)$/.test(key) ? identity.username : undefined;
}

/** Returns the values that a schema lists. Objects and null count only if it lists nothing else. */
function choicesOf(schema: Fields): readonly unknown[] {
  const listed = schema.const === undefined ? asList(schema.enum) : [schema.const];
  const tag = listed.find((one) => typeof one !== 'object' && String(one) === schema.discriminatorValue);
  if (schema.discriminatorValue !== undefined && (listed.length === 0 || tag !== undefined))
    return [tag ?? schema.discriminatorValue];
  const scalars = listed.filter((one) => typeof one !== 'object');
  if (scalars.length === 0) return schema.type === 'null' ? [null] : listed.filter((one) => isPlain(one));
  const allowed = scalars.filter((one) => conforms(one, { ...schema, mergedParts: undefined, enum: undefined }));
  return allowed.length > 0 ? allowed : scalars;
}

/** Whether a listed value can be sent. One with a reference inside may be cyclic. */
function isPlain(value: unknown): boolean {
  try {
    return JSON.stringify(value) !== undefined;
  } catch {
    return false;
  }
}

export class DataGenerator {
  readonly fields = new RequestFields();
  readonly references: References;
  readonly variant: number;
  private readonly context: DataContext;
  private readonly progress: Progress;
  private password: unknown;
  private count = 0;
  /** Above 0, a value is being generated again, and must differ from the first. */
  private retry = 0;
  /** The strings that no format, pattern or list determined. */
  private readonly freeValues = new Set<unknown>();
  /** The names of the objects that enclose the current field. */
  private readonly enclosing: string[] = [];

  constructor(context: DataContext) {
    this.context = context;
    this.progress = context.progress;
    this.variant = this.progress.variant;
    this.references = new References(context, (...field) => this.scalar(...field));
  }

  get operation(): ApiOperation {
    return this.context.route.operation;
  }

  /** Generates everything but the path. `given` names the fields to send if the document describes none. */
  generate(given: readonly string[]): Omit<RequestData, 'path'> {
    const query = this.parameters('query');
    const header = this.parameters('header');
    const body = this.body(given.filter((name) => !this.fields.has(normalise(name))));
    const cookie = this.object(this.context.route.operation.cookies ?? [], 0, () => false);
    return { query, header, cookie, body };
  }

  private parameters(place: ApiField['in']): Fields {
    const { fields, method } = this.context.route.operation;
    const declared = fields.filter((field) => field.in === place);
    const all = this.withAdded(
      declared,
      (repair) => (repair.in ?? (method === 'GET' ? 'query' : 'body')) === place && repair.parent === undefined,
    );
    const data = this.object(all, 0, (key) => {
      if (place === 'header') return key.includes('idempotency');
      return this.variant % 3 === 2 || (this.variant % 3 === 1 && PAGING.test(key));
    });
    // An exploded object loses its name. A server that asks for that name gets it as `name[property]`.
    const isNamed = (name: string): boolean =>
      this.progress.repairs.has(normalise(name)) &&
      declared.some(
        (one) => one.name === name && one.style?.name === 'form' && one.style.explode && !one.style.mediaType,
      );
    return Object.fromEntries(
      Object.entries(data).map(([name, value]) => [name, isRecord(value) && isNamed(name) ? { [name]: value } : value]),
    );
  }

  private body(undeclared: readonly string[]): unknown {
    const { body, method } = this.context.route.operation;
    if (method === 'GET') return undefined;
    const schema = flatten(body?.schema, this.variant >> 1);
    if (schema.type !== undefined && typeOf(schema) !== 'object')
      return this.value(this.context.route.deletes ? 'ids' : '', schema, true, 0);
    const outer = propertiesOf(schema, this.variant >> 1);
    const envelope = isEnvelope(outer) ? outer[0] : undefined;
    const declared = envelope ? propertiesOf(envelope.schema, this.variant >> 1) : outer;
    if (declared.length === 0) {
      declared.push(...undeclared.map((name) => ({ name, schema: {}, required: true })));
      if (body?.type.includes('multipart')) declared.push({ name: 'file', schema: { type: 'file' }, required: true });
    }
    const top = envelope && normalise(envelope.name);
    const all = this.withAdded(declared, (repair) => repair.in === undefined && (repair.parent ?? top) === top);
    if (body === undefined && all.length === 0 && this.variant % 2 === 0) return undefined;
    // An update without any field would do nothing.
    const first = all.some((one) => one.required) ? undefined : all.find((one) => /name|title/i.test(one.name));
    const data = this.object(all, 0, (key) => this.variant % 2 === 0 || key === normalise(first?.name ?? ''));
    const adjusted = this.adjust(data, envelope?.schema ?? schema, all, 0);
    if (envelope) this.fields.set(normalise(envelope.name), true);
    return envelope ? { [envelope.name]: adjusted } : adjusted;
  }

  private scalar(name: string, schema: Fields, prefersExample = false): unknown {
    const { random, shared, now } = this.context;
    // Each attempt has a day of its own, so that reservations do not overlap.
    const date = (Math.floor(now / (24 * HOUR_MS)) + 2 + this.progress.attempts) * 24 * HOUR_MS + 10 * HOUR_MS;
    const alternative = this.alternativeFor(name);
    const wasRejected = ((this.progress.repairs.get(normalise(name))?.rejections ?? 0) + (this.variant >> 2)) % 2 === 1;
    const serial = shared.serial++;
    return generateScalar(name, schema, { random, serial, date, prefersExample, wasRejected, alternative });
  }

  private alternativeFor(name: string): number {
    const differsFrom = this.progress.repairs.get(normalise(name))?.differsFrom;
    return this.retry + (differsFrom === undefined ? 0 : differsFrom === 'field' ? 1 : 1 + this.context.shared.serial);
  }

  private withAdded(declared: readonly Property[], belongs: (repair: Repair) => boolean): Property[] {
    // A server also reports a missing file if it has dropped the declared one for its type.
    const hasFile = declared.some(({ schema }) =>
      [schema, flatten(schema.items)].some((one) => typeOf(one) === 'file'),
    );
    const repairs = [...this.progress.repairs.values()].filter(
      (repair) => repair.added && belongs(repair) && !(hasFile && repair.schema.type === 'file'),
    );
    return [...repairs.map(({ name, schema }) => ({ name, schema, required: true })), ...declared];
  }

  private object(properties: readonly Property[], depth: number, wants: (key: string) => boolean): Fields {
    const entries = properties.map((property): [string, unknown] => {
      const key = normalise(property.name);
      const value = this.property(property, key, depth, wants(key));
      this.fields.set(key, value !== undefined || this.fields.get(key) === true);
      if (value !== undefined) {
        const guess = this.progress.repairs.get(key)?.guess;
        this.fields.details.set(key, { name: property.name, value, isFree: this.freeValues.has(value), guess });
      }
      return [property.name, value];
    });
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }

  private adjust(data: Fields, schema: Fields, properties: readonly Property[], depth: number): Fields {
    const { fixed } = this.context;
    const generate = (property: Property): unknown =>
      this.object([{ ...property, required: true }], depth, () => true)[property.name];
    const isNeeded = (name: string): boolean => {
      const repair = this.progress.repairs.get(normalise(name));
      return fixed.has(normalise(name)) || repair?.presence === 'required' || repair?.added === true;
    };
    const adjusted = applyObjectRules(data, schema, { properties, generate, isNeeded });
    for (const name of Object.keys(data)) if (!Object.hasOwn(adjusted, name)) this.fields.set(normalise(name), false);
    return adjusted;
  }

  private property(property: Property, key: string, depth: number, wanted: boolean): unknown {
    const { fixed, identity, protects, pool, route } = this.context;
    const repair = this.progress.repairs.get(key);
    if (repair?.presence === 'forbidden') return undefined;
    if (fixed.has(key)) return fixed.get(key);
    const schema = { ...lastingSchema(property.name, property.schema, depth > 0, this.context), ...repair?.schema };
    const required = property.required || repair?.presence === 'required' || typeOf(schema) === 'file';
    if (identity !== undefined) {
      const own = typeOf(schema) === 'boolean' ? undefined : credential(key, identity);
      if (own !== undefined) return protects && !required ? undefined : own;
      // A sign-up that keeps failing may need the role that its document calls optional.
      const isLastResort = !protects && this.context.shared.keys !== undefined && this.variant >= 2;
      if (RIGHTS.test(key) && !required && !isLastResort) return undefined;
      const current = pool
        .all('user')
        .find((user) => user.origin === 'self')
        ?.fields.get(key);
      if (RIGHTS.test(key) && current !== undefined) return current;
    }
    const isUnwanted = !wanted || MANAGED.test(key) || (key === 'id' && depth === 0 && route.creates);
    if (!required && (isUnwanted || (repair?.rejections ?? 0) % 3 > 0)) return undefined;
    if (key.includes('password') && typeOf(schema) === 'string' && repair?.differsFrom === undefined)
      return (this.password ??= this.scalar(key, schema));
    const exclusions = partsOf(schema).filter((part) => part.not !== undefined && part.isRival !== true);
    return this.until(
      (value) => isRecord(value) || exclusions.every(({ not }) => conforms(value, { not })),
      () => this.value(property.name, schema, required, depth),
    );
  }

  /** Generates values until one is acceptable, and otherwise returns the last. */
  private until(isAcceptable: (value: unknown) => boolean, generate: () => unknown, skip = 0): unknown {
    const outer = this.retry;
    let value = generate();
    for (let retry = 0; retry < MAX_RETRIES && value !== undefined && !isAcceptable(value); retry++) {
      this.retry = outer + Math.max(1, skip) + retry;
      value = generate();
    }
    this.retry = outer;
    return value;
  }

  private list(name: string, schema: Fields, required: boolean, depth: number): unknown[] | undefined {
    const items = { example: asList(exampleOf(schema))[0], ...flatten(schema.items, this.variant >> 1) };
    const least = asNumber(schema.minItems) ?? 0;
    const tuple = asList(schema.prefixItems ?? schema.items).map((one) => flatten(one));
    const contained = schema.contains === undefined ? 0 : (asNumber(schema.minContains) ?? 1);
    const wanted = Math.max(least, tuple.length + contained, tuple.length > 0 ? 0 : this.leastItems(name));
    const length = Math.min(wanted, asNumber(schema.maxItems) ?? MAX_ITEMS, MAX_ITEMS);
    const list: unknown[] = [];
    const isNew = (value: unknown): boolean => schema.uniqueItems !== true || !list.some((one) => isEqual(one, value));
    for (let at = 0; at < length; at++) {
      const item = tuple[at] ?? (at < tuple.length + contained ? flatten({ allOf: [items, schema.contains] }) : items);
      const value = this.until(isNew, () => this.value(name, item, required, depth + 1), at);
      if (value !== undefined && (isNew(value) || at < least)) list.push(value);
    }
    return list.length > 0 || required ? list : undefined;
  }

  private value(name: string, schema: Fields, required: boolean, depth: number): unknown {
    if (depth > MAX_DEPTH || ++this.count > MAX_VALUES) return undefined;
    const rejections = this.progress.repairs.get(normalise(name))?.rejections ?? 0;
    const choices = choicesOf(schema);
    const type = this.typeFor(name, schema);
    if (choices.length > 0) {
      const start = Math.max(0, choices.indexOf(exampleOf(schema) as string));
      const choice =
        choices[
          (start + this.retry + (Math.max(rejections, this.alternativeFor(name) - this.retry) || this.variant >> 1)) %
            choices.length
        ];
      return type === 'array' && !Array.isArray(choice)
        ? Array.from({ length: this.leastItems(name) }, () => choice)
        : choice;
    }
    if (type === 'file') return this.upload(name, schema);
    if (type === 'array') return this.list(name, schema, required, depth);
    if (type === 'object') return this.nested(name, schema, required, depth);
    // A field that only seems to refer to a resource, such as `destination`, may turn out to be a URL.
    const isId = referredKind(name) !== undefined && !/^(slug|page_id)$/.test(snakeCase(name));
    const isFree = type === 'string' && !schema.format && !schema.pattern && !isId;
    const guess = isFree || isId ? this.progress.repairs.get(normalise(name))?.guess : undefined;
    const value = this.leaf(name, { ...schema, ...guess }, required, guess !== undefined);
    if (isFree) this.freeValues.add(value);
    return value;
  }

  private leaf(name: string, schema: Fields, required: boolean, isGuessed: boolean): unknown {
    const rejections = this.progress.repairs.get(normalise(name))?.rejections ?? 0;
    const type = typeOf(schema);
    const kind =
      type === 'boolean' || /^(slug|page_id)$/.test(snakeCase(name))
        ? undefined
        : (referredKind(name) ?? this.references.kindOf(name, schema));
    if (kind !== undefined) return this.reference(kind, name, schema, required);
    // A field such as `category` may hold an id or a name.
    const isNumber = type === 'integer' || type === 'number';
    const mayRefer = isNumber || schema.format === 'uuid' || (type === 'string' && rejections % 3 === 2 && !isGuessed);
    if (mayRefer && stem(name) !== this.context.route.kind && this.context.pool.all(stem(name)).length > 0)
      return this.reference(stem(name), 'id', schema, required);
    return this.scalar(name, schema, !isGuessed && (rejections % 3 === 1 || this.variant % 6 >= 4));
  }

  /** A field that the document lacks has the type that the complaints about it imply. */
  private typeFor(name: string, schema: Fields): string {
    const type = typeOf(schema);
    if (type !== 'string' || schema.type !== undefined) return type;
    if (schema.minItems !== undefined && schema.minimum === undefined) return 'array';
    return [...this.progress.repairs.values()].some(({ parent }) => parent === normalise(name)) ? 'object' : type;
  }

  /** Many servers parse a query or a form without a schema, so that only a repeated name gives an array. */
  private leastItems(name: string): number {
    const { fields, body } = this.context.route.operation;
    const isQuery = fields.some((one) => one.in === 'query' && one.name === name);
    const isJson = !isQuery && (body?.type.includes('json') ?? this.context.route.operation.method !== 'GET');
    const isRejected = this.progress.repairs.get(normalise(name))?.schema.type === 'array' || this.variant % 2 === 1;
    return !isJson && isRejected ? 2 : 1;
  }

  private upload(name: string, schema: Fields): Upload {
    const { route, routes } = this.context;
    const { body, path, summary } = route.operation;
    const declared =
      asFields(body?.encoding?.[name]).contentType ?? schema.contentMediaType ?? (name === '' && body?.type);
    // A row for `/items/import` has the fields of `POST /items`.
    const row = (): Fields => {
      const parent = routes.find((one) => one.creates && one.collection === route.collection.replace(/\/[^/]*$/, ''));
      const columns = parent?.operation.fields.filter(
        (one) => one.in === 'body' && !/object|array|file/.test(typeOf(one.schema)),
      );
      return this.object(columns?.length ? columns : [{ name: 'name', schema: {}, required: true }], 1, () => true);
    };
    // The first guess gets a second attempt, because another field may have caused the rejection.
    return uploadFor(
      asText(declared),
      [name, asText(schema.description), path, summary],
      Math.max(0, this.variant - 1),
      row,
    );
  }

  private nested(name: string, schema: Fields, required: boolean, depth: number): unknown {
    const properties = this.withAdded(
      propertiesOf(schema, this.variant >> 1),
      ({ parent }) => parent === normalise(name),
    );
    if (properties.length === 0 && !required) return undefined;
    const id = properties.find((one) => one.name === 'id' && (one.required || properties.length === 1));
    const value = id && this.reference(stem(name), 'id', id.schema, required);
    if (id && value === undefined) return undefined;
    const others = properties.filter((one) => one.name !== 'id');
    this.enclosing.push(normalise(name));
    const data = this.object(others, depth + 1, () => depth < 2 && this.variant % 2 === 0);
    const adjusted = this.adjust({ ...(id && { id: value }), ...data }, schema, properties, depth + 1);
    this.enclosing.pop();
    return adjusted;
  }

  private reference(kind: string, name: string, schema: Fields, required: boolean): unknown {
    const value = this.references.to(kind, name, schema, required, this.enclosing.at(-1));
    // A list of unique ids may need more than are known.
    return this.retry > 1 && value !== undefined ? this.scalar(name, schema) : value;
  }
}
