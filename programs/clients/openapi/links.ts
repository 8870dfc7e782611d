/** Fills path parameters with known resources, and finds the paths at which a resource can be read. */
import type { RandomSource } from '../../../sim/index.ts';
import type { ApiResponse, Fields } from './api.ts';
import { atPointer } from './document.ts';
import { isAccount, normalise } from './names.ts';
import { choose, idOf, newEntity, type Entity, type Pool, type Preference } from './pool.ts';
import type { Route, Slot } from './routes.ts';

/** Changing an existing resource of these kinds could lock users out. */
const ACCESS = /^(rol|permission|polici|setting|config|session|token|apikei|account)$/;

function mayUse(route: Route, slot: Slot, entity: Entity, routes: readonly Route[]): boolean {
  const { method, path } = route.operation;
  if (method === 'GET' && !route.deletes) return true;
  const isTarget = slot === route.slots.at(-1) && (route.isItem || (route.deletes && route.kind === entity.kind));
  if (/follow|friend|subscri/.test(path) && isAccount(entity.kind)) return entity.origin !== 'self';
  if (entity.origin === 'self')
    return isTarget ? !route.deletes : !/ban|block|activ|disable|suspend|role|status/.test(path);
  if (entity.origin === 'created') {
    // Two collections with one name, such as /blog/tags and /shop/tags, have separate ids.
    const isSeparate = routes.some((one) => one.creates && one.collection === slot.collection);
    return entity.collection === slot.collection || entity.kind !== slot.kinds[0] || !isSeparate;
  }
  if (isAccount(entity.kind) || ACCESS.test(entity.kind)) return false;
  if (route.slots.length > 1 && entity.scope.some((outer) => outer.origin === 'created')) return true;
  const canCreate = routes.some((one) => one.creates && one.kind === entity.kind);
  return isTarget ? !route.deletes && !canCreate : route.creates || !canCreate || slot !== route.slots.at(-1);
}

/** Returns the resources that a request may use for a path parameter. */
export function candidates(route: Route, slot: Slot, pool: Pool, routes: readonly Route[]): Entity[] {
  const exact = slot.kinds.flatMap((kind) => pool.all(kind));
  const isProduced = routes.some((one) => one.creates && one.collection === slot.collection);
  const known = exact.length > 0 || isProduced ? exact : slot.kinds.flatMap((kind) => pool.similar(kind));
  const { caller } = pool;
  const isNamed = caller?.fields.has(normalise(slot.field.name)) === true && slot.kinds.some(isAccount);
  const all = isNamed && known.every(({ origin }) => origin === 'seen') ? [...known, caller] : known;
  return all.filter((entity) => mayUse(route, slot, entity, routes));
}

/** Returns the resource that contains `inner` and fits an earlier parameter of the path. */
function outerOf(inner: Entity, slot: Slot): Entity | undefined {
  const id = /^id$/i.test(slot.field.name) ? undefined : inner.fields.get(normalise(slot.field.name));
  const outer = inner.scope.find((one) => slot.kinds.includes(one.kind));
  return outer ?? (id === undefined ? undefined : newEntity(slot.kinds[0] ?? '', { id }));
}

/** Chooses a resource for each parameter. The last comes first, because it determines those that contain it. */
export function bind(
  route: Route,
  pool: Pool,
  routes: readonly Route[],
  random: RandomSource,
  preference?: Preference,
): (Entity | undefined)[] {
  const bound: (Entity | undefined)[] = [];
  for (const slot of route.slots.toReversed()) {
    let list = candidates(route, slot, pool, routes);
    const prefer = (test: (entity: Entity) => boolean): void => {
      if (list.some(test)) list = list.filter(test);
    };
    prefer((one) => one.collection === slot.collection);
    prefer((one) => one.origin !== 'seen');
    // An action such as "cancel" often works once, and "unlike" only after "like".
    prefer((one) => !one.writes.has(route.operation.route));
    prefer((one) => one.writes.has(`POST ${route.operation.path}`));
    if (route.names && bound.length === 0 && random.next() < 0.5) list = [];
    const outer = bound.map((inner) => inner && outerOf(inner, slot)).find(Boolean);
    // The newest resource is the least likely to be referred to.
    bound.unshift(
      outer ??
        (route.deletes && preference === undefined && random.next() < 0.7
          ? list.at(-1)
          : choose(list, random, preference)),
    );
  }
  return bound;
}

export interface Address {
  readonly route: Route;
  readonly bound: readonly (Entity | undefined)[];
}

/** Returns the routes that may denote a resource, starting with those of its own collection. */
export function addressesOf(entity: Entity, routes: readonly Route[]): Address[] {
  if (idOf(entity) === undefined) return [];
  const rank = ({ route }: Address): number =>
    (route.collection === entity.collection ? 0 : 2) + (route.operation.method === 'GET' ? 0 : 1);
  return routes
    .filter((route) => route.isItem && route.slots.at(-1)?.kinds[0] === entity.kind)
    .map((route) => ({ route, bound: [...route.slots.slice(0, -1).map((slot) => outerOf(entity, slot)), entity] }))
    .filter(({ bound }) => bound.every(Boolean))
    .toSorted((a, b) => rank(a) - rank(b) || a.route.operation.path.length - b.route.operation.path.length);
}

/** Evaluates the runtime expression of an explicit link. `sent` has the request's `path`, `query` and `body`. */
export function evaluate(expression: string, sent: Fields, response: ApiResponse, body: unknown): unknown {
  if (!expression.startsWith('$')) {
    // Expressions may be embedded in a string, as in `note-{$response.body#/id}`.
    const pieces = expression.split(/\{(\$[^{}]+)\}/);
    const values = pieces.map((piece, at) => (at % 2 === 0 ? piece : evaluate(piece, sent, response, body)));
    return values.every((one) => typeof one === 'string' || typeof one === 'number') ? values.join('') : undefined;
  }
  const [source = '', pointer = ''] = expression.slice(1).split('#');
  const path = (source.includes('.header.') ? source.toLowerCase() : source).replaceAll('.', '/');
  return atPointer({ request: sent, response: { body, header: response.headers } }, path + pointer);
}
