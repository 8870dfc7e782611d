/**
 * Relates the fields of an API to the keys of its resources, where the document does not. The evidence is the schema of
 * the database, and the fields that a response adds to its request.
 */
import { snakeCase } from '../../../sim/base/text.ts';
import type { ApiOperation, Fields } from './api.ts';
import type { Column, Table } from './catalogue.ts';
import { normalise, referredKind, stem } from './names.ts';
import { isId, newEntity, type Entity, type Pool } from './pool.ts';
import type { Route } from './routes.ts';
import { flatten, propertiesOf, typeOf } from './schema.ts';

/** The column that a field refers to. */
export interface Parent {
  readonly table: Table;
  readonly column: string;
}

/** The keyword of a body that may have the columns of its table as further fields. */
export const OPEN_BODY = 'x-open';

const KEY_WORD = /(^|_)(id|no|nr|num|number|cod|code|key|ref|reference|sku|handle|isbn|uuid)(_|$)/;
const NOT_A_KEY = /^(status|error|result|response)?_?code$|phone|page|request|trace|correlation/;
const SET_BY_SERVER = /^(created|updated|deleted|modified|inserted)_?(at|on|by)?$|^version$|hash/i;
/** The share of a resource's fields that a table with another name must have as columns. */
const MIN_OVERLAP = 0.7;

/** `fk_author_id`, `id_author` and `authorId` all give `author`. */
const subjectOf = (name: string): string => stem(snakeCase(name).replace(/^(fk_)?(id_)?|_(id|uuid|code)s?$/g, ''));
export const camelCase = (name: string): string =>
  name.replace(/_([a-z\d])/g, (_all, next: string) => next.toUpperCase());
const primaryOf = (table: Table): Column | undefined => table.columns.find(({ isPrimary }) => isPrimary);
const hasGenericName = ({ name }: Column): boolean => /^(id|uuid|code|name|key|slug|email)$/i.test(name);

/** An API may have the field `sender` or `senderAccount` for the foreign key `sender_account_id`. */
function namesOf({ name, parent }: Column): string[] {
  const words = snakeCase(name).replace(/_id$/, '').split('_');
  const part =
    words.length > 1 && stem(words.at(-1) as string) === stem(parent?.table ?? '') ? words.slice(0, -1) : words;
  return parent === undefined ? [name] : [...new Set([name, words.join('_'), part.join('_')])];
}

export class Keys {
  readonly tables: readonly Table[];
  /** Whether the exploration will look for ways to fill the empty tables. */
  expectsRows = false;
  /** The columns in which handlers have looked for the values of fields, by kind of resource and field. */
  private readonly links = new Map<string, Parent>();
  private readonly assigned = new Map<string, Table>();
  /** The normalised name of the key of each kind of resource that has no `id`. */
  private readonly keyNames = new Map<string, string>();

  constructor(tables: readonly Table[]) {
    this.tables = tables;
  }

  /** Returns the rows that the application had before the first request, as resources. */
  seeds(): Entity[] {
    return this.tables.flatMap((table) =>
      table.seeds.map((row) => newEntity(stem(table.name), { id: row[primaryOf(table)?.name ?? 'id'], ...row })),
    );
  }

  /** Returns the column of a field in the table of its resource, or else in the only table that has it. */
  columnOf(kind: string, name: string): Column | undefined {
    const own = this.tableOf(kind);
    const columns = (own ? [own] : this.tables).flatMap((table) => table.columns);
    const [first, second] = columns.filter((one) => normalise(one.name) === normalise(name));
    return second === undefined ? first : undefined;
  }

  /** Returns false if the field has a link already. */
  link(kind: string, name: string, parent: Parent): boolean {
    if (this.linkOf(kind, name) !== undefined) return false;
    this.links.set(`${kind} ${name}`, parent);
    return true;
  }

  linkOf(kind: string, name: string): Parent | undefined {
    return this.links.get(`${kind} ${name}`);
  }

  /** Follows the foreign key with the name of the field, or finds the table whose primary key has that name. */
  parentOf(kind: string, name: string): Parent | undefined {
    const linked = this.linkOf(kind, name);
    if (linked !== undefined) return linked;
    const own = this.tableOf(kind);
    const isNamed = (column: Column): boolean => namesOf(column).some((one) => subjectOf(one) === subjectOf(name));
    // The own table may have an ordinary column of that name. The fields of nested objects belong to other tables.
    const columns = own?.columns.filter(isNamed) ?? [];
    const all = columns.length > 0 ? columns : this.tables.flatMap((table) => table.columns.filter(isNamed));
    const parent = all.find((column) => column.parent !== undefined)?.parent;
    const table = this.tables.find((one) => one.name === parent?.table);
    if (table !== undefined && parent !== undefined) return { table, column: parent.column };
    for (const other of this.tables) {
      const primary = primaryOf(other);
      if (other === own || primary === undefined || hasGenericName(primary) || primary.parent !== undefined) continue;
      if (normalise(primary.name) === normalise(name)) return { table: other, column: primary.name };
    }
    return undefined;
  }

  /** Whether two fields are names for the same foreign key. */
  isSameColumn(kind: string, name: string, other: string): boolean {
    const has = (column: Column, field: string): boolean =>
      namesOf(column).some((one) => normalise(one) === normalise(field));
    return this.tableOf(kind)?.columns.some((column) => has(column, name) && has(column, other)) === true;
  }

