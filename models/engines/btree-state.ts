/** What a B+ tree holds, in memory and on disk. */
import { reject } from '../../sim/index.ts';
import type { BtreeShape } from './btree-change.ts';
import type { Page, PageReader, Tree } from './btree-pages.ts';
import type { EngineDisk, EngineState } from './engine.ts';
import type { LoggedChange, LogEnd, LogRecovery, LogStart } from './write-ahead-log.ts';

/** How pages that a crash can tear are made good. */
export type PageProtection =
  /** The log has each page as it was at the last checkpoint, before its first change since (PostgreSQL's full-page writes, for undoing). */
  | 'page-images'
  /** Pages are written to a place of their own before they are written over (InnoDB's doublewrite buffer). */
  | 'double-write'
  /** They are not. */
  | 'none';

/** Options of `btree`, complete. */
export interface BtreeSettings extends BtreeShape {
  readonly poolPages: number;
  readonly checkpointAfter: number;
  readonly splits: 'beside' | 'in-place';
  readonly protection: PageProtection;
  readonly recovery: LogRecovery;
}

/** The tree at one instant, and where the log begins that has what came later. */
export interface Checkpoint {
  readonly serial: number;
  readonly tree: Tree;
  readonly log: LogStart;
}

/** A checkpoint that is being written: its pages as they were when it began. */
export interface Writing extends Checkpoint {
  readonly pages: readonly (readonly [page: number, contents: Page])[];
}

/** A record of the log. */
export interface BtreeRecord {
  readonly changes: readonly LoggedChange[];
  /** Pages as they were when the last checkpoint began, before their first change since. */
  readonly images?: readonly (readonly [page: number, contents: Page])[];
}

/** Plain data. */
export interface BtreeState extends EngineState {
  tree: Tree;
  /** The buffer pool: pages in memory, those that were used last at the end. */
  pool: Map<number, Page>;
  /** Pages that have been changed since the last checkpoint began. They stay in memory. */
  changed: Set<number>;
  /** The last checkpoint that is complete, and the one that is being written. */
  checkpoint: Checkpoint;
  writing: Writing | undefined;
  /** What makes its pages good is durable. */
  mayOverwrite: boolean;
  /** The log's end, and how much of the segment counts that a crash has left. */
  log: LogEnd;
  kept: number;
}

/** Names of its files. */
export const CHECKPOINT = 'checkpoint';
export const DOUBLE = 'double-write';
export const pageFile = (page: number): string => `page-${page}`;

/** Reads pages through the pool. `loaded` takes those that were not there, `used` all. */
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
