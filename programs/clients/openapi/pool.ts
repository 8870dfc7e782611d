/** The resources that one user has seen. They come from actual responses, because response schemas are often absent. */
import { isRecord } from '../../../sim/base/objects.ts';
import { snakeCase } from '../../../sim/base/text.ts';
import type { RandomSource } from '../../../sim/index.ts';
import type { ApiRequest, Fields } from './api.ts';
import { isAccount, normalise, referredKind, stem } from './names.ts';
import { asList, typeOf } from './schema.ts';
import { pick } from './values.ts';

type Id = string | number;

export interface Entity {
  readonly kind: string;
  /** The collection that returned it, or an empty string if it was nested in another resource. */
  collection: string;
  /** Its strings and numbers, by normalised name. */
  readonly fields: Map<string, Id>;
  /** The resources in the path that returned it. */
  scope: readonly Entity[];
  /** `self` is the user's account. */
  origin: 'created' | 'seen' | 'self';
  /** The routes that have changed it. */
  readonly writes: Set<string>;
  /** The request that created it, or else the first whose response had it. A seeded row has none. */
  source?: ApiRequest | undefined;
  key?: string;
  gone?: boolean;
}

const MAX_SEEN = 20;
const ENVELOPE = /^(data|results?|items?|rows|records?|content|payload|docs|list|response|body|edges|nodes?|value)$/i;

export const isId = (value: unknown): value is Id =>
  typeof value === 'number' || (typeof value === 'string' && value !== '' && value.length < 200);

export function newEntity(kind: string, data: Fields, collection = '', scope: readonly Entity[] = []): Entity {
  const fields = new Map<string, Id>();
  for (const [name, value] of Object.entries(data)) {
    if (!isId(value)) continue;
    fields.set(normalise(name), value);
    if (!fields.has('id') && /id$/i.test(name) && referredKind(name) === kind) fields.set('id', value);
  }
  return { kind, collection, fields, scope, origin: 'seen', writes: new Set() };
}

/** Returns the field of a resource that fits the parameter `name`. */
export function idOf({ fields }: Entity, name = 'id', schema: Fields = {}): Id | undefined {
  const last = snakeCase(name).split('_').at(-1)!;
  const names = [last, normalise(name), 'id', 'uuid', 'uid', 'slug', 'key', 'code', 'username', 'name'];
  const values = names.flatMap((one) => fields.get(one) ?? []);
  const shape = schema.format === 'uuid' ? /^[\da-f-]{36}$/i : /integer|number/.test(typeOf(schema)) ? /^\d+$/ : /./;
  return values.find((value) => shape.test(String(value))) ?? values[0];
}

/** Removes envelopes such as `{ data: { article: … } }` from a response about resources of one kind. */
export function unwrap(body: unknown, kind: string, hasKey: (data: Fields) => boolean, depth = 0): unknown {
  if (!isRecord(body) || depth > 4 || hasKey(body)) return body;
  const entries = Object.entries(body);
  if (entries.some(([name, value]) => isId(value) && ['', kind].includes(referredKind(name) ?? '-'))) return body;
  const nested = entries.filter(([, value]) => typeof value === 'object' && value !== null);
  const inner =
    nested.find(([name]) => stem(name) === kind) ??
    nested.find(([name]) => ENVELOPE.test(name)) ??
    entries.find(([name]) => name === 'data');
  return inner === undefined ? body : unwrap(inner[1], kind, hasKey, depth + 1);
}

/** `busiest` is the resource that most routes have changed, such as the account with a deposit. */
export type Preference = 'newest' | 'busiest' | undefined;

/** Without a preference, the choice is random. */
export function choose(list: readonly Entity[], random: RandomSource, preference: Preference): Entity | undefined {
  if (preference === undefined) return pick(list, random);
  return (preference === 'newest' ? list : list.toSorted((a, b) => a.writes.size - b.writes.size)).at(-1);
}

const isAlive = (entity: Entity): boolean => entity.gone !== true && entity.scope.every((outer) => !outer.gone);

export class Pool {
  /** The request whose response is being added. */
  source: ApiRequest | undefined;
  /** The names with which the user has logged in. They fill a path such as `/users/{username}`. */
  caller: Entity | undefined;
  /** While a request is built, these resources hide the others of their kinds. */
  focus: readonly Entity[] = [];
  private readonly kinds = new Map<string, Entity[]>();
  /** The e-mail addresses and the names by which the user's accounts are recognised. */
  readonly names: unknown[] = [];

