/**
 * Exports a run as OpenTelemetry spans in OTLP JSON (opentelemetry-proto 1.x), which Jaeger and the collector can read.
 * Ids are derived from the digest and the start, so the same input always gives the same text.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { ConfigError } from '../../sim/base/errors.ts';
import { checkOptions, type OptionFields } from '../../sim/base/options.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { ResultWithSpans, RunSpan } from '../../sim/spans/run-span.ts';
import { recordedTrace } from './recorded-trace.ts';
import { Conventions, type Attributes } from './spans/conventions.ts';
import { recordedSpans } from './spans/recorded-spans.ts';

/** The options of `otlpSpans`. */
export interface OtlpOptions {
  /**
   * The date of virtual time 0.
   * @defaultValue 2026-01-01T00:00:00Z
   */
  readonly start?: Date;
  /**
   * Leaves out the traces that end before this virtual time, in µs.
   * @defaultValue `0`
   */
  readonly from?: Micros;
  /**
   * Leaves out the traces that start after this virtual time, in µs.
   * @defaultValue The end of the run.
   */
  readonly to?: Micros;
  /**
   * Whether to include health checks, heartbeats and other traces that no operation has caused.
   * @defaultValue `false` for a YAML design that ran with `runWithSpans`, otherwise `true`.
   */
  readonly background?: boolean;
}

const OPTIONS: OptionFields<OtlpOptions> = { start: true, from: true, to: true, background: true };
const DEFAULT_START = Date.UTC(2026, 0, 1);
/** OTLP's times are unsigned 64-bit numbers of ns, and many readers take them as signed. */
const LATEST_START = Date.UTC(2100, 0, 1);
const SPANS_PER_PART = 2000;

/**
 * Exports a run as OpenTelemetry spans in OTLP JSON. A result of `runWithSpans` gives client, server, producer and
 * consumer spans. A recorded run gives only one span for each operation and message.
 *
 * @throws ConfigError if the run has neither spans nor a trace, or an option is invalid.
 */
export function otlpSpans(result: RunResult, options: OtlpOptions = {}): string {
  // `results.map(otlpSpans)` passes an index.
  return [...otlpParts(result, typeof options === 'number' ? {} : options)].join('');
}

/** Yields the text of `otlpSpans` in parts, because a long run does not fit in one string. */
export function* otlpParts(result: RunResult, options: OtlpOptions): Generator<string> {
  const { start = new Date(DEFAULT_START), from = 0, to = Infinity } = checkOptions(options, OPTIONS, 'otlpSpans');
  const origin = typeof start?.getTime === 'function' ? start.getTime() : NaN;
  if (!(origin >= 0 && origin < LATEST_START))
    throw new ConfigError('otlpSpans.start', start, 'a Date from 1970 to 2099');
  const { spans: all = recordedSpans(result, recordedTrace(result)) } = result as Partial<ResultWithSpans>;
  const isDesign =
    'spans' in result && result.components?.some(({ type }) => type === 'clients' || type === 'workers') === true;
  const { background = !isDesign } = options;
  const conventions = new Conventions(result, all);
  const spans = background ? all : all.filter(({ index }) => !conventions.isBackground(index));
  const salt = bytesToHex(sha256(utf8ToBytes(`${result.digest}/${origin}`))).slice(0, 16);
  const encode = spanEncoder(conventions, origin, salt);
  const scope = JSON.stringify({ name: 'orrery', version: result.version });
  let separator = '';
  yield '{"resourceSpans":[';
  for (const [node, list] of Map.groupBy(within(spans, conventions, from, to), (span) => span.node)) {
    const resource = attributesText({
      'service.name': conventions.services.get(node) ?? node,
      'service.instance.id': node,
      'service.namespace': result.scenario,
      'telemetry.sdk.name': 'orrery',
    });
    yield `${separator}{"resource":{"attributes":${resource}},"scopeSpans":[{"scope":${scope},"spans":[`;
    for (let i = 0; i < list.length; i += SPANS_PER_PART) {
      const texts = list.slice(i, i + SPANS_PER_PART).map(encode);
      yield `${i === 0 ? '' : ','}${texts.join(',')}`;
    }
    yield ']}]}';
    separator = ',';
  }
  yield ']}';
}

/** Returns the spans of the traces that overlap a period. */
function within(spans: readonly RunSpan[], conventions: Conventions, from: Micros, to: Micros): readonly RunSpan[] {
  if (from === 0 && to === Infinity) return spans;
  const { roots } = conventions;
  const overlapping = spans.filter((span) => span.start <= to && conventions.describe(span).end >= from);
  const kept = new Set(overlapping.map(({ index }) => roots[index]));
  return spans.filter(({ index }) => kept.has(roots[index]));
}

/** `origin` is in ms since the Unix epoch, and `salt` has 16 hexadecimal digits. */
function spanEncoder(conventions: Conventions, origin: number, salt: string): (span: RunSpan) => string {
  const { parents, roots } = conventions;
  const high = parseInt(salt.slice(0, 8), 16);
  const low = parseInt(salt.slice(8), 16);
  const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
  // Multiplication by an odd number is a bijection, so the ids are unique. Viewers abbreviate an id to its start.
  const spanId = (index: number): string => hex(Math.imul(index + 1, 0x9e3779b9) ^ high) + hex(low);
  const ids = (index: number): string =>
    `"traceId":"${spanId(roots[index] as number)}${salt}","spanId":"${spanId(index)}"`;
  // A double holds the µs since the epoch exactly, but not the ns.
  const nanos = (at: Micros): string => `"${BigInt(origin * 1000 + Math.round(at)) * 1000n}"`;
  return (span) => {
    const { name, kind, end, attributes, status } = conventions.describe(span);
    const parent = parents[span.index] as number;
    return (
      `{${ids(span.index)}${parent < 0 ? '' : `,"parentSpanId":"${spanId(parent)}"`}` +
      `,"name":${JSON.stringify(name)},"kind":${kind}` +
      `,"startTimeUnixNano":${nanos(span.start)},"endTimeUnixNano":${nanos(end)}` +
      `,"attributes":${attributesText(attributes)}` +
      (span.producer === undefined ? '' : `,"links":[{${ids(span.producer)}}]`) +
      `,"status":${JSON.stringify(status)}}`
    );
  };
}

function attributesText(attributes: Attributes): string {
  const texts: string[] = [];
  for (const key in attributes) {
    const value = attributes[key];
    if (value === undefined) continue;
    const typed =
      typeof value === 'string'
        ? `"stringValue":${JSON.stringify(value)}`
        : typeof value === 'number'
          ? `"intValue":"${value}"`
          : `"boolValue":${value}`;
    texts.push(`{"key":"${key}","value":{${typed}}}`);
  }
  return `[${texts.join(',')}]`;
}
