/** The state of a protected store, and its recovery from disk after a crash. */
import type { Context, DiskView } from '../../sim/index.ts';
import type { KvValue } from '../storage/kv-protocol.ts';
import { LogFile } from '../storage/log-file.ts';
import { applyChanges } from './kv-change.ts';
import { firstPosition, type Change, type Row } from './protocol.ts';

export interface ProtectedStoreState {
  rows: Map<string, KvValue>;
  /** The timeline that the positions belong to. */
  timeline: number;
  /** The position of the last change applied to the rows. */
  position: number;
  /** The position up to which changes are durable. */
  synced: number;
  /** The most recent changes, retained for log shipping. */
  recent: Change[];
  /** The function of this store, according to the last message from the proxy. */
  duty: 'unknown' | 'serving' | 'standby' | 'restoring';
  /** Whether the store has stopped accepting requests on its timeline. */
  drained: boolean;
  /** The restore target that the rows represent, as a canonical string, or '' for the latest state. */
  target: string;
  /** Whether the store has replicated or restored data since it last started, so that its rows are usable. */
  followed: boolean;
  /** Whether an fsync has failed. The store then rejects requests until it restarts. */
  failed: boolean;
}

export type StoreContext = Context<ProtectedStoreState>;

/** A record in the store's single log file: a promotion, a drain or a change. */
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

/** Replays the log up to the first gap. A crash can preserve later records while losing earlier ones. */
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
      applyChanges(state.rows, [record]);
      state.position = record.position;
      state.recent.push(record);
    } else break;
    records++;
  }
  state.synced = state.position;
  state.recent = state.recent.slice(-keepLog);
  return { state, records };
}
