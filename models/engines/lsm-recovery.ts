/** Crash recovery for the LSM tree. */
import { sortedTable } from '../storage/sorted-table.ts';
import { isDamaged, readCurrent } from './current-record.ts';
import type { EngineDisk, EngineHost, EngineWork } from './engine.ts';
import {
  FIRST_MANIFEST,
  MANIFEST,
  applyRecord,
  tableFile,
  type LsmRecord,
  type LsmState,
  type Manifest,
  type StoredTable,
} from './lsm-state.ts';
import { withFilters, type LsmSettings } from './lsm-background.ts';
import { dropSegments, recoverLog, settleLog } from './write-ahead-log.ts';

/** Recovers the state from the manifest, the SSTables and the WAL. */
export function recovered(disk: Pick<EngineDisk, 'read' | 'log' | 'damage'>, settings: LsmSettings): LsmState {
  const manifest = readCurrent<Manifest>(disk, MANIFEST) ?? FIRST_MANIFEST;
  const lost: string[] = [];
  const stored = manifest.levels.map((tables) =>
    tables.map((table) => {
      const found = disk.read<StoredTable>(tableFile(table));
      if (found === undefined) lost.push(tableFile(table));
      return { table, ...(found !== undefined && 'removed' in found ? found : { rows: found ?? [] }) };
    }),
  );
  const levels = stored.map((tables) =>
    tables.map(({ table, rows, ...rest }) => ({
      ...sortedTable(table, rows, { bitsPerKey: settings.bitsPerKey }),
      ...rest,
    })),
  );
  const found = recoverLog<LsmRecord>(disk, manifest.log, settings.recovery);
  const recent: Pick<LsmState, 'memory' | 'removed'> = { memory: new Map() };
  for (const record of found.records) applyRecord(recent, record);
  const state: LsmState = {
    ...recent,
    frozen: undefined,
    levels: withFilters(levels, settings),
    cached: new Set(),
    since: manifest.log,
    log: { ...found.end },
    kept: found.kept,
    manifest,
    table: manifest.table,
    reads: 0,
    work: { put: 0, written: 0, gets: 0 },
  };
  // The first log segment was durable before the manifest referred to it, so its absence means corruption.
  const isCut =
    found.kept === 0 && (manifest.serial > 0 || isDamaged(disk, MANIFEST)) && settings.recovery !== 'skip-damaged';
  const refused =
    lost.length > 0 ? `damaged: ${lost.join(', ')}` : isCut ? 'the beginning of the log is damaged' : found.refused;
  return refused === undefined ? state : { ...state, refused };
}

/** Removes files left over from work that a crash interrupted, and prepares the log for appends. */
export function* settle(host: EngineHost<LsmState>): EngineWork {
  const { state, disk } = host;
  const { tables, segment } = state.manifest.dropped;
  for (const table of tables) disk.remove(tableFile(table));
  dropSegments(disk, segment, state.manifest.log.segment);
  yield* settleLog(host, { end: state.log, kept: state.kept }, (end) => {
    host.update((now) => void (now.log = end));
  });
}
