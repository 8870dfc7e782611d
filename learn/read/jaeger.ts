/** Reads the spans and processes that Jaeger's UI and HTTP API export. */
import type { SpanFields } from './collector.ts';
import { type Attributes, exportedKindOf } from './conventions.ts';
import { attributesOf } from './otlp.ts';
import { type JsonObject, microsOf, objectOf, objectsOf, optionalId, requiredId, textOf } from './values.ts';

export function jaegerProcess(value: unknown): Attributes {
  const { tags, serviceName } = objectOf(value, 'process');
  const attributes = attributesOf(tags, 'process.tags');
  const service = textOf(serviceName);
  if (service !== undefined) attributes.set('service.name', service);
  return attributes;
}

export function jaegerSpan(span: JsonObject): SpanFields {
  const trace = requiredId(span.traceID, 'traceID');
  const attributes = attributesOf(span.tags, 'tags');
  const references = objectsOf(span.references, 'references').flatMap((reference) => {
    const id = optionalId(reference.spanID, 'references.spanID');
    const follows = reference.refType === 'FOLLOWS_FROM';
    return id === undefined ? [] : { trace: optionalId(reference.traceID, 'references.traceID') ?? trace, id, follows };
  });
  const declared = optionalId(span.parentSpanID, 'parentSpanID');
  const local = references.filter((reference) => reference.trace === trace);
  const parent = local.find(({ id, follows }) => (declared === undefined ? !follows : id === declared));
  const above = declared === undefined ? (parent ?? local[0]) : parent;
  const link = references.find((reference) => reference !== above);
  const start = microsOf(span.startTime, 'startTime');
  const duration = microsOf(span.duration, 'duration');
  return {
    trace,
    id: requiredId(span.spanID, 'spanID'),
    parent: declared ?? above?.id,
    follows: above?.follows ?? false,
    link: link && { trace: link.trace, id: link.id },
    name: textOf(span.operationName) ?? '',
    kind: exportedKindOf(attributes.get('span.kind'), attributes),
    start,
    end: start === undefined || duration === undefined ? undefined : start + duration,
    attributes,
  };
}
