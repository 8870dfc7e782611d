/** The messages that set up a connection, and those of admin clients. */
import { api, array, authorizedOperations, boolean, byPartition, bytes, error, int16, int32, int64 } from './schema.ts';
import { int8, list, nullable, optional32, optional64, or, since, string, text, until, uuid } from './schema.ts';

const setting = { name: string, value: text };
const resource = { type: int8, name: string };
const altered = { throttleMs: int32, resources: list({ error, message: text, ...resource }) };

export const CONNECTION_APIS = {
  ApiVersions: api(
    { key: 18, min: 0, max: 4, flexible: 3 },
    { software: since(3, string), softwareVersion: since(3, string) },
    { error, apis: list({ key: int16, min: int16, max: int16 }), throttleMs: since(1, int32) },
  ),
  SaslHandshake: api(
    { key: 17, min: 1, max: 1, flexible: Infinity },
    { mechanism: string },
    { error, mechanisms: array(string) },
  ),
  SaslAuthenticate: api(
    { key: 36, min: 0, max: 2, flexible: 2 },
    { token: bytes },
    { error, message: text, token: bytes, lifetimeMs: since(1, int64) },
  ),
};

export const ADMIN_APIS = {
  CreateTopics: api(
    { key: 19, min: 0, max: 7, flexible: 5 },
    {
      topics: list({
        name: string,
        count: int32,
        replicationFactor: int16,
        assignments: list({ index: int32, replicas: array(int32) }),
        configs: list(setting),
      }),
      timeoutMs: int32,
      validateOnly: since(1, boolean),
    },
    {
      throttleMs: since(2, int32),
      topics: list({
        name: string,
        id: since(7, uuid),
        error,
        message: since(1, text),
        count: since(5, optional32),
        replicationFactor: since(5, or(int16, -1)),
        configs: since(5, nullable(list({ ...setting, isReadOnly: boolean, source: int8, isSensitive: boolean }))),
      }),
    },
  ),
  DeleteTopics: api(
    { key: 20, min: 0, max: 6, flexible: 4 },
    { topics: since(6, list({ name: text, id: uuid })), names: until(5, array(string)), timeoutMs: int32 },
    { throttleMs: since(1, int32), topics: list({ name: text, id: since(6, uuid), error, message: since(5, text) }) },
  ),
  DeleteRecords: api(
    { key: 21, min: 0, max: 2, flexible: 2 },
    { topics: byPartition({ offset: int64 }), timeoutMs: int32 },
    { throttleMs: int32, topics: byPartition({ lowWatermark: optional64, error }) },
  ),
  DescribeConfigs: api(
    { key: 32, min: 1, max: 4, flexible: 4 },
    {
      resources: list({ ...resource, keys: nullable(array(string)) }),
      withSynonyms: boolean,
      withDocumentation: since(3, boolean),
    },
    {
      throttleMs: int32,
      resources: list({
        error,
        message: text,
        ...resource,
        configs: list({
          ...setting,
          isReadOnly: boolean,
          source: int8,
          isSensitive: boolean,
          synonyms: list({ ...setting, source: int8 }),
          type: since(3, int8),
          documentation: since(3, text),
        }),
      }),
    },
  ),
  AlterConfigs: api(
    { key: 33, min: 0, max: 2, flexible: 2 },
    { resources: list({ ...resource, configs: list(setting) }), validateOnly: boolean },
    altered,
  ),
  IncrementalAlterConfigs: api(
    { key: 44, min: 0, max: 1, flexible: 1 },
    {
      resources: list({ ...resource, configs: list({ name: string, operation: int8, value: text }) }),
      validateOnly: boolean,
    },
    altered,
  ),
  CreatePartitions: api(
    { key: 37, min: 0, max: 3, flexible: 2 },
    {
      topics: list({ name: string, count: int32, assignments: nullable(list({ replicas: array(int32) })) }),
      timeoutMs: int32,
      validateOnly: boolean,
    },
    { throttleMs: int32, topics: list({ name: string, error, message: text }) },
  ),
  DescribeCluster: api(
    { key: 60, min: 0, max: 1, flexible: 0 },
    { withOperations: boolean, endpointType: since(1, or(int8, 1)) },
    {
      throttleMs: int32,
      error,
      message: text,
      endpointType: since(1, or(int8, 1)),
      clusterId: string,
      controller: int32,
      brokers: list({ id: int32, host: string, port: int32, rack: text }),
      operations: authorizedOperations,
    },
  ),
};
