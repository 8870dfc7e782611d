/** Lets load generators query and prepare the data during a run. */
import { ConfigError } from '../../../sim/index.ts';
import type { DatabaseRow, ReadableDatabase } from '../../../programs/clients/load/databases.ts';
import type { ServicePlace } from '../../../programs/hosting/service.ts';
import { StateUnavailable } from '../../../sim/check/final-state.ts';
import { quoteIdentifier } from '../../../sim/base/sql-quoting.ts';
import { ADMIN } from '../cluster/configuration.ts';
import { EngineFailure } from '../engine/failures.ts';
import { errorIn, messagesOf, textRows } from '../engine/wire.ts';
import type { Database } from '../server/database.ts';
import { ADMIN_SETTINGS } from './undo-log.ts';
import { seedSql } from '../virtual/install.ts';
import { handleOf } from '../handle/handle.ts';

export const DATABASE_NAMES =
  'select datname from pg_catalog.pg_database where datallowconn and not datistemplate order by 1';

/** Runs a statement as the application's account, so that foreign keys, triggers and the undo log apply. */
function execute(server: Database, place: ServicePlace, database: string, sql: string): DatabaseRow[] | undefined {
  if (server.config.kind === 'pglite' || server.host === undefined || !server.isRunning) return undefined;
  const login = { parameters: { ...ADMIN_SETTINGS, user: ADMIN, database }, password: undefined };
  const settings = `set local session_replication_role = origin; set local search_path = "$user", public;
    set local session authorization ${quoteIdentifier(server.config.user)};`;
  const now = place.epoch + place.now();
  try {
    const output = server.engine.call('administer', login, settings + sql, { transaction: now, statement: now, now });
    const messages = output && messagesOf(output);
    if (messages === undefined || errorIn(messages) !== undefined) return undefined;
    server.commits++;
    return textRows(messages).flatMap(([text]) => (text ? [JSON.parse(text) as DatabaseRow] : []));
  } catch (error) {
    if (error instanceof EngineFailure) return undefined;
    throw error;
  }
}

export function readableDatabases(database: Database, place: ServicePlace): ReadableDatabase[] {
  const queryOf =
    (name: string): ReadableDatabase['query'] =>
    (sql, values) => {
      // The handle would make a server that is down recover.
      if (!database.isRunning) return undefined;
      try {
        return handleOf(database, place, name).query<DatabaseRow>(sql, values);
      } catch (error) {
        if (error instanceof StateUnavailable || error instanceof ConfigError) return undefined;
        throw error;
      }
    };
  const names = (queryOf(database.config.database)(DATABASE_NAMES) ?? []).map((row) => row['datname'] as string);
  return names.map((name) => ({
    host: place.name,
    name,
    query: queryOf(name),
    execute: (sql, seed) => execute(database, place, name, `${seedSql(seed)}; ${sql}`),
  }));
}
