/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `SessionGuarantee`. */
  SessionGuarantee as SessionPromise,
} from './session-client.ts';
export {
  /** @deprecated Use `SESSION_GUARANTEES`. */
  SESSION_GUARANTEES as SESSION_PROMISES,
} from './session-client.ts';
