/** Follows the names in SQL through the catalog, to all tables that a statement can use. */
import { tablesByName, type Names } from '../sql/access.ts';
import { bodyUses, type QualifiedName, type TableUses, type WriteEvent } from '../sql/table-uses.ts';
import { RELATIONS, ROUTINES, type Relation, type Routine } from './dependencies.ts';
import type { Run } from './tracked-database.ts';

interface Catalog {
  readonly relations: ReadonlyMap<string, readonly Relation[]>;
  readonly routines: ReadonlyMap<string, readonly Routine[]>;
  readonly byOid: ReadonlyMap<string, Relation>;
  usesOf(body: string): TableUses;
}

/** The search path of a session is unknown, so a name without a schema stands for that name in each schema. */
const find = <T extends QualifiedName>(all: ReadonlyMap<string, readonly T[]>, { schema, name }: QualifiedName): T[] =>
  all.get(name)?.filter((one) => schema === undefined || one.schema === schema) ?? [];

/** Collects the tables of one statement. */
class Traversal {
  readonly reads = new Set<string>();
  readonly writes = new Set<string>();
  isOpaque = false;
  /** Whether stored code may read a table. */
  hasIndirectReads = false;
  readonly #catalog: Catalog;
  readonly #visited = new Set<string>();

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  add(uses: TableUses): void {
    const { relations, routines } = this.#catalog;
    for (const name of uses.reads) for (const relation of find(relations, name)) this.#read(relation);
    for (const target of uses.writes)
      for (const relation of find(relations, target))
        for (const event of target.events) this.#write(relation, event, uses.assigned);
    for (const name of uses.functions) {
      if (name.schema === 'pg_temp') this.isOpaque = true;
      for (const { body } of find(routines, name)) this.#run(body);
    }
  }

  #isFirstVisit(...key: unknown[]): boolean {
    const { size } = this.#visited;
    return this.#visited.add(JSON.stringify(key)).size > size;
  }

  #run(body: string | null): void {
    if (!this.#isFirstVisit(body)) return;
    const uses = body === null ? undefined : this.#catalog.usesOf(body);
    if (uses === undefined || uses.isOpaque) this.isOpaque = this.hasIndirectReads = true;
    if (uses === undefined) return;
    this.hasIndirectReads ||= uses.reads.some((name) => find(this.#catalog.relations, name).length > 0);
    this.add(uses);
  }

  #read(relation: Relation | undefined): void {
    if (relation === undefined || !this.#isFirstVisit(relation.oid, 'select')) return;
    if (relation.view === null) this.reads.add(relation.table);
    else this.#run(relation.view);
    for (const { event, body } of relation.hooks) if (event === 'select') this.#run(body);
    for (const child of relation.children) this.#read(this.#catalog.byOid.get(child));
  }

  #write(relation: Relation | undefined, event: WriteEvent, assigned: TableUses['assigned']): void {
    if (relation === undefined || !this.#isFirstVisit(relation.oid, event, assigned)) return;
    const { relations, byOid, usesOf } = this.#catalog;
    const hooks = relation.hooks.filter((hook) => hook.event === event);
    for (const { body } of hooks) this.#run(body);
    if (relation.view === null) this.writes.add(relation.table);
    else if (!hooks.some(({ isInstead }) => isInstead))
      for (const name of usesOf(relation.view).reads)
        for (const source of find(relations, name)) this.#write(source, event, undefined);
    if (event !== 'insert' || relation.isPartitioned)
      for (const child of relation.children) this.#write(byOid.get(child), event, assigned);
    for (const { oid, onDelete, onUpdate, columns, referenced } of relation.referrers) {
      const changesKey = event === 'update' && referenced.some((column) => assigned?.includes(column) ?? true);
      const action = event === 'delete' ? onDelete : changesKey ? onUpdate : 'a';
      // Without CASCADE, a TRUNCATE fails unless it names these tables too.
      if (event === 'truncate' || (event === 'delete' && action === 'c')) this.#write(byOid.get(oid), event, []);
      else if ('cnd'.includes(action)) this.#write(byOid.get(oid), 'update', columns);
    }
  }
}

export function catalogNames(run: Run, shown: (table: string) => string): Names {
  const read = <T>(sql: string): T[] => run(sql).map(([json]) => JSON.parse(json as string) as T);
  const relations = read<Relation>(RELATIONS);
  const parsed = new Map<string, TableUses>();
  const catalog: Catalog = {
    relations: Map.groupBy(relations, ({ name }) => name),
    routines: Map.groupBy(read<Routine>(ROUTINES), ({ name }) => name),
    byOid: new Map(relations.map((relation) => [relation.oid, relation])),
    usesOf(body) {
      if (!parsed.has(body)) parsed.set(body, bodyUses(body));
      return parsed.get(body) as TableUses;
    },
  };
  const unknown = (names: readonly QualifiedName[]): string[] =>
    names.filter((name) => find(catalog.relations, name).length === 0).flatMap(tablesByName);
  return {
    resolve(uses) {
      const found = new Traversal(catalog);
      found.add(uses);
      const isUnknownCall = uses.procedure !== undefined && find(catalog.routines, uses.procedure).length === 0;
      return {
        reads: [...Array.from(found.reads, shown), ...unknown(uses.reads)],
        writes: [...Array.from(found.writes, shown), ...unknown(uses.writes)],
        isOpaque: found.isOpaque || isUnknownCall,
        hasIndirectReads: found.hasIndirectReads || isUnknownCall,
      };
    },
  };
}
