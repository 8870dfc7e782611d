/** The state that a real server would keep in the backend of one connection. */
import type { Buffer } from 'node:buffer';
import type { SavedState } from './sql.ts';

export class Connection {
  readonly pid: number;
  /** The settings of the login, to which RESET returns. */
  defaults: SavedState['settings'] = [];
  /** The settings and PREPARE statements, while another connection uses the backend. */
  saved: Pick<SavedState, 'settings' | 'prepared'> = { settings: [], prepared: null };
  /** Parse messages by statement name. */
  readonly statements: Map<string, Buffer> = new Map();
  /** SQL by portal name. */
  readonly portals: Map<string, string> = new Map();
  readonly channels: Set<string> = new Set();
  readonly notifications: Buffer[] = [];
  /** The LISTEN, UNLISTEN and RESET statements of the current transaction, as words. */
  deferred: (readonly string[])[] = [];
  /** The transaction status of the last ReadyForQuery. */
  status = 'I';
  /** Since the last ReadyForQuery: only Parse, Describe and Close (`prepared`), or also Bind (`bound`). */
  progress: 'none' | 'prepared' | 'bound' = 'none';
  /** After an error in the extended protocol, messages are ignored until Sync. */
  isSkipping = false;
  /** The next transaction id when the current transaction began. */
  firstTransactionId = 0n;
  /** Whether currval() could return a value of another connection. */
  hasStaleSequences = false;
  /** A COPY FROM STDIN and its data so far. */
  copy: Buffer[] | undefined;
  /** The part of a response that follows a call of `orrery_call`. */
  rest: Buffer[] = [];
  /** Whether the response in `rest` is that of a commit. */
  hasCommitted = false;

  constructor(pid: number) {
    this.pid = pid;
  }

  get isInTransaction(): boolean {
    return this.status !== 'I' || this.progress === 'bound';
  }
}
