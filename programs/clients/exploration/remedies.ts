/** The ways to get a rejected request further. Each proposes trials from what the handler has looked up. */
import type { Keys } from '../openapi/keys.ts';
import { stem } from '../openapi/names.ts';
import { newEntity, type Entity } from '../openapi/pool.ts';
import { insertsInto, lookupsIn, type Lookup } from '../rows/lookups.ts';
import { changesOf } from '../rows/rights.ts';
import { keyOf, RowBuilder, targetOf } from '../rows/row-builder.ts';
import { scalarsIn } from '../sessions/template.ts';
import type { Explorer } from './explorer.ts';
import type { Operation } from './operations.ts';
import type { Preparation } from './preparations.ts';
import { rowContextOf } from './row-context.ts';
import { isDenied, type Attempt } from './story.ts';
import { OTHER_USER } from './visitor.ts';

/** A change of the circumstances, after which a request is sent again. */
export interface Trial {
  /** An operation gets each trial once for each rejection. */
  readonly name: string;
  /** The user who sends the request instead. */
  readonly sender?: { readonly label: string | undefined };
  /** A write that is sent first, and the resources that it must use. */
  readonly write?: { readonly operation: Operation; readonly focus: readonly Entity[] };
  readonly preparations?: readonly Preparation[];
}

export type Remedy = (rejected: Attempt, explorer: Explorer) => Trial[];

/** Only the last lookups of a request can explain its rejection. */
const MAX_LOOKUPS = 3;
const MAX_WRITES = 3;
const MAX_CHANGES = 6;

const keysOf = ({ service }: Attempt): Keys => service.shared.knowledge.keys as Keys;
const usedBy = ({ bindings }: Attempt): Entity[] => bindings.map(({ entity }) => entity);

/** A lookup of a generated word only checks that the word is not taken. */
const lastLookups = (attempt: Attempt): Lookup[] =>
  lookupsIn(attempt.statements, keysOf(attempt).tables)
    .slice(-MAX_LOOKUPS)
    .filter(
      ({ conditions }) =>
        !attempt.samples.some((one) => one.length > 4 && Object.values(conditions).join().includes(one)),
    )
    .reverse();

/** A user may not bid on their own lot, and may not find another's draft. */
export const anotherSender: Remedy = (rejected, { story }) => {
  const { request, bindings, rejectedFields, visitor } = rejected;
  const isAboutResources = !request.guessed && bindings.length > 0 && rejectedFields.length === 0;
  if (!visitor.isLoggedIn || !(isDenied(rejected) || isAboutResources)) return [];
  const creators = usedBy(rejected).flatMap((entity) => story.creatorOf(entity)?.visitor ?? []);
  const labels = new Set([...[...creators, ...story.promoted].map(({ label }) => label), undefined, OTHER_USER]);
  labels.delete(visitor.label);
  return [...labels].map((label) => ({ name: `user ${label}`, sender: { label } }));
};

/** Returns the resources whose keys a lookup has, such as the club of a missing membership. */
function resourcesIn({ table, conditions }: Lookup, attempt: Attempt): Entity[] {
  const { pool } = attempt.visitor;
  return table.columns.flatMap((column) => {
    const target = targetOf(column, keysOf(attempt));
    const value = conditions[column.name];
    if (target === undefined || value === undefined || pool === undefined) return [];
    const known = keysOf(attempt)
      .rowsOf(target.table, pool)
      .find((one) => String(keyOf(one, target.column)) === value);
    const [id] =
      known === undefined && target.table.seeds.length > 0 ? target.table.valuesOf(target.column, value) : [];
    return known ?? (id === undefined ? [] : newEntity(stem(target.table.name), { id }));
  });
}

/** Repeats a write that inserts what the request has missed: it joins the right club, or fills a used-up basket. */
export const earlierWrite: Remedy = (rejected, { operations }) => {
  const writes = operations.filter(({ success, stage }) => success && (stage === 'creation' || stage === 'action'));
  const inserting = lastLookups(rejected)
    .filter(({ isEmpty }) => isEmpty)
    .flatMap((lookup) =>
      writes
        .filter(({ success }) => success?.statements.some((one) => insertsInto(one, lookup.table)))
        .map((operation) => ({ operation, focus: resourcesIn(lookup, rejected) })),
    );
  // A store without SQL shows no lookups.
  const neighbours = writes
    .filter(({ route }) => route.creates && route.collection === rejected.route.collection && !isDenied(rejected))
    .map((operation) => ({ operation, focus: [] }));
  return [...inserting, ...neighbours]
    .slice(0, MAX_WRITES)
    .map((write) => ({ name: write.operation.route.operation.route, write }));
};

