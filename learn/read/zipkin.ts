/** Reads Zipkin's spans: version 2, and version 1, in which annotations mark the client and the server. */
import type { SpanFields } from './collector.ts';
import { type Attributes, exportedKindOf } from './conventions.ts';
import { attributesOf } from './otlp.ts';
import { type JsonObject, microsOf, objectOf, objectsOf, optionalId, requiredId, textOf } from './values.ts';

/** The kinds of version 1, each with the annotations of its start and end. */
const SIDES = [
  ['client', 'cs', 'cr'],
  ['server', 'sr', 'ss'],
  ['producer', 'ms', 'ws'],
  ['consumer', 'mr', 'mr'],
] as const;

/** Returns one span, or two if a span of version 1 has both a client and a server. */
export function zipkinSpans(span: JsonObject): SpanFields[] {
  const annotations = objectsOf(span.annotations, 'annotations');
  const tags = objectsOf(span.binaryAnnotations, 'binaryAnnotations');
  const located = annotations.find(({ endpoint }) => endpoint) ?? tags.find(({ endpoint }) => endpoint);
  if (located === undefined) return [version2(span)];
  const common = { ...span, tags, remoteEndpoint: tags.find(({ key }) => key === 'sa')?.endpoint };
  const sides = SIDES.flatMap(([kind, from, to]) => {
    const first = annotations.find(({ value }) => value === from);
    if (first === undefined) return [];
    const start = microsOf(first.timestamp, 'annotations.timestamp');
    const end = microsOf(annotations.find(({ value }) => value === to)?.timestamp, 'annotations.timestamp');
    const duration = start === undefined || end === undefined ? undefined : end - start;
    return version2({ ...common, kind, timestamp: start, duration, localEndpoint: first.endpoint });
  });
  return sides.length > 0 ? sides : [version2({ ...common, localEndpoint: located.endpoint })];
}

function version2(span: JsonObject): SpanFields {
  const attributes = attributesOf(span.tags, 'tags');
  // An error tag marks a failure even if it is empty.
  if ((span.tags as JsonObject | null | undefined)?.error === '') attributes.set('error', 'true');
  const local = objectOf(span.localEndpoint, 'localEndpoint');
  const remote = objectOf(span.remoteEndpoint, 'remoteEndpoint');
  setDefault(attributes, 'service.name', local.serviceName);
  setDefault(attributes, 'ip', local.ipv4 ?? local.ipv6);
  setDefault(attributes, 'peer.service', remote.serviceName);
  setDefault(attributes, 'network.peer.address', remote.ipv4 ?? remote.ipv6);
  setDefault(attributes, 'network.peer.port', remote.port || undefined);
  const kind = exportedKindOf(span.kind, attributes);
  const start = microsOf(span.timestamp, 'timestamp') || undefined;
  // Sending or receiving a message is often recorded as an instant.
  const duration = microsOf(span.duration, 'duration') ?? (kind === 'producer' || kind === 'consumer' ? 0 : undefined);
  return {
    trace: requiredId(span.traceId, 'traceId'),
    id: requiredId(span.id, 'id'),
    parent: optionalId(span.parentId, 'parentId'),
    name: textOf(span.name) ?? '',
    kind,
    start,
    end: start === undefined || duration === undefined ? undefined : start + duration,
    attributes,
  };
}

function setDefault(attributes: Attributes, key: string, value: unknown): void {
  const text = textOf(value);
  if (text !== undefined && !attributes.has(key)) attributes.set(key, text);
}
