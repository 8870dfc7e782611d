/** What a store holds, and what its disk gives back after a crash. */
import type { Context, DiskView } from '../../sim/index.ts';
import type { KvValue } from '../storage/kv-protocol.ts';
import { LogFile } from '../storage/log-file.ts';
import { make } from './kv-change.ts';
import { firstPosition, type Change, type Row } from './protocol.ts';

export interface ProtectedStoreState {
  rows: Map<string, KvValue>;
  /** Whose log the positions are of. */
  timeline: number;
  /** Of the last change that is in the rows. */
  position: number;
  /** Changes up to here are on disk. */
  synced: number;
  /** The last changes, for those who copy this store. */
  recent: Change[];
  /** What this store is for, by what it last heard. */
  duty: 'unknown' | 'serving' | 'standby' | 'restoring';
  /** It takes no more requests under its timeline. */
  drained: boolean;
  /** Which state of the timeline the rows are meant to be, as text; '' for the latest. */
  target: string;
  /** It has followed the others in this life: what it holds is worth having. */
  followed: boolean;
  /** A sync has failed: nothing is answered until a restart. */
  failed: boolean;
}

export type StoreContext = Context<ProtectedStoreState>;

/** One file holds all: where a store came into service, its changes, and that it was drained. */
export type StoreRecord =
  | { readonly adopted: number; readonly rows: readonly Row[] }
  | { readonly drained: number }
  | Change;

export const LOG = new LogFile<StoreRecord>('log');

export const emptyStore = (): ProtectedStoreState => ({
  rows: new Map(),
  timeline: 0,
  position: 0,
  synced: 0,
  recent: [],
  duty: 'unknown',
  drained: false,
  target: '',
  followed: false,
  failed: false,
});

/** The state after the last record that follows from those before it; a crash may have kept later ones without those between. */
export function recoveredStore(
  disk: Pick<DiskView, 'log'>,
  keepLog: number,
): { state: ProtectedStoreState; records: number } {
  const state = emptyStore();
  const log = LOG.readable(disk);
  let records = 0;
  for (const record of log) {
    if ('adopted' in record) {
      state.rows = new Map(record.rows);
      state.timeline = record.adopted;
      state.position = firstPosition(record.adopted);
      state.recent = [];
      state.drained = false;
    } else if ('drained' in record) {
      state.drained = record.drained === state.timeline;
    } else if (record.position === state.position + 1) {
      make(state.rows, [record]);
      state.position = record.position;
      state.recent.push(record);
    } else break;
    records++;
  }
  state.synced = state.position;
  state.recent = state.recent.slice(-keepLog);
  return { state, records };
}
