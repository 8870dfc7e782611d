/** The rows that an exploration has prepared, and the requests that depend on them. */
import type { PreparedRow } from '../../../sim/base/prepared-row.ts';
import type { LoggedStatement } from '../../os/base/logged-statement.ts';
import type { Table } from '../openapi/catalogue.ts';
import type { Entity } from '../openapi/pool.ts';
import type { Binding } from '../openapi/references.ts';
import { lookupsIn, repeatsLookup, type Lookup } from '../rows/lookups.ts';
import type { Visitor } from './visitor.ts';

export interface Preparation {
  readonly row: PreparedRow;
  /** The resources that the row refers to, and its generated values. */
  readonly bindings: readonly Binding[];
  readonly samples: readonly string[];
  /** Whether all users can share the row, as they do a seeded one. */
  readonly isShared?: boolean;
  /** A request depends on the row if this user sends it, if it names this resource, or if it repeats this lookup. */
  readonly user?: Visitor;
  readonly entity?: Entity;
  readonly lookup?: Lookup;
}

interface Use {
  readonly visitor: Visitor;
  readonly bindings: readonly Binding[];
  readonly statements: readonly LoggedStatement[];
}

/** The copies of a resource in the pools of other users share its fields. */
export const isPreparedBy = ({ entity }: Preparation, binding: Binding): boolean =>
  entity?.fields === binding.entity.fields;

/** Returns the preparations that a request depends on, directly or through other rows, in their original order. */
export function preparationsFor(use: Use, all: readonly Preparation[], tables: readonly Table[]): Preparation[] {
  const lookups = all.some(({ lookup }) => lookup) ? lookupsIn(use.statements, tables) : [];
  const needed: Preparation[] = [];
  for (const one of all.toReversed()) {
    const isNamed = [use, ...needed].some(({ bindings }) => bindings.some((binding) => isPreparedBy(one, binding)));
    const isRead = lookups.some((lookup) => one.lookup !== undefined && repeatsLookup(lookup, one.lookup));
    if (one.user === use.visitor || isNamed || isRead) needed.unshift(one);
  }
  return needed;
}
