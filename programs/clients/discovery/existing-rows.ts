/** Replaces a value that a handler has looked up in vain. */
import type { FieldPath } from '../observation/base/observation.ts';
import { isAccount, normalise, stem } from '../openapi/names.ts';
import { CREDENTIAL } from './candidates.ts';
import type { Evidence } from './evidence.ts';
import type { RouteInputs } from './route-inputs.ts';
import { nameOf } from './schemas.ts';
import type { Flow } from './value-flow.ts';

/** Makes a field refer to a row that exists. Returns whether it has linked the field to a kind of resource. */
export function referToRow(
  { path, value, ...used }: Flow,
  { keys, pool, route, isLogin }: Evidence,
  inputs: RouteInputs,
): boolean {
  const name = nameOf(path);
  const { parent } = used.column;
  const table = keys.tables.find((one) => one.name === parent?.table) ?? used.table;
  const column = table.columns.find((one) => one.name === parent?.column) ?? used.column;
  // An address becomes that of a second user instead.
  if (isLogin ? CREDENTIAL.test(name) : /e-?mail$|idempotency/i.test(name)) return false;
  if (table.valuesOf(column.name, String(value)).length > 0) return false;
  const values = table.valuesOf(column.name);
  const isKnown = keys.rowsOf(table, pool).some(({ fields }) => column.isPrimary || fields.has(normalise(column.name)));
  if (path[0] === 'path') {
    const slot = route.slots.find(({ field }) => field.name === name);
    if (slot === undefined || slot.kinds.includes(stem(table.name))) return false;
    Object.assign(slot, { kinds: [...slot.kinds, stem(table.name)] });
    return isKnown;
  }
  // A request that creates a row of this table has checked that its value is not taken.
  if (route.creates && parent === undefined && stem(table.name) === route.kind && !column.isPrimary) return false;
  const isResource = !isLogin && (isKnown || (values.length === 0 && column.isUnique));
  if (isResource) return keys.link(route.kind, name, { table, column: column.name });
  if (values.length > 0) inputs.setValues(path as FieldPath, values);
  return false;
}

/**
 * Gives a made-up path parameter the key of a seeded row, or else 1, which seed data in another store usually has.
 * Returns whether it has changed one.
 */
export function referToSeed({ unknown, route, status, hasLogin, keys }: Evidence, flows: readonly Flow[]): boolean {
  const slot = unknown.find(({ field }) => field.schema['enum'] === undefined);
  if (slot === undefined || route.deletes || [401, 403, 429].includes(status)) return false;
  const { field, kinds } = slot;
  const flow = flows.find(({ path, isMiss }) => isMiss && path.join('.') === `path.${field.name}`);
  const key =
    flow === undefined ? 1 : flow.table.seeds.length > 0 ? flow.table.valuesOf(flow.column.name)[0] : undefined;
  if (key === undefined || (hasLogin && kinds.some(isAccount))) return false;
  // A fixed key would keep the request from the rows that are created later.
  if (keys.expectsRows && flow === undefined && kinds.some((kind) => keys.tableOf(kind)?.seeds.length === 0))
    return false;
  Object.assign(slot, { field: { ...field, schema: { ...field.schema, enum: [key] } } });
  return true;
}
