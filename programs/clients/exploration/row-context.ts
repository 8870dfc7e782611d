/** Collects what is needed to prepare rows for one user. */
import type { Keys } from '../openapi/keys.ts';
import { Pool, type Entity } from '../openapi/pool.ts';
import type { RightsContext } from '../rows/rights.ts';
import type { AccountRow } from '../rows/row-builder.ts';
import { RowStore } from '../rows/row-store.ts';
import { sourceOf } from '../rows/source-words.ts';
import type { Session } from '../sessions/session.ts';
import { loginStatements } from './account-writes.ts';
import { valueLike } from './fresh-values.ts';
import type { Visitor } from './visitor.ts';

/** The account is the row that a sign-up or a login has stored or found by the user's name, and that most tables refer to. */
function accountOf({ shared, identity }: Session, { tables }: Keys): AccountRow | undefined {
  const uses = loginStatements(shared)
    .flatMap((statement) => statement.columnValues())
    .filter(({ value }) => value === identity.email || value === identity.username)
    .sort((a, b) => Number(b.value === identity.email) - Number(a.value === identity.email));
  const parents = tables.flatMap(({ columns }) => columns.flatMap(({ parent }) => parent?.table ?? []));
  const referencesTo = (name: string): number => parents.filter((one) => one === name).length;
  for (const table of tables.toSorted((a, b) => referencesTo(b.name) - referencesTo(a.name)))
    for (const { column, value } of uses.filter((one) => one.tables.includes(table.name))) {
      const where = { [column]: value };
      const [cells] = RowStore.of(shared.world).select(table.name, where);
      if (cells !== undefined) return { table, where, cells };
    }
  return undefined;
}

const accounts = new WeakMap<Visitor, AccountRow | undefined>();

/** Without `used`, the rows refer to no resource that a request has created. */
export function rowContextOf(visitor: Visitor, used?: readonly Entity[]): RightsContext {
  const session = visitor.openSessions[0] as Session;
  const { world, knowledge, transport } = session.shared;
  const keys = knowledge.keys as Keys;
  if (!accounts.has(visitor)) accounts.set(visitor, accountOf(session, keys));
  let source: string | undefined;
  return {
    store: RowStore.of(world),
    keys,
    pool: (used && visitor.pool) ?? new Pool(),
    account: accounts.get(visitor),
    used: used ?? [],
    date: transport.date,
    generate: (sample) => valueLike(sample, 0, session.random),
    get source() {
      return (source ??= sourceOf(world));
    },
  };
}
