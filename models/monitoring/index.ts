/**
 * Monitoring inside the simulated system. `scrapingMonitor` scrapes metrics from any nodes and evaluates Prometheus
 * rules. `monitor` probes a service as a user would, with SLO burn-rate and error-rate alerts. `logCollector` gathers
 * logs. A monitor can notify other nodes, so that an alert scales out an `autoscaledPool`, triggers a
 * `failoverOperator` or rolls back a `rollout`.
 *
 * The models follow Prometheus 3 (PromQL, rules, alerts) and chapter 5 of Google's SRE Workbook (burn rates). Rates,
 * staleness, `for` and `keep_firing_for` behave as in Prometheus. A monitor sees only what is reachable from its place
 * in the network.
 *
 * Each monitor reports metrics that compare its alerts with what clients experienced: seconds to detect, seconds to
 * clear, missed incidents and false alarms. An incident is a period with an error rate above 5% (`incidentThreshold`),
 * and a lull that chance explains does not end it. An alert outside any incident is a false alarm. The `noisy-alert*`
 * scenarios compare alerting strategies by these metrics.
 *
 * Not modelled: PromQL subqueries, `offset`, `@`, `group_left` and most functions; samples on disk; and Alertmanager's
 * grouping.
 * @module orrery/models/monitoring
 */
export {
  burnRateAlert,
  nextAlertState,
  failingAlert,
  type AlertRule,
  type AlertState,
  type AlertTiming,
  type BurnRateAlertOptions,
  type FailedShare,
  type FailingAlertOptions,
} from './alert.ts';
export {
  linesForOperation,
  logCollector,
  auditTrail,
  type CollectedLine,
  type LogCollectorOptions,
  type LogCollectorState,
  type LogProtocol,
} from './log-collector.ts';
export {
  ALL_WELL,
  monitor,
  type AlertProtocol,
  type AlertNotification,
  type MonitorOptions,
  type MonitorState,
} from './monitor.ts';
export { failedShare, recordProbe, type ProbeMark } from './probe-record.ts';
export { scrapingMonitor, type ScrapingMonitorOptions, type ScrapingMonitorState } from './scraping-monitor.ts';
