/** The in-memory and on-disk state of a B+ tree. */
import { reject } from '../../sim/index.ts';
import type { BtreeShape } from './btree-change.ts';
import type { Page, PageReader, Tree } from './btree-pages.ts';
import type { EngineDisk, EngineState } from './engine.ts';
import type { LoggedChange, LogEnd, LogRecovery, LogStart } from './write-ahead-log.ts';

/** The protection against pages that a crash tears. */
export type PageProtection =
  /**
   * Logs each page's checkpoint image before its first change, like PostgreSQL's full-page writes but used for undo.
   */
  | 'page-images'
  /** Writes pages to a separate area before overwriting them in place, like InnoDB's doublewrite buffer. */
  | 'double-write'
  /** Provides no protection. */
  | 'none';

/** The options of `btree`, with defaults applied. */
export interface BtreeSettings extends BtreeShape {
  readonly poolPages: number;
  readonly checkpointAfter: number;
  readonly splits: 'beside' | 'in-place';
  readonly protection: PageProtection;
  readonly recovery: LogRecovery;
}

/** The tree metadata at a checkpoint, and the start of the log that follows it. */
export interface Checkpoint {
  readonly serial: number;
  readonly tree: Tree;
  readonly log: LogStart;
}

/** A checkpoint in progress, with the dirty pages as they were when it began. */
export interface Writing extends Checkpoint {
  readonly pages: readonly (readonly [page: number, contents: Page])[];
}

/** A record in the WAL. */
export interface BtreeRecord {
  readonly changes: readonly LoggedChange[];
  /** The checkpoint images of the pages that this record changes for the first time since that checkpoint began. */
  readonly images?: readonly (readonly [page: number, contents: Page])[];
}

/** The state of a `btree` engine, as plain data. */
export interface BtreeState extends EngineState {
  tree: Tree;
  /** The buffer pool, ordered from least to most recently used. */
  pool: Map<number, Page>;
  /** The dirty pages: those changed since the last checkpoint began. They cannot be evicted. */
  changed: Set<number>;
  /** The last complete checkpoint. `writing` is the one in progress. */
  checkpoint: Checkpoint;
  writing: Writing | undefined;
  /** Whether the torn-page protection of the checkpoint in progress is durable, so that pages may be overwritten. */
  mayOverwrite: boolean;
  /** The end of the log. `kept` is the number of valid entries that recovery found in the last segment. */
  log: LogEnd;
  kept: number;
}

/** The file names. */
export const CHECKPOINT = 'checkpoint';
export const DOUBLE = 'double-write';
export const pageFile = (page: number): string => `page-${page}`;

/**
 * Returns a reader that goes through the buffer pool. It adds every page that it reads to `used`, and pool misses to
 * `loaded`.
 */
export function pageReader(
  { pool }: Pick<BtreeState, 'pool'>,
  disk: Pick<EngineDisk, 'read'>,
  { used, loaded }: { readonly used?: Set<number>; readonly loaded?: Map<number, Page> } = {},
): PageReader {
  const read = (page: number): Page => {
    const known = pool.get(page) ?? loaded?.get(page);
    if (known !== undefined) return known;
    const stored = disk.read<Page>(pageFile(page));
    if (stored === undefined) throw reject('page-damaged', `${pageFile(page)} cannot be read`);
    loaded?.set(page, stored);
    return stored;
  };
  return (page) => {
    used?.add(page);
    return read(page);
  };
}
