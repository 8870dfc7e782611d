/** Interprets attributes by the current and former semantic conventions of OpenTelemetry, OpenTracing and Zipkin. */
import type { SpanKind } from '../base/span.ts';
import { isSql, maskName, maskPath, maskSql } from './operation.ts';
import { kindOf } from './values.ts';

export type Attributes = Map<string, string>;

const URL_PARTS = /^(?:[a-z][a-z\d+.-]*:\/\/(?:[^/?#@]*@)?([^/?#]*))?(.*)$/is;
const METHOD = /^(?:HTTP )?(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)(?: |$)/i;

function first(attributes: Attributes, ...keys: string[]): string | undefined {
  for (const key of keys) {
    const value = attributes.get(key);
    if (value !== undefined) return value;
  }
  return undefined;
}

/** Reads the kind of a Jaeger or Zipkin span. In these formats, OpenTelemetry omits the kind of internal spans. */
export function exportedKindOf(value: unknown, attributes: Attributes): SpanKind {
  const kind = kindOf(value);
  const isOpenTelemetry = first(attributes, 'otel.scope.name', 'otel.library.name', 'telemetry.sdk.name') !== undefined;
  return kind === 'unknown' && isOpenTelemetry ? 'internal' : kind;
}

/** Identifies a process by its id, its pod, or its host and pid. */
export function instanceOf(attributes: Attributes): string {
  const id = first(attributes, 'service.instance.id');
  if (id !== undefined) return id;
  const host = first(attributes, 'k8s.pod.name', 'container.id', 'host.name', 'hostname', 'host.id', 'ip');
  const pid = attributes.get('process.pid');
  return host !== undefined && pid !== undefined ? `${host}:${pid}` : (host ?? pid ?? '');
}

export function operationOf(name: string, attributes: Attributes): string {
  return databaseOperation(attributes) ?? rpcOperation(attributes) ?? httpOperation(name, attributes) ?? maskName(name);
}

function databaseOperation(attributes: Attributes): string | undefined {
  const summary = attributes.get('db.query.summary');
  if (summary !== undefined) return maskName(summary);
  const verb = first(attributes, 'db.operation.name', 'db.operation');
  const table = first(attributes, 'db.collection.name', 'db.sql.table', 'db.mongodb.collection', 'db.cassandra.table');
  if (verb !== undefined && table !== undefined) return `${verb} ${table}`;
  const statement = first(attributes, 'db.query.text', 'db.statement', 'sql.query');
  if (statement === undefined) return verb;
  // The arguments of a command such as `GET cart:alice` are keys and values.
  return isSql(statement) ? maskSql(statement) : (verb ?? /^[a-z]+(?=\s|$)/i.exec(statement)?.[0]);
}

function rpcOperation(attributes: Attributes): string | undefined {
  const method = attributes.get('rpc.method');
  const service = attributes.get('rpc.service');
  return method === undefined || service === undefined ? method : `${service}/${method}`;
}

function httpOperation(name: string, attributes: Attributes): string | undefined {
  const method = (first(attributes, 'http.request.method', 'http.method') ?? METHOD.exec(name)?.[1])?.toUpperCase();
  if (method === undefined) return undefined;
  const route = first(attributes, 'http.route', 'url.template');
  if (route !== undefined) return `${method} ${maskPath(route)}`;
  // Some libraries put the route only into the name.
  const named = /^(?:HTTP )?(?:[a-z]+:? ?)?(\/\S*)$/i.exec(name)?.[1];
  if (named !== undefined && /[{:<*]/.test(named)) return `${method} ${maskPath(named)}`;
  const url = first(attributes, 'url.path', 'http.target', 'http.path', 'url.full', 'http.url');
  const path = url === undefined ? named : URL_PARTS.exec(url)?.[2];
  return path === undefined ? undefined : `${method} ${maskPath(path) || '/'}`;
}

/** Returns the service that a client called, or its host and port. */
export function peerOf(attributes: Attributes): string | undefined {
  const service = first(attributes, 'peer.service', 'service.peer.name');
  if (service !== undefined) return service;
  const url = first(attributes, 'url.full', 'http.url');
  const host =
    first(attributes, 'server.address', 'net.peer.name', 'peer.hostname', 'http.host') ??
    (url === undefined ? undefined : URL_PARTS.exec(url)?.[1]) ??
    first(attributes, 'network.peer.address', 'net.sock.peer.addr', 'net.peer.ip', 'peer.ipv4');
  const port = first(attributes, 'server.port', 'net.peer.port', 'peer.port', 'network.peer.port');
  return host === undefined || port === undefined || host.endsWith(`:${port}`) ? host : `${host}:${port}`;
}

export const systemOf = (attributes: Attributes): string | undefined =>
  first(attributes, 'db.system.name', 'db.system', 'messaging.system', 'db.type')?.toLowerCase() ??
  (attributes.has('kafka.topic') ? 'kafka' : attributes.has('sql.query') ? 'sql' : undefined);

export const destinationOf = (attributes: Attributes): string | undefined =>
  first(
    attributes,
    'messaging.destination.template',
    'messaging.destination.name',
    'messaging.destination',
    'messaging.source.name',
    'message_bus.destination',
    'kafka.topic',
  );

/** The gRPC codes that OpenTelemetry counts as errors of a server, and those that a client sets without a response. */
const GRPC_ERROR = /^(?:2|4|1[2-5]|UNKNOWN|DEADLINE_EXCEEDED|UNIMPLEMENTED|INTERNAL|UNAVAILABLE|DATA_LOSS)$/i;
const GRPC_NO_RESPONSE = /^(?:1|4|CANCELL?ED|DEADLINE_EXCEEDED)$/i;

export function statusOf(attributes: Attributes): { isError: boolean; hasResponse: boolean } {
  const http = Number(first(attributes, 'http.response.status_code', 'http.status_code'));
  const rpc = first(attributes, 'rpc.response.status_code', 'rpc.grpc.status_code', 'grpc.status_code');
  const isError =
    http >= 500 ||
    GRPC_ERROR.test(rpc ?? '') ||
    !/^(?:false|0)$/i.test(attributes.get('error') ?? 'false') ||
    attributes.has('error.type') ||
    attributes.get('otel.status_code') === 'ERROR';
  return { isError, hasResponse: rpc === undefined ? http >= 100 : !GRPC_NO_RESPONSE.test(rpc) };
}

/** Returns the sampling probability from the W3C trace state, Jaeger's sampler tags or a `SampleRate` of 1 in N. */
export function samplingOf(attributes: Attributes): number | undefined {
  const state = attributes.get('w3c.tracestate') ?? '';
  const threshold = /(?:^|,)\s*ot=(?:[^,]*;)?th:([\da-f]{1,14})\s*(?:$|[;,])/.exec(state)?.[1];
  const sampler = attributes.get('sampler.type');
  let probability = 1 / Number(first(attributes, 'SampleRate', 'sampleRate', 'sample_rate'));
  if (threshold !== undefined) probability = 1 - parseInt(threshold, 16) / 16 ** threshold.length;
  else if (sampler === 'probabilistic') probability = Number(attributes.get('sampler.param'));
  return probability > 0 && probability <= 1 ? probability : undefined;
}
