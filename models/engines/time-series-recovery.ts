/** Crash recovery for the time-series engine. */
import { isDamaged, readCurrent } from './current-record.ts';
import type { EngineDisk, EngineHost, EngineWork } from './engine.ts';
import { sampleChange } from './time-series-key.ts';
import {
  applyChange,
  blockFile,
  FIRST_MANIFEST,
  MANIFEST,
  type Block,
  type BlockManifest,
  type TimeSeriesSettings,
  type TimeSeriesState,
} from './time-series-state.ts';
import { dropSegments, recoverLog, settleLog, type LoggedChange } from './write-ahead-log.ts';

/** Recovers the state from the manifest, the blocks and the WAL. */
export function recovered(
  disk: Pick<EngineDisk, 'read' | 'log' | 'damage'>,
  { recovery }: TimeSeriesSettings,
): TimeSeriesState {
  const manifest = readCurrent<BlockManifest>(disk, MANIFEST) ?? FIRST_MANIFEST;
  const read = manifest.blocks.map((file) => disk.read<Block>(blockFile(file)));
  const lost = manifest.blocks.filter((_, i) => read[i] === undefined);
  const found = recoverLog<readonly LoggedChange[]>(disk, manifest.log, recovery);
  const state: TimeSeriesState = {
    head: new Map(),
    frozen: undefined,
    blocks: read.filter((block) => block !== undefined),
    cut: manifest.cut,
    // This is a lower bound. Replaying the log finds any newer sample.
    newest: manifest.cut - 1,
    since: manifest.log,
    log: { ...found.end },
    kept: found.kept,
    manifest,
    reads: 0,
    work: { put: 0, written: 0, gets: 0 },
  };
  for (const changes of found.records) for (const [key, value] of changes) applyChange(state, sampleChange(key, value));
  // The first log segment was durable before the manifest referred to it, so its absence means corruption.
  const isCut = found.kept === 0 && (manifest.serial > 0 || isDamaged(disk, MANIFEST)) && recovery !== 'skip-damaged';
  const refused =
    lost.length > 0
      ? `damaged: ${lost.map(blockFile).join(', ')}`
      : isCut
        ? 'the beginning of the log is damaged'
        : found.refused;
  return refused === undefined ? state : { ...state, refused };
}

/** Removes files left over from work that a crash interrupted, and prepares the log for appends. */
export function* settle(host: EngineHost<TimeSeriesState>): EngineWork {
  const { state, disk } = host;
  const { blocks, segment } = state.manifest.dropped;
  for (const file of blocks) disk.remove(blockFile(file));
  dropSegments(disk, segment, state.manifest.log.segment);
  yield* settleLog(host, { end: state.log, kept: state.kept }, (end) => {
    host.update((now) => void (now.log = end));
  });
}
