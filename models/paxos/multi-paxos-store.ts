/** The client interface to a Multi-Paxos group. */
import type { KvStore } from '../replication/kv-client.ts';
import { sessionStore, type SessionStoreOptions } from '../replication/session-store.ts';

export type MultiPaxosStoreOptions = SessionStoreOptions;

/**
 * Creates a linearizable key-value store client for a Multi-Paxos group, for use with `kvClient`.
 * @throws ConfigError if an option is invalid.
 */
export const multiPaxosStore = (options: MultiPaxosStoreOptions): KvStore => sessionStore(options, 'multiPaxosStore');
