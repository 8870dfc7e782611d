/** Finds the SQL files that the option `migrations` names, in the order in which they run. */
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { ConfigError } from '../../sim/index.ts';
import { hostFiles, withoutBom } from '../../programs/node/project/file-view.ts';
import type { Migration } from './bridge/migrate.ts';
import type { PostgresMigration } from './options.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';

export interface MigrationFile extends Migration {
  readonly digest: string;
}

/** The start of the part that undoes a migration, for dbmate, goose, sql-migrate and node-pg-migrate. */
const DOWN_SECTION = /^--[- ]*(migrate:down|\+(goose|migrate) down|down migration)/im;
/** The files that undo a migration. Flyway's start with U. */
const DOWN_FILE = /(^|[._-])(down|undo)\.sql$|\.undo\.|^U\d[\d._]*__/;
/** It ends a statement of drizzle, even without a semicolon. */
const BREAKPOINT = /--> statement-breakpoint$/gm;

const EXPECTED = 'an SQL file, or a folder with SQL files or with the migrations of Prisma or drizzle';

/** @throws ConfigError if a path has no migrations. */
export const migrationFiles = (paths: readonly string[], folder: string, where: string): MigrationFile[] =>
  paths.flatMap((given) => {
    const found = filesAt(resolve(folder, given));
    const missing = found.find(({ path }) => !hostFiles.isFile(path));
    if (found.length === 0 || missing !== undefined)
      throw new ConfigError(
        where,
        missing ? relative(folder, missing.path) : given,
        `${EXPECTED}, relative to ${resolve(folder)}`,
      );
    return found.map(({ path, record = '' }) => {
      const file = pathFrom(folder, path);
      const [sql = ''] = withoutBom(hostFiles.read(path)).split(DOWN_SECTION, 1);
      if (sql.includes('\0'))
        throw new ConfigError(where, file, 'SQL text in UTF-8. Create a dump with pg_dump --format=plain');
      return { file, sql: sql.replace(BREAKPOINT, ';') + record, digest: hostFiles.digest(path) };
    });
  });

/** Returns the files and statements of the option `migrations`. Those that are not files have an empty digest. */
export const migrationsOf = (given: readonly PostgresMigration[], folder: string, where: string): MigrationFile[] =>
  given.flatMap(({ database, path, sql = '' }, i) => {
    const found =
      path === undefined ? [{ file: `migrations[${i}].sql`, sql, digest: '' }] : migrationFiles([path], folder, where);
    return found.map((one) => (database === undefined ? one : { ...one, database }));
  });

interface Found {
  readonly path: string;
  /** The SQL with which the migration tool records that it has run the file. */
  readonly record?: string;
}

/** Numbers sort by value. As in Flyway, `V1__a` precedes `V1.1__b`, and the repeatable `R__c` follows both. */
const sortKey = (name: string): string =>
  name
    .replace(/^R__/, '~')
    .replace(/^(V[\d._]+?)__/, '$1 ')
    .replace(/\d+/g, (digits) => digits.padStart(20, '0'));

function filesAt(path: string): Found[] {
  if (hostFiles.kind(path) !== 'folder') return [{ path }];
  const journal = join(path, 'meta', '_journal.json');
  if (hostFiles.isFile(journal)) return drizzleFiles(path, journal);
  // Prisma's folder can also have queries and seeds.
  if (hostFiles.kind(join(path, 'migrations')) === 'folder') return filesAt(join(path, 'migrations'));
  return readdirSync(path)
    .sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))
    .flatMap((name) => {
      if (name.endsWith('.sql')) return DOWN_FILE.test(name) ? [] : [join(path, name)];
      return ['migration.sql', 'up.sql'].map((file) => join(path, name, file)).filter((file) => hostFiles.isFile(file));
    })
    .map((file) => ({ path: file }));
}

/** The migrations are recorded as drizzle does, so that an application's own `migrate()` skips them. */
function drizzleFiles(folder: string, journal: string): Found[] {
  const { entries = [] } = JSON.parse(hostFiles.read(journal)) as { entries?: { tag: string; when: number }[] };
  return entries.map(({ tag, when }) => {
    const path = join(folder, `${tag}.sql`);
    const hash = createHash('sha256')
      .update(hostFiles.isFile(path) ? hostFiles.read(path) : '')
      .digest('hex');
    const record = `
;create schema if not exists drizzle;
create table if not exists drizzle.__drizzle_migrations (id serial primary key, hash text not null, created_at bigint);
insert into drizzle.__drizzle_migrations (hash, created_at) values ('${hash}', ${Number(when)})`;
    return { path, record };
  });
}
