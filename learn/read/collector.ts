/** Builds the spans of one file from the fields that every format has, and counts those that it skips. */
import { ConfigError, type Micros } from '../../sim/index.ts';
import type { Span, SpanKind } from '../base/span.ts';
import { type Attributes, destinationOf, instanceOf, operationOf } from './conventions.ts';
import { peerOf, samplingOf, statusOf, systemOf } from './conventions.ts';
import { counted } from '../../sim/base/text.ts';
import { checkSpanCount } from './limits.ts';

export type Draft = { -readonly [Key in keyof Span]: Span[Key] };

export interface SpanFields {
  readonly trace: string;
  readonly id: string;
  readonly parent: string | undefined;
  readonly follows?: boolean;
  readonly link?: Span['link'];
  readonly name: string;
  readonly kind: SpanKind;
  readonly start: Micros | undefined;
  readonly end: Micros | undefined;
  readonly attributes: Attributes;
}

const NO_SERVICE = 'unknown';
const FORMATS = 'spans as OTLP JSON, Jaeger JSON, Zipkin JSON or CSV';

/** Returns the error for a file that is not a recording. */
export const unknownFormat = (name: string, found: string, advice: string): ConfigError =>
  new ConfigError(name, found, `${FORMATS}. ${advice}`);

export const isUnknownFormat = (error: unknown): boolean =>
  error instanceof ConfigError && error.expected.startsWith(FORMATS);

/** Copies a string. In V8, a substring keeps the whole chunk that it was cut from in memory. */
export const detached = (text: string): string => JSON.parse(JSON.stringify(text)) as string;

export class SpanCollector {
  readonly name: string;
  readonly spans: Draft[] = [];
  private readonly notes = new Set<string>();
  private readonly skipped = new Map<string, { count: number; line: number }>();
  private readonly strings = new Map<string, string>();

  constructor(name: string) {
    this.name = name;
  }

  /** Adds a span, unless its times are incomplete. Its service comes from its attributes until `setProcess`. */
  add(fields: SpanFields, line: number): Draft | undefined {
    const { start, end, kind, attributes } = fields;
    if (start === undefined) return this.skip('without a start time', line);
    if (end === undefined) return this.skip('without an end time', line);
    if (end < start) return this.skip('with a negative duration', line);
    checkSpanCount(this.spans.length + 1, 'spans');
    const { isError, hasResponse } = statusOf(attributes);
    const span: Draft = {
      trace: this.intern(fields.trace),
      id: fields.id,
      parent: fields.parent === fields.id ? undefined : fields.parent,
      follows: fields.follows ?? false,
      link: fields.link,
      service: this.intern(attributes.get('service.name') ?? NO_SERVICE),
      // The host attributes of a span may describe its peer, so they only count beside a service name.
      instance: attributes.has('service.name') ? this.intern(instanceOf(attributes)) : '',
      name: this.intern(fields.name),
      operation: this.intern(operationOf(fields.name, attributes)),
      kind,
      start,
      end,
      isError,
      hasResponse,
      peer: kind === 'server' ? undefined : this.intern(peerOf(attributes)),
      system: this.intern(systemOf(attributes)),
      destination: this.intern(destinationOf(attributes)),
      sampling: samplingOf(attributes),
    };
    this.spans.push(span);
    return span;
  }

  /** Applies the attributes of a resource or process, which may follow its spans in the file. */
  setProcess(spans: readonly Draft[], attributes: Attributes): void {
    const service = this.intern(attributes.get('service.name'));
    const instance = this.intern(instanceOf(attributes));
    const sampling = samplingOf(attributes);
    for (const span of spans) {
      span.service = service ?? span.service;
      span.instance = instance || span.instance;
      span.sampling ??= sampling;
    }
  }

  warn(text: string): void {
    this.notes.add(text);
  }

  warnings(): string[] {
    const texts = [...this.notes];
    for (const [reason, { count, line }] of this.skipped)
      texts.push(`Skipped ${counted(count, 'span')} ${reason} (${count === 1 ? '' : 'first on '}line ${line}).`);
    const unnamed = this.spans.reduce((count, span) => count + Number(span.service === NO_SERVICE), 0);
    if (unnamed > 0) texts.push(`Used the service name "${NO_SERVICE}" for ${counted(unnamed, 'span')} without one.`);
    return texts.map((text) => `${this.name}: ${text}`);
  }

  private skip(reason: string, line: number): undefined {
    const entry = this.skipped.get(reason) ?? { count: 0, line };
    entry.count++;
    this.skipped.set(reason, entry);
  }

  private intern<T extends string | undefined>(text: T): T {
    if (text === undefined) return text;
    let copy = this.strings.get(text);
    if (copy === undefined) {
      copy = detached(text);
      this.strings.set(copy, copy);
    }
    return copy as T;
  }
}
