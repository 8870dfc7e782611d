/**
 * Runs unmodified Node programs on the machines of a simulated world.
 *
 * ```ts
 * build: ({ world }) => machines(world, { db: { main: 'server.js' }, web: { main: 'app.js' } }),
 * ```
 *
 * @module orrery/programs
 */
export {
  httpCalls,
  type HttpAnswer,
  type HttpCall,
  type HttpCallsOptions,
} from '../programs/clients/history/http-calls.ts';
export type { Ending, OpenOperation, Recorder, Recording } from '../programs/os/base/recorder.ts';
export { redisCommands, type RedisCommandsOptions } from '../programs/clients/history/redis-commands.ts';
export type { RedisCommand } from '../programs/clients/history/redis-operations.ts';
export {
  sqlQueries,
  type SqlAnswer,
  type SqlQueriesOptions,
  type SqlQuery,
} from '../programs/clients/history/sql-queries.ts';
export {
  grpcLoad,
  type GrpcAnswer,
  type GrpcCall,
  type GrpcLoadOptions,
  type GrpcLoadRequest,
} from '../programs/clients/load/grpc-load.ts';
export { httpLoad, type HttpLoadOptions, type HttpLoadRequest } from '../programs/http-load.ts';
export type {
  HttpMailStep,
  HttpRecording,
  HttpRequestStep,
  HttpSessionOptions,
  HttpStep,
  HttpStepFile,
} from '../programs/clients/sessions/options.ts';
export type { LoadGenerator, LoadOptions, LoadRequests, LoadTlsOptions } from '../programs/clients/load/options.ts';
export { requestsSucceed, type RequestsSucceedOptions } from '../programs/clients/load/requests-succeed.ts';
export {
  machines,
  machinesIn,
  type Machines,
  type PlacedMachine,
  type PlaceMachines,
  type ProgramOptions,
} from '../programs/machines.ts';
export type { DefaultChecksOptions } from '../programs/checks/options.ts';
export type { ContainerOptions, HealthCheckOptions, VolumeOptions } from '../programs/containers/options.ts';
export type { MachinesOptions } from '../programs/machines-options.ts';
export type { SetupOptions, SqlSetupOptions } from '../programs/setup/options.ts';
export type { MaelstromOptions } from '../programs/maelstrom/options.ts';
export { maelstrom, maelstromIn } from '../programs/maelstrom/scenario.ts';
export type { WorkloadOptions } from '../programs/workload-options.ts';
export { workload, workloadIn } from '../programs/workload.ts';
export type { ProgramProtocol, ProgramState } from '../programs/os/machine/state.ts';
export type { DnsChange, DnsNameOptions } from '../programs/os/network/options.ts';
export type { Segment, SegmentKind } from '../programs/os/network/segment.ts';
export { envFile, type EnvFile } from '../programs/secrets/env-file.ts';
export { runFile, type RunFileOptions } from './run-file.ts';
export { assertHolds, type AssertHoldsOptions } from './assert-holds.ts';
export { NODE_FLAGS } from '../programs/node/realm/internals.ts';
export { inOwnTurn } from '../sim/index.ts';
export { finalState } from '../sim/check/final-state.ts';
export type { Service } from '../programs/hosting/service.ts';
export {
  testAuthority,
  type CertificateOptions,
  type IssuedCertificate,
  type TestAuthority,
} from '../programs/os/tls/authority.ts';
export * from '../services/redis/index.ts';
export * from '../services/postgres/index.ts';
export * from '../services/kafka/index.ts';
export * from '../services/aws/index.ts';
export * from '../services/smtp/index.ts';
export * from '../services/http-stub/index.ts';
