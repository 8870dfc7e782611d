/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `initialRpcState`. */
  initialRpcState as noCalls,
} from './streaming-rpc.ts';
