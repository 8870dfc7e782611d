/** Checkpoints and crash recovery for the B+ tree. */
import { CallError } from '../../sim/index.ts';
import { EMPTY_TREE, FIRST_PAGES, TreeChange } from './btree-change.ts';
import type { Page } from './btree-pages.ts';
import {
  CHECKPOINT,
  DOUBLE,
  pageFile,
  pageReader,
  type BtreeRecord,
  type BtreeSettings,
  type BtreeState,
  type Checkpoint,
  type Writing,
} from './btree-state.ts';
import { isDamaged, readCurrent, writeCurrent } from './current-record.ts';
import type { EngineDisk, EngineHost, EngineWork } from './engine.ts';
import { beginSegment, dropSegments, recoverLog, settleLog } from './write-ahead-log.ts';

type Host = EngineHost<BtreeState>;

const FIRST_CHECKPOINT: Checkpoint = { serial: 0, tree: EMPTY_TREE, log: { segment: 1, after: 0 } };

/** Recovers the state from disk: loads the last checkpoint and replays the log. */
export function recovered(disk: Pick<EngineDisk, 'read' | 'log' | 'damage'>, settings: BtreeSettings): BtreeState {
  const checkpoint = readCurrent<Checkpoint>(disk, CHECKPOINT) ?? FIRST_CHECKPOINT;
  const writing = begunCheckpoint(disk, checkpoint, settings);
  const { tree, log } = writing ?? checkpoint;
  const found = recoverLog<BtreeRecord>(disk, log, settings.recovery);
  // The first image of a page is the one from the checkpoint. An empty database has no pages on disk, so it uses
  // constants.
  const images = new Map<number, Page>(checkpoint.serial === 0 && writing === undefined ? FIRST_PAGES : []);
  for (const record of found.records)
    for (const [page, contents] of record.images ?? []) if (!images.has(page)) images.set(page, contents);
  const state: BtreeState = {
    tree,
    pool: new Map([...(writing?.pages ?? []), ...images]),
    changed: new Set(images.keys()),
    checkpoint,
    writing,
    // The doublewrite copies may now be the only intact ones.
    mayOverwrite: writing !== undefined,
    log: { ...found.end },
    kept: found.kept,
    reads: 0,
    work: { put: 0, written: 0, gets: 0 },
  };
  const isCut = found.kept === 0 && (checkpoint.serial > 0 || isDamaged(disk, CHECKPOINT));
  const refused = isCut && settings.recovery !== 'skip-damaged' ? 'the beginning of the log is damaged' : found.refused;
  if (refused !== undefined) return { ...state, refused };
  try {
    for (const { changes } of found.records) {
      const change = new TreeChange(pageReader(state, disk), state.tree, settings);
      install(state, change.make(changes.map(([key, value]) => [key, value])));
    }
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return { ...state, refused: error.message };
  }
  return state;
}

/** Installs changed pages in the buffer pool and marks them dirty. */
export function install(state: BtreeState, { pages, tree }: TreeChange): void {
  state.tree = tree;
  for (const [page, contents] of pages) {
    state.pool.delete(page);
    if (contents !== null) state.pool.set(page, contents);
    state.changed.add(page);
  }
}

/**
 * Returns the interrupted checkpoint, if all its pages are in the doublewrite buffer. The pages in their final
 * locations may be torn.
 */
function begunCheckpoint(
  disk: Pick<EngineDisk, 'read' | 'log'>,
  { serial }: Checkpoint,
  { protection }: BtreeSettings,
): Writing | undefined {
  const begun = protection === 'double-write' ? disk.read<Writing>(DOUBLE) : undefined;
  if (begun?.serial !== serial + 1) return undefined;
  // If its log segment is missing, the checkpoint was not durable yet and no page was overwritten.
  return recoverLog(disk as EngineDisk, begun.log).kept > 0 ? begun : undefined;
}

/** Removes files left over from work that a crash interrupted, and prepares the log for appends. */
export function* settle(host: Host): EngineWork {
  const { state, disk } = host;
  if (state.writing === undefined) disk.remove(DOUBLE);
  yield* settleLog(host, { end: state.log, kept: state.kept }, (end) => {
    host.update((now) => void (now.log = end));
  });
}

/** Writes all dirty pages to disk, so that the older log segments can be deleted. */
export function* checkpoint(host: Host, settings: BtreeSettings): EngineWork {
  const { disk } = host;
  if (host.state.writing === undefined) {
    yield 'sync';
    host.update((state) => {
      beginSegment(disk, state.log);
      const pages = [...state.changed]
        .filter((page) => state.pool.has(page))
        .map((page) => [page, state.pool.get(page) as Page] as const);
      const { segment, last } = state.log;
      state.writing = { serial: state.checkpoint.serial + 1, tree: state.tree, log: { segment, after: last }, pages };
      state.changed = new Set();
    });
  }
  const writing = host.state.writing as Writing;
  if (!host.state.mayOverwrite) {
    if (settings.protection === 'double-write') {
      disk.write(DOUBLE, writing);
      yield writing.pages.length;
    }
    // WAL rule: these pages may contain unsynced changes, which must be durable in the log before the pages are
    // written.
    yield 'sync';
    host.update((state) => void (state.mayOverwrite = true));
  }
  for (const [page, contents] of writing.pages) disk.write(pageFile(page), contents);
  yield writing.pages.length;
  yield 'sync';
  const { serial, tree, log } = writing;
  const before = host.state.checkpoint;
  writeCurrent(disk, CHECKPOINT, { serial, tree, log } satisfies Checkpoint);
  yield 'sync';
  host.update((state) => {
    state.checkpoint = { serial, tree, log };
    state.writing = undefined;
    state.mayOverwrite = false;
    const copies = settings.protection === 'double-write' ? 2 : 1;
    for (const [, { keys }] of writing.pages) state.work.written += copies * keys.length;
  });
  dropSegments(disk, before.log.segment, log.segment);
}
