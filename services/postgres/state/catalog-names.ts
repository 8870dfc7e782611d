/** Resolves the names in SQL by the catalog: partitions, views, tables outside the schema public, and functions. */
import { WITHOUT_CATALOG, type Names } from '../sql/access.ts';
import { DATA_FUNCTIONS, RELATIONS } from './catalog.ts';
import type { Run } from './tracked-database.ts';

/** The search path of a session is unknown, so a name without a schema stands for that name in each schema. */
export function catalogNames(run: Run, shown: (table: string) => string): Names {
  const relations = new Map<string, { readonly schema: string; readonly table: string }[]>();
  for (const [name, schema, table] of run(RELATIONS) as [string, string, string][])
    relations.set(name, [...(relations.get(name) ?? []), { schema, table }]);
  const functions = new Set(run(DATA_FUNCTIONS).flat());
  return {
    tablesOf(relation) {
      const { name, schema } = relation;
      const found = relations.get(name)?.filter((one) => schema === undefined || one.schema === schema) ?? [];
      return found.length === 0 ? WITHOUT_CATALOG.tablesOf(relation) : found.map(({ table }) => shown(table));
    },
    usesData: ({ schema, name }) => schema === 'pg_temp' || functions.has(name),
  };
}
