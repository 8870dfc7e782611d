/**
 * Session guarantees on a weakly consistent store: read your writes, monotonic reads, monotonic writes and writes
 * follow reads. `sessionServer` and `sessionClient` follow Terry et al. (1994) and Bayou (1995).
 *
 * Each session gets the guarantees that it asks for, and all four together give causal consistency. A session blocks if
 * the only server with the writes that it needs is unreachable. Since no server can replace another, give each its own
 * role: a search then permanently breaks only a minority of any role.
 *
 * @module orrery/models/session-guarantees
 */
export {
  SESSION_GUARANTEES,
  sessionClient,
  type SessionClientOptions,
  type SessionClientState,
  type SessionGuarantee,
} from './session-client.ts';
export type { AcceptedWrite, SessionServerProtocol } from './session-protocol.ts';
export { sessionServer, type SessionServerOptions, type SessionServerState } from './session-server.ts';
