/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `KvResult`. */
  KvResult as Answered,
} from './kv-client.ts';
