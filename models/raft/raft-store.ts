/** The client interface to a Raft group. */
import type { KvStore } from '../replication/kv-client.ts';
import { sessionStore, type SessionStoreOptions } from '../replication/session-store.ts';

export type RaftStoreOptions = SessionStoreOptions;

/**
 * Creates a linearizable key-value store client for a Raft group, for use with `kvClient`.
 *
 * Servers do not vote against a leader that they can hear, so in a partial partition a leader that clients cannot reach
 * would serve no requests (Ng, Haridi and Carbone, "Omni-Paxos", 2023). For a while after a server fails to respond,
 * the client therefore asks the others to forward requests to their leader. A server that sheds a request without
 * processing it is retried a few times before the client tries another, because no election replaces a leader that is
 * merely overloaded.
 *
 * @throws ConfigError if an option is invalid.
 */
export const raftStore = (options: RaftStoreOptions): KvStore => sessionStore(options, 'raftStore');
