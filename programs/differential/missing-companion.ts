/**
 * Orrery prepares a row with its parents, but the application may create each one together with a child row. A request
 * that locks or updates that child then protects nothing, through no fault of the application.
 */
import { isRecord } from '../../sim/base/objects.ts';
import { databasesIn } from '../clients/load/databases.ts';
import { tablesOf } from '../clients/openapi/catalogue.ts';
import { insertsInto, lookupsIn } from '../clients/rows/lookups.ts';
import type { LoggedStatement } from '../os/base/logged-statement.ts';
import type { Finding } from './findings.ts';
import type { Lab } from './lab.ts';
import type { Script } from './plan.ts';
import { excuseOf } from './rules.ts';

const LOCKS = /\bfor\s+(?:no\s+key\s+|key\s+)?(?:update|share)\b/i;

/** Returns the tables of the rows that are inserted, including those that other rows refer to. */
const insertedBy = (row: unknown): string[] =>
  isRecord(row)
    ? [
        ...('insert' in row && typeof row['table'] === 'string' ? [row['table']] : []),
        ...Object.values(row).flatMap(insertedBy),
      ]
    : [];

/** Returns the excuse for a difference, if the `statements` of its script have missed the child of a prepared row. */
export function missingCompanion(
  lab: Lab,
  { setup, a, b }: Script,
  statements: readonly LoggedStatement[],
): Finding['excuse'] {
  const prepared = [...setup, a, b]
    .flatMap((step) => (typeof step === 'object' ? (step.rows ?? []) : []))
    .flatMap(insertedBy);
  if (prepared.length === 0) return undefined;
  const tables = databasesIn(lab.world).flatMap(tablesOf);
  for (const statement of statements) {
    const isLock = LOCKS.test(statement.sql);
    if (statement.hasRows || !(isLock || /^\s*update\b/i.test(statement.sql))) continue;
    for (const { table, conditions } of lookupsIn([statement], tables)) {
      // An update may rightly find none of many children, and a request may insert the child that it has missed.
      const parent = table.columns.find(
        (one) =>
          one.name in conditions &&
          prepared.includes(one.parent?.table ?? '') &&
          (isLock || one.isUnique || one.isPrimary),
      )?.parent?.table;
      if (parent === undefined || prepared.includes(table.name) || statements.some((one) => insertsInto(one, table)))
        continue;
      const reason = `the row that Orrery inserted into ${parent} has none in ${table.name}, which the request ${isLock ? 'locks' : 'updates'}`;
      return excuseOf([{ name: 'missing-companion', reason }]);
    }
  }
  return undefined;
}