  /** Returns the known resources that are rows of a table. The API may have another name for them. */
  rowsOf(table: Table, pool: Pool): Entity[] {
    const named = pool.all(stem(table.name));
    if (named.some(({ origin }) => origin !== 'seen')) return named;
    const primary = primaryOf(table);
    const columns = new Set(table.columns.map(({ name }) => normalise(name)));
    const isRow = ({ kind, fields }: Entity): boolean => {
      if (primary !== undefined && this.keyNames.get(kind) === normalise(primary.name)) return true;
      const shared = [...fields.keys()].filter((name) => columns.has(name)).length;
      return this.tableOf(kind) === undefined && shared > 2 && shared >= MIN_OVERLAP * fields.size;
    };
    const found = [...new Set([...named, ...pool.everything().filter(isRow)])];
    return found.length > 0 ? found : pool.similar(stem(table.name));
  }

  /** Returns the kind of resource whose key has this name. */
  kindWithKey(name: string): string | undefined {
    const key = normalise(name);
    return /^(code|key|number|no|ref|reference)$/.test(key)
      ? undefined
      : [...this.keyNames].find(([, known]) => known === key)?.[0];
  }

  /** Whether data has a primary key with a name of its own, such as `order_no`, and so is no envelope. */
  hasKey(data: Fields): boolean {
    const names = Object.keys(data).flatMap((name) => (isId(data[name]) ? normalise(name) : []));
    return this.tables.map(primaryOf).some((one) => one && !hasGenericName(one) && names.includes(normalise(one.name)));
  }

  /** Adds an `id` to the data of a resource whose key has another name. `sent` is the body that created it. */
  withId(kind: string, data: Fields, sent: Fields = {}): Fields {
    const names = Object.keys(data).filter((name) => isId(data[name]));
    if (names.some((name) => ['', kind].includes(referredKind(name) ?? '-'))) return data;
    const own = this.tableOf(kind);
    const primaries = (own ? [own] : this.tables).map(primaryOf).filter((one) => one && (own || !hasGenericName(one)));
    const likely = names.filter((name) => {
      const words = snakeCase(name);
      return KEY_WORD.test(words) && !NOT_A_KEY.test(words) && referredKind(name) === undefined;
    });
    const key =
      names.find((name) => normalise(name) === this.keyNames.get(kind)) ??
      names.find((name) => primaries.some((one) => normalise(one?.name ?? '') === normalise(name))) ??
      // An envelope such as `{ code: 0, message: 'ok' }` has no key.
      [...likely.filter((name) => !(name in sent) && name !== 'code'), ...likely.filter((name) => name in sent)][0];
    if (key === undefined) return data;
    this.keyNames.set(kind, normalise(key));
    return { ...data, id: data[key] };
  }

  /**
   * Returns the operation with the columns of its table as its body, if the document does not describe the body. NestJS
   * describes an array of objects as one of strings. `variant` selects the spelling, and sometimes the document's body.
   */
  described({ operation, kind, creates, deletes, isItem }: Route, variant: number): ApiOperation {
    const { body, method } = operation;
    const table = this.tableOf(kind);
    if (table === undefined || method === 'GET' || deletes || !(creates || isItem) || variant % 3 === 2)
      return operation;
    const schema = flatten(body?.schema);
    const isList = typeOf(schema) === 'array';
    const item = isList ? flatten(schema.items) : schema;
    const isVague =
      propertiesOf(item).length === 0 && (isList || schema.type === undefined || schema.type === 'object');
    const isOpen = schema[OPEN_BODY] === true;
    if (!(isVague || isOpen) || (isList && !creates) || body?.type.includes('json') === false) return operation;
    const known = propertiesOf(item).map(({ name }) => subjectOf(name));
    // A query builder rejects a field that is no column, so other names for a foreign key come later.
    const fieldsOf = (column: Column): string[] =>
      known.includes(subjectOf(column.name)) ? [] : isOpen && variant < 3 ? [column.name] : namesOf(column);
    const columns = table.columns.filter(
      ({ name, isPrimary, isRequired }) => !SET_BY_SERVER.test(name) && (!isPrimary || (isRequired && name !== 'id')),
    );
    const spell = (name: string): string => (variant % 3 === 0 ? camelCase(name) : name);
    const required = columns.filter((one) => one.isRequired || one.parent !== undefined).flatMap(fieldsOf);
    const properties = columns.flatMap((column) =>
      fieldsOf(column).map((name) => [spell(name), column.schema] as const),
    );
    const row = { type: 'object', properties: Object.fromEntries(properties), required: required.map(spell) };
    const whole = isList ? { type: 'array', items: row } : isOpen ? { allOf: [row, item] } : row;
    return { ...operation, body: { type: 'application/json', schema: whole } };
  }

  /** Notes the table into which a kind of resource is inserted, unless a table has the name of that kind. */
  assign(kind: string, table: Table): void {
    this.assigned.set(kind, table);
  }

  tableOf(kind: string): Table | undefined {
    const names = this.tables.map(({ name }) => stem(name.replace(/^(tbl?|t)_|_?(entity|table|model)$/gi, '')));
    return this.tables[names.indexOf(kind)] ?? this.assigned.get(kind);
  }
}
