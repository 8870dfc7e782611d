/**
 * Deployment: service graphs, autoscaling, and releases of new versions. `rollout` updates `versionedServer` nodes in
 * place or with a strategy: recreate, rolling update, stepped canary, traffic canary, blue-green, or region by region.
 * It rolls back after a failed canary analysis or an alert. `serviceController` adds probes, autoscaling and service
 * discovery. The topic also has traffic splitting, feature flags and
 * online schema changes.
 *
 * The models follow Kubernetes (the Horizontal Pod Autoscaler and the deployment controller), Argo Rollouts and
 * Flagger. An autoscaled pool meets a step in load only after new replicas have started. Each strategy documents how
 * far a bad version can spread. A bad version can also be injected as a fault in any scenario.
 *
 * Service graphs cannot have cycles, and a pool restarts with `min` replicas after a crash. A draining server counts
 * towards the surge. A rollout without a strategy starts again after a crash.
 * @module orrery/models/deployment
 */
export {
  autoscaledPool,
  type AutoscaledPoolOptions,
  type AutoscaledPoolState,
  type PoolReplica,
} from './autoscaled-pool.ts';
export type { AlertRollbackOptions } from './alert-rollback.ts';
export {
  canaryAnalysis,
  type RequestCounts,
  type CanaryAnalysis,
  type CanaryAnalysisOptions,
  type Measurement,
} from './canary-analysis.ts';
export { canaryUpdate, type CanaryCounts, type CanaryUpdate, type CanaryUpdateOptions } from './canary-update.ts';
export {
  columnTable,
  type ColumnTableOptions,
  type ColumnTableProtocol,
  type ColumnTableState,
} from './column-table.ts';
export { desiredReplicas } from './desired-replicas.ts';
export type { FlagOptions } from './flag-reader.ts';
export { flagStore, type FlagProtocol, type FlagStoreOptions, type FlagSwitch } from './flag-store.ts';
export { rollingUpdate, type RollingUpdate, type RollingUpdateOptions, type VersionCount } from './rolling-update.ts';
export { rollout, type CanaryOptions, type RolloutOptions, type RolloutState } from './rollout.ts';
export { blueGreen, type BlueGreenOptions } from './blue-green.ts';
export { recreate, type RecreateOptions } from './recreate.ts';
export { regionByRegion, type RegionByRegionOptions } from './region-by-region.ts';
export { controlledRollout, type ControlledRolloutOptions } from './controlled-rollout.ts';
export type { AutoscaleOptions } from './horizontal-autoscaler.ts';
export type { ProbeOptions, ServiceControllerOptions } from './service-controller-options.ts';
export { serviceController, type ControllerProtocol, type ServiceControllerState } from './service-controller.ts';
export { rolling, type RollingOptions } from './rolling.ts';
export { steppedCanary, type CanaryStep, type SteppedCanaryOptions } from './stepped-canary.ts';
export type { Release, ReleaseEnd, RolloutStrategy } from './strategy.ts';
export { schemaChange, type SchemaChangeOptions, type SchemaChangeState, type SchemaStep } from './schema-change.ts';
export { serviceGraph, type Service, type ServiceCall, type ServiceGraph, type ServiceNodes } from './service-graph.ts';
export type { TrafficOptions } from './traffic-shift.ts';
export { stepWeights, trafficCanary, type TrafficCanaryOptions } from './traffic-canary.ts';
export {
  trafficSplit,
  type TrafficRoute,
  type TrafficSplitOptions,
  type TrafficSplitProtocol,
  type TrafficSplitState,
} from './traffic-split.ts';
export {
  versionedServer,
  versionedServerNode,
  type InstanceProtocol,
  type ProbeHandling,
  type DeployProtocol,
  type FlaggedBehaviour,
  type ServerVersion,
  type VersionedServerOptions,
  type VersionedServerState,
  type VersionReport,
} from './versioned-server.ts';
export {
  scheduledOperator,
  type OperatorAction,
  type OperatorOrder,
  type ScheduledOperatorOptions,
  type ScheduledOperatorState,
} from './scheduled-operator.ts';
