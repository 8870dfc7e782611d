/** PostgreSQL as a service for `machines()`. */
import { join, resolve } from 'node:path';
import { ConfigError } from '../../sim/index.ts';
import { findOptional } from '../base/packages.ts';
import type { Service, ServicePlace } from '../base/service.ts';
import { EngineFailure } from './bridge/bridge.ts';
import { prepareEngine, type EngineOrder } from './bridge/pool.ts';
import { findBinaries, isSupported, OLDEST_VERSION } from './cluster/binaries.ts';
import type { EngineConfig } from './engine/engine.ts';
import { handleOf, type PostgresHandle } from './handle/handle.ts';
import { migrationFiles } from './migration-files.ts';
import { checkPostgresOptions, type PostgresOptions } from './options.ts';
import { Database } from './server/database.ts';
import { Server } from './server/server.ts';

/**
 * A PostgreSQL server on port 5432. A real PostgreSQL executes the SQL, while time, timeouts, random numbers and process
 * ids come from the simulation.
 * @example machines(world, { db: postgres({ migrations: 'schema.sql' }), api: { main: 'api.js' } })
 */
export function postgres(options: PostgresOptions = {}): Service<PostgresHandle> {
  const checked = checkPostgresOptions(options);
  return {
    product: 'postgres',
    deploy(place) {
      const { name, folder, epoch } = place;
      const config = { ...checked.config, ...chooseEngine(options, place) };
      const migrations = migrationFiles(checked.migrations, folder, `machines.${name}.migrations`);
      const key = JSON.stringify([
        name,
        config,
        epoch,
        migrations.map(({ file, digest, sql }) => [file, digest, sql.length]),
      ]);
      const order = { name, key, blueprint: { config, migrations, epoch } };
      if (migrations.length > 0 || options.settings !== undefined) tryOut(order, options);
      const database = new Database(order);
      return {
        machines: {
          [name]: {
            node: options.node,
            start(host) {
              for (const { file, digest } of migrations) host.thread.machine.uses(file, digest);
              new Server(host, database).start();
            },
          },
        },
        handle: handleOf(database, place),
      };
    },
  };
}

/** Only the engine can find mistakes in migrations and settings. Its other failures become gaps when the run starts. */
function tryOut(order: EngineOrder, { settings }: PostgresOptions): void {
  try {
    prepareEngine(order);
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw error;
    if (settings !== undefined && error.message.startsWith('PostgreSQL did not start'))
      throw new ConfigError(`machines.${order.name}.settings`, settings, `valid settings. ${error.message}`);
  }
}

const INSTALL_SERVER = `Install PostgreSQL ${OLDEST_VERSION} or later (apt install postgresql, brew install postgresql)`;
const INSTALL_PGLITE = 'npm install --save-dev @electric-sql/pglite@0.6';

function chooseEngine(
  { binaries, engine }: PostgresOptions,
  { name, folder }: ServicePlace,
): Pick<EngineConfig, 'kind' | 'path'> {
  if (binaries !== undefined) {
    const path = [resolve(folder, binaries), join(resolve(folder, binaries), 'bin')].find(isSupported);
    if (path !== undefined) return { kind: 'server', path };
    throw new ConfigError(
      `machines.${name}.binaries`,
      binaries,
      `a folder with postgres and initdb, version ${OLDEST_VERSION} or later`,
    );
  }
  const server = engine === 'pglite' ? undefined : findBinaries();
  if (server !== undefined) return { kind: 'server', path: server };
  const embedded = engine === 'server' ? undefined : findOptional('@electric-sql/pglite', folder);
  if (embedded !== undefined) return { kind: 'pglite', path: embedded };
  const advice = {
    server: `${INSTALL_SERVER}, or name its folder in the option binaries`,
    pglite: `Run ${INSTALL_PGLITE}`,
    any: `${INSTALL_SERVER}, or the embedded engine: ${INSTALL_PGLITE}`,
  };
  throw new ConfigError(`machines.${name}.engine`, engine, `an installed engine. ${advice[engine ?? 'any']}`);
}
