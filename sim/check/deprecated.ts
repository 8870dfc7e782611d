/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `latencySlo`. */
  latencySlo as answeredInTime,
} from './latency-slo.ts';
export {
  /** @deprecated Use `exactlyOnce`. */
  exactlyOnce as takesEffectOnce,
} from './exactly-once.ts';
