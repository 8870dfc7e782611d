/** SQLite on the simulated disk, for `node:sqlite`, better-sqlite3 and sqlite3. */
import type { Feature, Thread } from '../runtime/thread.ts';
import { betterSqlite3Addon } from './better-sqlite3.ts';
import { nodeSqlite } from './node-sqlite.ts';
import { sqlite3Addon } from './sqlite3.ts';
import { Vfs } from './vfs.ts';

export function sqliteFeature(thread: Thread): Feature {
  let created: Vfs | undefined;
  const vfs = (): Vfs => (created ??= new Vfs(thread));
  return {
    modules: { sqlite: () => nodeSqlite(vfs) },
    addons: {
      'better_sqlite3.node': () => betterSqlite3Addon(vfs),
      'node_sqlite3.node': () => sqlite3Addon(thread, vfs),
    },
  };
}
