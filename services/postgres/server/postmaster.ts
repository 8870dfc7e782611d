/** What a session can use of its server. */
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import type { BackendStep } from '../engine/engine.ts';
import type { Fields } from '../engine/wire.ts';
import type { Database } from './database.ts';

export interface Postmaster<Session> {
  readonly host: ServiceHost;
  readonly database: Database;
  readonly sessions: ReadonlyMap<number, Session>;
  /** Returns a function that runs `act` as an event, after which the sessions continue as far as they can. */
  event(act: () => void): () => void;
  /** Returns the rows of pg_stat_activity as JSON. */
  activity(): string;
  /** Takes note of the locks and commits of a step, and returns it. */
  observe(step: BackendStep): BackendStep;
  /** Calls `done` when a commit is durable, or the disk has failed. */
  syncCommit(done: (isDurable: boolean) => void): void;
  noteAsyncCommit(): void;
  checkDeadlock(session: Session): void;
  /** Reports a gap if a function of the statement would have handled the error. */
  checkHandlers(session: Session, error: Fields): void;
  wake(session: Session): void;
  remove(session: Session): void;
}
