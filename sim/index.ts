/**
 * The main entry point: the simulation engine.
 *
 * @module orrery
 */

// Time and values
export {
  us,
  ms,
  s,
  minutes,
  hours,
  parseDuration,
  parsePeriod,
  durationText,
  instantText,
  NEVER,
  type Micros,
  type Duration,
} from './base/time.ts';
export { ConfigError, SimulationError } from './base/errors.ts';
export { assert, unreachable } from './base/assert.ts';
export { canonicalJson } from './base/values/json.ts';
export { copyOf } from './base/values/copy-of.ts';
export { byName } from './base/by-name.ts';
export * as maths from './base/maths.ts';

// Randomness
export type { RandomSource } from './random/random-source.ts';
export { RandomStream } from './random/stream.ts';
export { KeyedRandom } from './random/keyed-random.ts';
export {
  constant,
  uniform,
  exponential,
  logNormal,
  pareto,
  empirical,
  mixture,
  erlang,
  normal,
  shifted,
} from './random/distribution.ts';
export type { Distribution, DistributionSpec } from './random/distribution-spec.ts';
export { toDistribution } from './random/parse-distribution.ts';
export { compile, type Sampler } from './random/sampler.ts';

// Actors
export {
  defineActor,
  type Actor,
  type ConservationRule,
  type EndOfRun,
  type ProcessHandlers,
  type Signal,
  type Flow,
  type MessageOf,
  type NodeRef,
  type Payload,
  type ProtocolOf,
  type Reply,
} from './world/actors/actor.ts';
export { defineJournal, type ActorJournal, type JournalOptions } from './world/actors/journal.ts';
export type { ActorWarning } from './world/guards/actor-warning.ts';
export type { Attempted } from './world/flows/attempt.ts';
export type { Context } from './world/actors/context.ts';
export type { CallOptions, SendOptions } from './world/calls/message-options.ts';
export type { LogLine, LogBatch, LogPosition } from './world/recording/logs.ts';
export type { Measured, MeasuredHistogram } from './world/metrics/meters.ts';
export { Op } from './world/flows/op.ts';
export type { Waitable } from './world/flows/combine.ts';
export type { Permit } from './world/nodes/pool.ts';
export type { SupervisorOptions } from './world/nodes/supervisor.ts';
export { CallError, reject, type CallErrorKind } from './world/calls/call-error.ts';
export {
  decorrelatedJitter,
  equalJitter,
  exponentialBackoff,
  fixedBackoff,
  fullJitter,
  immediateRetry,
  type BackoffOptions,
  type RetryPolicy,
} from './world/flows/retry.ts';
export type { CpuOptions } from './world/nodes/cpu.ts';
export type { CrashKeeps, DiskOptions, DiskView } from './world/disk/disk.ts';
export type { ClockOptions } from './world/nodes/node-clock.ts';
export type { NtpOptions } from './world/nodes/ntp.ts';
export type { Lifecycle, NodeOptions } from './world/nodes/node.ts';
export type { LinkOptions, NetworkOptions } from './world/network/topology.ts';
export type { PrintedLine, PrintedLines } from './world/recording/output.ts';

// Async nodes
export { asyncNodes, type AsyncNodeOptions, type NodeFile } from './async-nodes.ts';
export type { AsyncHandlers, AsyncNode, Connection, KeyRange, NodeStorage } from './async/node-api.ts';
export type { ServerSocket, UpgradeRequest, WebServer } from './async/node-api.ts';
export { inOwnTurn } from './async/own-turn.ts';
export { exercise, type ExerciseSpec } from './exercise/exercise.ts';
export type {
  Actions,
  CallArguments,
  ClosingOptions,
  ExerciseTools,
  Fake,
  FakeOptions,
  FakeStore,
  StoreOptions,
} from './exercise/tools.ts';

// History, trace, metrics
export type { Operation, Outcome } from './history/operation.ts';
export { latencyStart } from './metrics/latency-start.ts';
export { clientNodeOf } from './history/client-groups.ts';
export type { ClientRecovery } from './check/client-recovery.ts';
export type { Invocation } from './history/history.ts';
export { runWithSpans } from './spans/run-with-spans.ts';
export type { StatePatch, TraceData, TraceKind, TraceOptions } from './trace/trace.ts';
export type { Replicated } from './faults/core/replicated.ts';
export type { RecordedRequest, RequestLog, RequestWait } from './trace/service-requests.ts';
export { Histogram, type Summary } from './metrics/histogram.ts';
export { Metrics, type MetricsJson } from './metrics/metrics.ts';

// Option validation
export { numberWithin, checkFraction, wholeNumber, type NumberRange } from './base/numbers.ts';
export { oneOf } from './base/one-of.ts';
export { checkOptions, type OptionFields } from './base/options.ts';
export { checkMethods } from './base/check-methods.ts';

// Scenarios and runs
export {
  choice,
  count,
  flag,
  number,
  readParams,
  span,
  type Bounds,
  type Param,
  type ParamScale,
  type ParamSpecs,
  type ParamsOf,
} from './run/params.ts';
export {
  defineScenario,
  holds,
  violates,
  type Expectation,
  type Scenario,
  type ScenarioSpec,
  type WorldBuilder,
} from './run/scenario.ts';
export { run } from './run/run.ts';
export type { RunOptions } from './run/run-options.ts';
export { nemesisOf, topologyOf, type NemesisOf } from './run/topology-of.ts';
export type { RunComponent } from './run/components.ts';
export type { NodeComponent } from './world/nodes/node-component.ts';
export type { Audit, AuditFindings, LedgerRow, Staleness, Stall, WorkProgress } from './run/audit.ts';
export { RESULT_SCHEMA_VERSION, type FaultOutcome, type NetworkTotals, type RunResult } from './run/result.ts';
export { parseRepro, replay, type Replay, type ReplayOutcome } from './run/replay.ts';
export { reproOf, replayOptionsOf, type Repro, type ReproSource } from './run/repro.ts';
export type { LinkTraffic, Traffic, TrafficOptions } from './world/metrics/traffic.ts';
export type { OperationLimits } from './world/clients/operation-limits.ts';

export { DEFAULT_LIMITS, type Limits } from './kernel/limits.ts';
export type { EngineStatistics } from './kernel/engine.ts';
export type { SimulationGap } from './check/core/gaps.ts';
export type { SetUpProblems } from './check/core/set-up-problems.ts';
export type { StartUpFailure } from './check/core/start-up.ts';
export { VERSION } from './run/version.ts';
export { defineConfig, type ProjectConfig } from './run/project-config.ts';

// Modules that also have their own entry point: orrery/faults, orrery/check, orrery/search, orrery/experiment
export * from './faults/index.ts';
export * from './check/index.ts';
export * from './search/index.ts';
export * from './experiment/index.ts';
