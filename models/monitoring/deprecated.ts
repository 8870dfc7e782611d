/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `AlertNotification`. */
  AlertNotification as AlertTold,
} from './monitor.ts';
export {
  /** @deprecated Use `nextAlertState`. */
  nextAlertState as evaluated,
} from './alert.ts';
export {
  /** @deprecated Use `linesForOperation`. */
  linesForOperation as linesOf,
  /** @deprecated Use `auditTrail`. */
  auditTrail as trailOf,
} from './log-collector.ts';
export {
  /** @deprecated Use `recordProbe`. */
  recordProbe as withProbe,
} from './probe-record.ts';
