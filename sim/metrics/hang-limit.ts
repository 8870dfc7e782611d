/** Separates the requests that hang from those that are merely in flight when a run ends. */
import { s, type Micros } from '../base/time.ts';

/** A request without an outcome never counts as hung before it has waited this long. */
export const MIN_HANG: Micros = s(1);

/** Returns the wait after which a request without an outcome counts as hung, given the latency of the slowest success. */
export const hangLimit = (slowest: Micros): Micros => Math.max(MIN_HANG, 2 * slowest);
