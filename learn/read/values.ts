/** Checks and converts the fields of a span. An error names the field, and `located` adds the file and line. */
import { isRecord } from '../../sim/base/objects.ts';
import { ConfigError, type Micros } from '../../sim/index.ts';
import type { SpanKind } from '../base/span.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

const isAbsent = (value: unknown): value is null | undefined | '' =>
  value === undefined || value === null || value === '';

/** Runs `read`, and puts the file and line in front of the field of a ConfigError. */
export function located<T>(name: string, line: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new ConfigError(`${name}:${line}: ${error.field}`, error.value, error.expected);
  }
}

export function objectOf(value: unknown, field: string): JsonObject {
  if (isAbsent(value)) return {};
  if (!isRecord(value)) throw new ConfigError(field, value, 'an object');
  return value;
}

export function objectsOf(value: unknown, field: string): readonly JsonObject[] {
  if (isAbsent(value)) return [];
  if (!Array.isArray(value) || !value.every(isRecord)) throw new ConfigError(field, value, 'a list of objects');
  return value;
}

/** Returns a string, number or boolean as a string, and `undefined` for an empty string or anything else. */
export function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value === '' ? undefined : value;
  return typeof value === 'number' || typeof value === 'boolean' ? String(value) : undefined;
}

/** Returns an id, with hex and base64 as lower-case hex. An id of zeros means that there is none. */
export function optionalId(value: unknown, field: string): string | undefined {
  if (isAbsent(value)) return undefined;
  if (typeof value !== 'string' && !Number.isSafeInteger(value))
    throw new ConfigError(field, value, 'an id as a string');
  const id = hexOf(String(value));
  return /^0+$/.test(id) ? undefined : id;
}

export function requiredId(value: unknown, field: string): string {
  if (isAbsent(value)) throw new ConfigError(field, '', 'an id');
  return optionalId(value, field) ?? '0';
}

function hexOf(id: string): string {
  if (/^[\da-f]+$/.test(id)) return id;
  if (/^(?:0x)?[\da-f]+$/i.test(id)) return id.toLowerCase().replace('0x', '');
  if (!/^(?:[\w+/-]{11}=|[\w+/-]{22}==)$/.test(id)) return id;
  return Uint8Array.fromBase64(id.replaceAll('-', '+').replaceAll('_', '/')).toHex();
}

/** In the order of OTLP's enum. */
const KINDS: readonly SpanKind[] = ['unknown', 'internal', 'server', 'client', 'producer', 'consumer'];

/** Reads a kind by its name or its number in OTLP. Other values are `unknown`. */
export function kindOf(value: unknown): SpanKind {
  const text = (textOf(value) ?? '').toLowerCase().replace(/^span_?kind[_.]/, '');
  return KINDS.find((kind, index) => kind === text || index === Number(text)) ?? 'unknown';
}

/** Reads microseconds, as Jaeger and Zipkin write them. */
export function microsOf(value: unknown, field: string): Micros | undefined {
  if (isAbsent(value)) return undefined;
  const micros = typeof value === 'number' || typeof value === 'string' ? Math.round(Number(value)) : NaN;
  if (!Number.isSafeInteger(micros)) throw new ConfigError(field, value, 'a number of microseconds');
  return micros;
}

/** Reads nanoseconds, and truncates them to microseconds as Jaeger and Zipkin exporters do. */
export function nanosOf(value: unknown, field: string): Micros | undefined {
  if (isAbsent(value)) return undefined;
  let micros = NaN;
  if (typeof value === 'string' && /^\d+$/.test(value)) micros = Number(value.slice(0, -3));
  else if (typeof value === 'number' && value >= 0) micros = Math.floor(value / 1000);
  if (!Number.isSafeInteger(micros)) throw new ConfigError(field, value, 'nanoseconds since 1970');
  return micros;
}
