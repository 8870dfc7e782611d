/**
 * Reporters that format results as terminal text, JSON, JUnit XML, Markdown and HTML, and exporters for traces and
 * metrics.
 * @module orrery/reports
 */
export type { RegressionText } from './base/regression-block.ts';
export type { BrokenEntry, ReportEntry, RunEntry } from './model/entry.ts';
export { isAsExpected, isBroken } from './model/entry.ts';
export { entryText, PLAIN, summaryText, textReport, type Paint, type TextOptions } from './formats/text.ts';
export { outcomeOf, type RunOutcome } from './views/outcome.ts';
export { summariseRun } from './summary/run-summary.ts';
export type {
  Bottleneck,
  ClientSummary,
  ComponentSummary,
  InstanceCount,
  InstanceSummary,
  KillSummary,
  LatencySummary,
  OutcomeCounts,
  QueueSummary,
  RecoverySummary,
  ResourceSummary,
  ResourceUsage,
  RolloutSummary,
  RunSummary,
  ServiceSummary,
  TimeSpan,
} from './summary/summary-data.ts';
export { runWarnings, type RunWarning } from './summary/warnings.ts';
export { JSON_SCHEMA_VERSION, jsonReport, jsonReportParts, type JsonOptions } from './formats/json.ts';
export { junitReport } from './formats/junit.ts';
export { githubReport } from './formats/github.ts';
export { markdownReport } from './formats/markdown.ts';
export { htmlReport, quickReport, seedReport, type HtmlOptions, type PageAssets } from './html/report.ts';
export { suiteIndex, type SuiteOptions } from './html/suite.ts';
export { headline, type Headline } from '../explain/facts/headline.ts';
export { recordedWindowOf, chooseRecordingWindow } from '../explain/facts/recording.ts';
export { stepsOf, type Step, type StepKind } from '../explain/trace/steps.ts';
export type { OrderEntry, OrderFindingEntry, OrderReport } from './search/order-entry.ts';
export { orderMarkdown } from './search/formats.ts';
export { orderPage } from './search/formats.ts';
export { orderText } from './search/formats.ts';
export type { FindingEntry, SearchEntry } from './search/search-entry.ts';
export { searchProgress, type SearchProgressInfo } from './search/progress-text.ts';
export { searchText } from './search/formats.ts';
export { searchMarkdown } from './search/formats.ts';
export { searchPage } from './search/formats.ts';
export { chromeTrace } from './exports/chrome-trace.ts';
export { metricsCsv } from './exports/metrics-csv.ts';
export { otlpSpans, type OtlpOptions } from './exports/otlp-spans.ts';
export { shivizLog } from './exports/shiviz.ts';
export { estimateText } from './experiment/estimate-text.ts';
export { weakPointsPage } from './experiment/weak-points-page.ts';
export { isSinglePointOfFailure, weakPointsCsv, weakPointsText } from './experiment/weak-points-text.ts';
export { journeyPage } from './experiment/journey-page.ts';
export type { JourneyStep } from './experiment/journey-steps.ts';
export { journeyCsv, journeyText } from './experiment/journey-text.ts';
export { mapOf } from './map/map-data.ts';
export { capacityText } from './experiment/capacity-text.ts';
export { comparisonText } from './experiment/comparison-text.ts';
export { experimentCsv } from './experiment/experiment-csv.ts';
export { capacityPage, comparisonPage, sweepPage, type ExperimentHeader } from './experiment/experiment-page.ts';
export { sweepText } from './experiment/sweep-text.ts';
