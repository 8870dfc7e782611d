/** The on-disk SSTables of a Dynamo-style node, and the manifest that lists the live ones. */
import type { DiskView } from '../../sim/index.ts';
import { copyToWriteFirst, readTwin, writeTwin, type Copies } from './twin-record.ts';
import { sortedTable, type SortedTable } from './sorted-table.ts';
import {
  type CellSettings,
  noTables,
  type CellContext,
  type Recovered,
  type SortedCell,
  type Tables,
} from './cell-state.ts';

/** The list of the live files on disk. It is replaced as a whole. */
interface Manifest {
  readonly serial: number;
  /** The serial numbers of the SSTables, newest first. */
  readonly sorted: readonly number[];
  readonly segments: Tables['segments'];
  /** The highest SSTable serial number used so far. */
  readonly table: number;
}

/** A row in an SSTable file. A null value is a tombstone. */
interface Row {
  readonly key: string;
  readonly value: { readonly cell: unknown } | null;
}

const MANIFEST: Copies = ['manifest-a', 'manifest-b'];

export const tableFile = (serial: number): string => `sorted-${serial}`;

/**
 * Writes the manifest, which is durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function writeManifest(
  sorted: readonly { readonly serial: number }[],
  segments: Tables['segments'],
  ctx: CellContext,
): void {
  const { serials, copyFirst } = ctx.state;
  const manifest: Manifest = {
    serial: ctx.update((state) => ++state.serials.manifest),
    sorted: sorted.map(({ serial }) => serial),
    segments,
    table: serials.table,
  };
  writeTwin(ctx, MANIFEST, manifest, copyFirst);
}

/**
 * Writes an SSTable, which is durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function writeTable({ serial, keys, values }: SortedTable<SortedCell>, ctx: CellContext): void {
  const rows = keys.map((key, i): Row => ({ key, value: values[i] ? { cell: values[i].cell } : null }));
  ctx.disk.write(tableFile(serial), rows);
}

/**
 * Loads the SSTables that the manifest lists. An unreadable table is skipped and counted; anti-entropy restores its
 * data from other replicas. If the manifest is unreadable, the node is broken.
 */
export function recoveredSorted(
  disk: DiskView,
  { bloomBitsPerKey }: Pick<CellSettings, 'bloomBitsPerKey'>,
  ctx: CellContext,
): Recovered {
  const tables = noTables();
  const manifest = readTwin<Manifest>(disk, MANIFEST);
  if (manifest === 'none') return tables;
  if (manifest === 'damaged') return { ...tables, broken: true };
  const sorted = manifest.sorted.flatMap((serial) => {
    const rows = disk.read<readonly Row[]>(tableFile(serial));
    if (rows === undefined) ctx.count('damaged sorted tables');
    if (rows === undefined) return [];
    const cells = rows.map(({ key, value }) => [key, value && { ...value, record: 0, actor: '' }] as const);
    return [sortedTable<SortedCell>(serial, cells, { bitsPerKey: bloomBitsPerKey })];
  });
  return {
    ...tables,
    sorted,
    segments: manifest.segments,
    serials: { manifest: manifest.serial, table: manifest.table },
    copyFirst: copyToWriteFirst(disk, MANIFEST),
  };
}
