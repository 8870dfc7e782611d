/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `LookupResult`. */
  LookupResult as LookedUp,
} from './cache-server.ts';
