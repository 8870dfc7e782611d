/**
 * The rules that try a value which the program itself has shown: in a schema, in a rejection or in a query. One value is
 * on trial at a time, and it stays only if the request gets further.
 */
import type { FieldPath } from '../observation/base/observation.ts';
import type { Fields } from '../openapi/api.ts';
import type { Column, Table } from '../openapi/catalogue.ts';
import { isAccount, normalise, referredKind, stem } from '../openapi/names.ts';
import { parseResponse } from '../openapi/responses.ts';
import { asList } from '../openapi/schema.ts';
import { CREDENTIAL } from './candidates.ts';
import { depthOf, namesField } from './evidence.ts';
import type { Decision, Failure, RouteState } from './route-state.ts';
import { nameOf, schemaAt, valueAt } from './schemas.ts';
import { DISTINCT_LENGTH, leavesOf, type Leaf } from './value-flow.ts';

const MAX_OFFERS = 10;
const VALUES_PER_LIST = 2;
const QUOTED = /(?<!\w)["'`]([\w./+ -]{1,40})["'`]/g;
const SEPARATOR = /,? or |, ?| ?\| ?/;
const WORD = String.raw`\w(?:[\w./+-]{0,38}\w)?`;
const LIST = new RegExp(`${WORD}(?:(?:${SEPARATOR.source})${WORD})+(?=[.)\\]]|$)`, 'g');

interface Offer {
  readonly path: readonly string[];
  readonly schema: Fields;
}

const offersOf = (path: readonly string[], values: readonly unknown[]): Offer[] =>
  values.map((value) => ({ path, schema: { enum: [value] } }));

/** Returns a function that undoes the change. */
function change({ fields }: RouteState, { route }: Failure, { path, schema }: Offer): () => void {
  const slot = route.slots.find(({ field }) => path[0] === 'path' && field.name === path[1]);
  if (slot === undefined) return fields.setValues(path as FieldPath, asList(schema['enum']));
  const { field } = slot;
  Object.assign(slot, { field: { ...field, schema: { ...field.schema, ...schema } } });
  return () => Object.assign(slot, { field });
}

function tryFirst(state: RouteState, failure: Failure, offers: readonly Offer[]): Decision {
  const offer = offers.find((one) => !state.offered.has(JSON.stringify(one)));
  if (offer === undefined || state.offered.size >= MAX_OFFERS) return undefined;
  if (state.trials.isRunning || ![400, 404, 422, 500].includes(failure.status)) return undefined;
  state.offered.add(JSON.stringify(offer));
  state.offer = { path: offer.path, baseline: failure, undo: change(state, failure, offer) };
  return 'repeat';
}

/** Whether the response has the name or the value of a field. */
function isBlamed(failure: Failure, path: readonly string[]): boolean {
  const value = String(valueAt(failure.sent, path as FieldPath));
  return namesField(failure, path) || (value.length >= DISTINCT_LENGTH && failure.response.includes(value));
}

/** Withdraws the value on trial, unless the handler has got further or now complains about something else. */
export function undoUselessValue(state: RouteState, failure: Failure): Decision {
  if (state.offer === undefined) return undefined;
  const { path, baseline, undo } = state.offer;
  state.offer = undefined;
  const gain = depthOf(failure) - depthOf(baseline);
  const hasMovedOn = isBlamed(baseline, path) && !isBlamed(failure, path);
  if (gain > 0 || (gain === 0 && hasMovedOn)) return undefined;
  undo();
  return 'repeat';
}

/** A path parameter gets a value that its validator declares. This needs no trial. */
export function useDeclaredPathValues(state: RouteState, failure: Failure): Decision {
  const { observation, route, unknown, sent } = failure;
  const schemas = observation.schemas.filter(([[place]]) => place === 'path');
  const offers = route.slots.flatMap((slot): Offer[] => {
    const { name } = slot.field;
    const path = ['path', name];
    const schema = schemas.map(([, one]) => schemaAt(one, [name])).find(Boolean) ?? {};
    const values = schema['const'] === undefined ? asList(schema['enum']) : [schema['const']];
    if (values.length > 0) return values.includes(sent.path[name]) ? [] : offersOf(path, values.slice(0, 1));
    // An id in the right format would still be made up.
    if (!unknown.includes(slot) || referredKind(name) !== undefined) return [];
    if (schema.minimum !== undefined) return offersOf(path, [schema.minimum]);
    return (schema.format ?? schema.pattern) === undefined ? [] : [{ path, schema }];
  });
  const fresh = offers.filter((one) => !state.offered.has(JSON.stringify(one)));
  for (const offer of fresh) {
    state.offered.add(JSON.stringify(offer));
    change(state, failure, offer);
  }
  return fresh.length > 0 ? 'repeat' : undefined;
}

/** Returns the made-up strings of a request that have not reached the database. */
function freeFieldsOf({ sent, flows, unknown, progress }: Failure): Leaf[] {
  return leavesOf(sent, []).filter(({ path, value }) => {
    const name = nameOf(path);
    if (typeof value !== 'string' || CREDENTIAL.test(name) || referredKind(name) !== undefined) return false;
    if (flows.some((one) => one.value === value)) return false;
    if (path[0] === 'path') return unknown.some(({ field }) => field.name === name);
    return path[0] !== 'cookie' && progress.repairs.get(normalise(name))?.schema['enum'] === undefined;
  });
}

/** Returns the lists in a response: arrays of words, quoted words, and enumerations that end a sentence. */
function listsIn(node: unknown): string[][] {
  if (typeof node === 'string') {
    const text = node.slice(0, 500);
    const lists = [...text.matchAll(LIST)].map(([list]) => list.split(SEPARATOR));
    return [...lists, [...text.matchAll(QUOTED)].map(([, word = '']) => word)];
  }
  if (Array.isArray(node) && node.every((one) => typeof one === 'string' && !one.includes(' '))) return [node];
  return typeof node === 'object' && node !== null ? Object.values(node).flatMap(listsIn) : [];
}

/** A field that a rejection blames gets the values that it lists, as in `Unknown size "x". We have: s, m`. */
export function tryNamedValue(state: RouteState, failure: Failure): Decision {
  // The quoted words of a database's error are names of its own objects.
  if (failure.statements.some((one) => one.state === 'failed')) return undefined;
  const own = leavesOf(failure.sent, []).flatMap(({ path, value }) => [...path, String(value)].map(normalise));
  const values = listsIn(parseResponse(failure.response)).flatMap((list) =>
    list.filter((word) => !own.includes(normalise(word))).slice(0, VALUES_PER_LIST),
  );
  const blamed = freeFieldsOf(failure).filter(({ path }) => isBlamed(failure, path));
  const offers = blamed.flatMap(({ path }) => offersOf(path, values));
  return tryFirst(state, failure, offers);
}

/** A made-up path parameter gets a string that the code near its read compares it with. */
export function tryComparedPathValue(state: RouteState, failure: Failure): Decision {
  const offers = freeFieldsOf(failure).flatMap(({ path }) => {
    const read = path[0] === 'path' ? failure.observation.reads.get(path.join('.')) : undefined;
    return offersOf(path, read?.reader?.literals().slice(0, VALUES_PER_LIST) ?? []);
  });
  return tryFirst(state, failure, offers);
}

/** Returns the text columns of the last query that has found rows. The caller's account is read for other reasons. */
function columnsReadBy({ statements, keys }: Failure): { table: Table; column: Column }[] {
  const sql = statements.findLast(({ hasRows, changes }) => hasRows && changes.length === 0)?.sql ?? '';
  const words = new Set(sql.toLowerCase().match(/\w+|\*/g));
  return keys.tables
    .filter(({ name }) => words.has(name.toLowerCase()) && !isAccount(stem(name)))
    .flatMap((table) => table.columns.map((column) => ({ table, column })))
    .filter(({ column }) => words.has('*') || words.has(column.name.toLowerCase()))
    .filter(({ column: { schema } }) => schema.type === 'string' && schema.format === undefined)
    .sort((a, b) => Number(b.column.isUnique) - Number(a.column.isUnique));
}

/** A handler may load a table and compare in its own code, so a field gets a value of the rows that it has just read. */
export function tryReadValue(state: RouteState, failure: Failure): Decision {
  const free = freeFieldsOf(failure);
  const blamed = free.filter(({ path }) => isBlamed(failure, path));
  const suspects = blamed.length > 0 ? blamed : free.toReversed();
  if (suspects.length === 0 || failure.flows.some(({ isMiss }) => isMiss)) return undefined;
  // Only seeded rows are also there when the request is replayed.
  const values = columnsReadBy(failure)
    .filter(({ table }) => table.seeds.length > 0)
    .flatMap(({ table, column }) => table.valuesOf(column.name).slice(0, 1));
  const offers = values.flatMap((value) => suspects.flatMap(({ path }) => offersOf(path, [value])));
  return tryFirst(state, failure, offers);
}