  /** Returns the resources of a kind that are not known to be deleted. */
  all(kind: string): Entity[] {
    const focused = this.focus.filter((one) => one.kind === kind && isAlive(one));
    return focused.length > 0 ? focused : (this.kinds.get(kind) ?? []).filter(isAlive);
  }

  /** Returns a function that forgets the resources that were added since, and brings back those that were deleted. */
  save(): () => void {
    const saved = [...this.kinds.keys()].map((kind) => [kind, this.all(kind)] as const);
    return () => {
      for (const entity of this.everything()) entity.gone = true;
      this.kinds.clear();
      for (const [kind, list] of saved) this.kinds.set(kind, list);
      for (const entity of saved.flatMap(([, list]) => list)) entity.gone = false;
    };
  }

  /** The id of the user's account, once a response has shown it. */
  get ownId(): Id | undefined {
    const self = this.all('user').find(({ origin }) => origin === 'self');
    return self?.fields.get('id') ?? self?.fields.get('uuid');
  }

  everything(): Entity[] {
    return [...this.kinds.values()].flat().filter(isAlive);
  }

  /** Returns the resource of one of these kinds that has `key` as its id, or else in another field. */
  withKey(kinds: readonly string[], key: unknown): Entity | undefined {
    const known = kinds.flatMap((kind) => this.similar(kind));
    const hasField = ({ fields }: Entity): boolean =>
      [...fields.values()].some((one) => typeof one === 'string' && one === key);
    return known.findLast((one) => String(idOf(one)) === String(key)) ?? known.findLast(hasField);
  }

  /** Also accepts a qualified kind: `parentCategory` finds categories, `type` attribute types, and `owner` users. */
  similar(kind: string): Entity[] {
    if (this.kinds.has(kind) || kind.length < 3) return this.all(kind);
    if (isAccount(kind)) return this.all('user');
    const related = [...this.kinds.keys()].filter(
      (one) => one.length > 2 && (kind.endsWith(one) || one.endsWith(kind)),
    );
    return related.flatMap((one) => this.all(one));
  }

  /** Adds a resource, or updates and returns the known one with its id. */
  add(entity: Entity): Entity {
    const id = idOf(entity);
    if (id === undefined) return entity;
    const list = this.all(entity.kind);
    const same = list.find(
      (one) => idOf(one) === id && (entity.origin !== 'created' || ['', entity.collection].includes(one.collection)),
    );
    const kept = same ?? entity;
    for (const [name, value] of entity.fields) kept.fields.set(name, value);
    if (kept.collection === '' && entity.collection !== '')
      [kept.collection, kept.scope] = [entity.collection, entity.scope];
    if (kept.origin === 'seen') kept.origin = entity.origin;
    kept.source = entity.origin === 'created' ? this.source : (kept.source ?? this.source);
    const isNamed = ['email', 'username'].some((name) => this.names.includes(kept.fields.get(name) ?? null));
    if (isNamed && (isAccount(kept.kind) || kept.kind === 'account')) kept.origin = 'self';
    const seen = list.filter((one) => one.origin === 'seen');
    if (!same) this.kinds.set(kept.kind, [...list.filter((one) => one !== seen.at(-MAX_SEEN)), kept]);
    return kept;
  }

  /** Adds another user's resource, which this one may refer to, but has not created. */
  addForeign(entity: Entity): void {
    if (this.all(entity.kind).some((one) => idOf(one) === idOf(entity))) return;
    this.kinds.set(entity.kind, [...this.all(entity.kind), { ...entity, origin: 'seen' }]);
  }

  /** Adds and returns the resources that `data` embeds or refers to. */
  addRelated(data: Fields, owner: Entity): Entity[] {
    return Object.entries(data).flatMap(([name, value]) => {
      const kind = referredKind(name);
      if (kind && kind !== owner.kind && isId(value) && value !== 0)
        return [this.add(newEntity(kind === 'parent' ? owner.kind : kind, { id: value }))];
      if (isRecord(value)) return [this.add(newEntity(stem(name), value))];
      for (const item of asList(value).slice(-3).filter(isRecord)) this.add(newEntity(stem(name), item, '', [owner]));
      return [];
    });
  }
}