/** Inserts a row for each made-up id of the request. */
export const missingResources: Remedy = (rejected) => {
  const { route, sent, missing, visitor, request, bindings, statements } = rejected;
  const keys = keysOf(rejected);
  const used = usedBy(rejected);
  const misses = lookupsIn(statements, keys.tables).filter(({ isEmpty }) => isEmpty);
  const madeUp = scalarsIn(sent).flatMap(([, one]) => (bindings.some(({ value }) => value === one) ? [] : String(one)));
  const slots = route.slots.filter(({ kinds }) => kinds.every((kind) => missing.includes(kind)));
  const inBody = missing.filter((kind) => !slots.some(({ kinds }) => kinds.includes(kind)));
  const wanted = [
    ...slots.map(({ kinds, collection, field }) => {
      const miss = misses.find(({ table, conditions }) =>
        table.columns.some(({ name, parent }) => !parent && conditions[name] === String(sent.path[field.name])),
      );
      const named = kinds.map((kind) => keys.tableOf(kind)).find(Boolean);
      return {
        kind: kinds[0] ?? '',
        collection,
        table: slots.length > 1 ? (named ?? miss?.table) : (miss?.table ?? named),
      };
    }),
    ...inBody.map((kind) => ({
      kind,
      collection: '',
      table: keys.parentOf(route.kind, `${kind}_id`)?.table ?? keys.tableOf(kind),
    })),
  ];
  const preparations = wanted.flatMap(({ kind, collection, table }): Preparation | [] => {
    if (table === undefined || (isDenied(rejected) && (!request.guessed || misses.length === 0))) return [];
    const builder = new RowBuilder(rowContextOf(visitor, used));
    const entries = Object.entries(misses.findLast((one) => one.table === table)?.conditions ?? {});
    const named = entries.flatMap(([column, value]) => (madeUp.includes(value) ? column : []));
    const conditions = Object.fromEntries(entries.filter(([column]) => !named.includes(column)));
    const row = builder.resource(table, named, builder.conditionsOf({ table, conditions }));
    const id = row.where[named.find((name) => name in row.where) ?? ''] ?? Object.values(row.where)[0];
    if (id === undefined) return [];
    const entity: Entity = { ...newEntity(kind, { id, ...row.where }, collection, [...used]), origin: 'created' };
    used.push(entity);
    return { ...resultOf(builder), row, entity };
  });
  return preparations.length === 0 ? [] : [{ name: `resources ${missing.join()}`, preparations }];
};

const resultOf = ({ bindings, samples, refersToUser }: RowBuilder): Omit<Preparation, 'row'> => ({
  bindings,
  samples,
  isShared: !refersToUser && bindings.length === 0,
});

/** A row must not get a made-up key, or the key of another resource, which its table's sequence may reach later. */
function isForNamedRow({ table, conditions }: Lookup, { request, sent }: Attempt): boolean {
  const has = (data: unknown, name: string): boolean =>
    scalarsIn(data).some(([, one]) => String(one) === conditions[name]);
  return table.columns.some(
    ({ name, isPrimary, parent }) =>
      (request.guessed && has(sent.path, name)) || (isPrimary && !parent && has(sent, name)),
  );
}

/** A row with one user's token would admit that user only until the next login. */
export function isByToken({ conditions }: Lookup, { visitor }: Attempt): boolean {
  return visitor.openSessions.some(
    ({ credentials: { token = '' } }) => token !== '' && Object.values(conditions).includes(token),
  );
}

/** Inserts a row that the request does not name, such as a membership or the settings. */
export const missingRow: Remedy = (rejected) =>
  lastLookups(rejected)
    .filter(({ isEmpty }) => isEmpty)
    .filter((lookup) => !isForNamedRow(lookup, rejected) && !isByToken(lookup, rejected))
    .map((lookup) => {
      const builder = new RowBuilder(rowContextOf(rejected.visitor, usedBy(rejected)));
      const row = builder.row(lookup.table, builder.conditionsOf(lookup));
      return { name: `row ${row.table}`, preparations: [{ ...resultOf(builder), row, lookup }] };
    });

/** Changes a row of the user that a denied request has read, such as the rank of a membership. */
export const ownRow: Remedy = (rejected) =>
  (isDenied(rejected) ? lastLookups(rejected) : []).flatMap((lookup) => {
    const { table, conditions } = lookup;
    const context = rowContextOf(rejected.visitor, usedBy(rejected));
    const builder = new RowBuilder(context);
    const where = builder.conditionsOf(lookup);
    const [cells] =
      builder.refersToUser && table !== context.account?.table ? context.store.select(table.name, conditions) : [];
    return (cells === undefined ? [] : changesOf({ table, where, cells }, context))
      .slice(0, MAX_CHANGES)
      .map(({ row }, at) => ({
        name: `change ${at} of ${table.name}`,
        preparations: [{ ...resultOf(builder), row, lookup }],
      }));
  });
