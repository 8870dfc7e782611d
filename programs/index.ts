/**
 * Runs unmodified Node programs on the machines of a simulated world.
 *
 * ```ts
 * build: ({ world }) => machines(world, { db: { main: 'server.js' }, web: { main: 'app.js' } }),
 * ```
 *
 * @module orrery/programs
 */
export { httpCalls, type HttpAnswer, type HttpCall, type HttpCallsOptions } from './history/http-calls.ts';
export type { Ending, OpenOperation, Recorder, Recording } from './history/recorder.ts';
export { redisCommands, type RedisCommandsOptions } from './history/redis-commands.ts';
export type { RedisCommand } from './history/redis-operations.ts';
export { sqlQueries, type SqlAnswer, type SqlQueriesOptions, type SqlQuery } from './history/sql-queries.ts';
export {
  grpcLoad,
  type GrpcAnswer,
  type GrpcCall,
  type GrpcLoadOptions,
  type GrpcLoadRequest,
} from './load/grpc-load.ts';
export { httpLoad, type HttpLoadOptions, type HttpLoadRequest } from './load/http-load.ts';
export type { LoadGenerator, LoadOptions, LoadRequests, LoadTlsOptions } from './load/options.ts';
export { requestsSucceed, type RequestsSucceedOptions } from './load/requests-succeed.ts';
export {
  machines,
  machinesIn,
  type Machines,
  type PlacedMachine,
  type PlaceMachines,
  type ProgramOptions,
} from './machines.ts';
export type { MachinesOptions } from './machines-options.ts';
export type { MaelstromOptions } from './maelstrom/options.ts';
export { maelstrom, maelstromIn } from './maelstrom/scenario.ts';
export type { ProgramProtocol, ProgramState } from './machine/state.ts';
export type { DnsChange, DnsNameOptions } from './network/options.ts';
export type { Segment, SegmentKind } from './network/segment.ts';
export { runFile, type RunFileOptions } from './run-file.ts';
export { NODE_FLAGS } from './realm/internals.ts';
export { inOwnTurn } from './realm/own-turn.ts';
export { finalState } from './services/base/final-state.ts';
export type { Service } from './services/base/service.ts';
export { testAuthority, type CertificateOptions, type IssuedCertificate, type TestAuthority } from './tls/authority.ts';
export type { RedisHandle, RedisReader, RedisValue } from './services/redis/service/handle.ts';
export type { RedisOptions, RedisSentinelOptions } from './services/redis/service/options.ts';
export { redis } from './services/redis/service/redis.ts';
export type { S3Handle, S3Object } from './services/aws/s3/handle.ts';
export type { S3BucketOptions, S3NotificationOptions } from './services/aws/s3/options.ts';
export { aws, s3, sqs, type AwsOptions, type S3Options, type SqsOptions } from './services/aws/services.ts';
export type { SqsHandle, SqsMessage } from './services/aws/sqs/handle.ts';
export type { SqsQueueOptions } from './services/aws/sqs/options.ts';
export type { PostgresHandle } from './services/postgres/handle/handle.ts';
export type { PostgresOptions } from './services/postgres/options.ts';
export { postgres } from './services/postgres/postgres.ts';
export type { KafkaHandle, KafkaOffset, KafkaRecord } from './services/kafka/handle.ts';
export { kafka } from './services/kafka/kafka.ts';
export type { KafkaOptions, KafkaTopicOptions } from './services/kafka/options.ts';
