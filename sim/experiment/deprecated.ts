/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `InjectedFault`. */
  InjectedFault as Blow,
} from './injected-faults.ts';
export {
  /** @deprecated Use `baselineRun`. */
  baselineRun as unharmed,
} from './weak-points.ts';
export {
  /** @deprecated Use `faultImpact`. */
  faultImpact as damageOf,
} from './weak-points.ts';
export {
  /** @deprecated Use `measureAvailability`. */
  measureAvailability as endurance,
} from './measure-availability.ts';
