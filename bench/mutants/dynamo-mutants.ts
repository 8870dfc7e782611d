/** Mutants of the Dynamo-style store. */
import type { Mutant } from './mutant.ts';

const PUT = 'models/dynamo/coordinate-put.ts';
const HAND_OFF = 'models/dynamo/hinted-handoff.ts';
const TABLES = 'models/storage/cell-tables.ts';
const SORTED = 'models/storage/sorted-cells.ts';
const LOGS = 'models/storage/commit-log.ts';
const SORTED_TABLE = 'models/storage/sorted-table.ts';
const DOTS = 'models/versioning/dotted-version-vectors.ts';
const LOST = { scenario: 'lost-cart-item-siblings', property: 'no acknowledged add is lost' } as const;
const DISKS = { scenario: 'lost-cart-item-siblings', property: 'acknowledged writes are on W replicas' } as const;

const RESTART = {
  scenario: 'lost-cart-item-siblings',
  property: 'a restart recovers all durable data',
} as const;

export const DYNAMO_MUTANTS: readonly Mutant[] = [
  {
    ...LOST,
    name: 'hint-deleted-before-delivered',
    bug: 'A node deletes a hint when the handoff starts, whether or not the owner accepts it.',
    file: HAND_OFF,
    find: '    for (const node of to) yield* deliver(',
    replace: '    forget();\n    for (const node of to) yield* deliver(',
    profile: 'partitions',
  },
  {
    ...LOST,
    name: 'clocks-merged-by-one-side',
    bug: "A new version's vector is the maximum of one side only: what its writer had read, without what the coordinator has.",
    file: DOTS,
    find: 'const known = joined(cell.seen, context);',
    replace: 'const known = context;',
    profile: 'partitions',
  },
  {
    ...DISKS,
    name: 'dynamo-write-quorum-off-by-one',
    bug: 'The coordinator waits for W − 1 copies, its own included.',
    file: PUT,
    find: 'Math.min(settings.writeQuorum, targets.length) - 1',
    replace: 'Math.min(settings.writeQuorum, targets.length) - 2',
    profile: 'network',
  },
  {
    ...DISKS,
    name: 'copy-acked-before-fsync',
    bug: 'A node acknowledges a copy before it is on its disk.',
    file: TABLES,
    find: '  // Sync even if nothing changed, because the existing version may not be durable yet.\n  yield* durable(settings, ctx);\n',
    replace: '',
    profile: 'crashes',
  },
  {
    ...LOST,
    name: 'repair-overwrites-newer',
    bug: 'A copy that is sent to a node replaces what it has instead of being merged with it.',
    file: TABLES,
    find: `  if (order === 'before' || order === 'equal') return;
  replace(state, owner, key, versioning.merge(known, copyOf(cell)), settings, ctx);`,
    replace: `  if (order === 'equal') return;
  replace(state, owner, key, copyOf(cell), settings, ctx);`,
    profile: 'partitions',
  },
  {
    ...LOST,
    name: 'actor-survives-a-crash',
    bug: 'A node counts under the same name after a restart, although it may have lost what it had counted.',
    file: PUT,
    find: '`${ctx.self.id}@${state.boot}.${++state.actors}`',
    replace: 'ctx.self.id',
    profile: 'partitions',
  },
  {
    ...RESTART,
    name: 'log-cut-before-the-flush',
    bug: 'Commit log segments are deleted when a flush starts, not when the sorted table is durable.',
    file: SORTED,
    find: '  const upTo = ctx.state.written;\n',
    replace:
      '  const upTo = ctx.state.written;\n  for (let segment = first; segment < last; segment++) ctx.disk.remove(segmentFile(segment));\n',
    profile: 'crashes',
  },
  {
    ...RESTART,
    name: 'one-segment-recovered',
    bug: 'After a crash in the middle of a flush only the latest segment of the commit log is read.',
    file: LOGS,
    find: 'let segment = segments.first; segment <=',
    replace: 'let segment = segments.last; segment <=',
    profile: 'crashes',
  },
  {
    ...RESTART,
    name: 'manifest-forgets-a-table',
    bug: 'A manifest names the new sorted table and not those before it.',
    file: SORTED,
    find: 'writeManifest([table, ...sorted], {',
    replace: 'writeManifest([table], {',
    profile: 'crashes',
  },
  {
    ...LOST,
    name: 'oldest-table-counts',
    bug: 'Sorted tables are read oldest first, so newer versions are hidden.',
    file: SORTED_TABLE,
    find: 'for (const table of tables) {',
    replace: 'for (const table of tables.toReversed()) {',
    profile: 'crashes',
  },
  {
    ...LOST,
    name: 'filter-lacks-a-key',
    bug: "A sorted table's Bloom filter is made without the first of its keys.",
    file: SORTED_TABLE,
    find: 'filter: bloomFilter(keys, options)',
    replace: 'filter: bloomFilter(keys.slice(1), options)',
    profile: 'crashes',
  },
];
