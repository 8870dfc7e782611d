/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `SESSION_GUARANTEES`. */
  SESSION_GUARANTEES as SESSION_PROMISES,
  /** @deprecated Use `SessionGuarantee`. */
  type SessionGuarantee as SessionPromise,
} from './session-client.ts';
