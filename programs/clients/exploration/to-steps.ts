/** Turns the attempts of an exploration into steps that other users can send: values become placeholders. */
import { isReference, type Cells, type PreparedRow } from '../../../sim/base/prepared-row.ts';
import { snakeCase } from '../../../sim/base/text.ts';
import { normalise } from '../openapi/names.ts';
import { idOf } from '../openapi/pool.ts';
import type { Binding } from '../openapi/references.ts';
import { Upload } from '../openapi/uploads.ts';
import type { HttpRequestStep } from '../sessions/options.ts';
import { capture, percentDecoded } from '../sessions/template.ts';
import { withPlaceholders } from './fresh-values.ts';
import { bindingsOf, type Attempt, type Story } from './story.ts';
import { hostOf, type Service, type Visitor } from './visitor.ts';

export interface SequenceStep extends HttpRequestStep {
  /** The rows that are prepared before the request. */
  readonly rows?: readonly PreparedRow[];
}

const USER_VALUES = ['userId', 'email', 'username', 'password'];

export class StepWriter {
  private readonly story: Story;
  private readonly attempts: readonly Attempt[];
  private readonly visitors: readonly Visitor[];
  private readonly samples: ReadonlySet<string>;
  /** The name for each path that is captured from an attempt's response. */
  private readonly captures = new Map<Attempt, Map<string, string>>();
  private readonly names = new Set<string>(USER_VALUES);

  constructor(story: Story, attempts: readonly Attempt[], visitors: readonly Visitor[]) {
    this.story = story;
    this.attempts = attempts;
    this.visitors = visitors;
    // A row that is deleted gets a new key in each pass, or it would seem to have come back.
    const deletes = attempts.some(({ route }) => route.deletes);
    const rows = attempts.flatMap(({ preparations }) => preparations).filter(({ isShared }) => deletes || !isShared);
    this.samples = new Set([...attempts, ...rows].flatMap(({ samples }) => samples));
  }

  /** Steps for the service `first` do not name it. */
  steps(first: Service): SequenceStep[] {
    const steps = this.attempts.map((one) => this.stepOf(one, first));
    return steps.map((step, at) => {
      const captures = [...(this.captures.get(this.attempts[at] as Attempt) ?? [])];
      if (captures.length === 0) return step;
      return { ...step, capture: Object.fromEntries(captures.map(([path, name]) => [name, path])) };
    });
  }

  private stepOf(attempt: Attempt, first: Service): SequenceStep {
    const { request, sent, service, visitor, preparations } = attempt;
    const headers = Object.entries(request.headers)
      .filter(([name]) => name !== 'content-type')
      .map(([name, value]) => [name, this.textOf(attempt, name, value)] as const);
    return {
      request: `${request.method} ${this.pathOf(attempt)}`,
      ...(service !== first && { service: hostOf(service) }),
      ...(visitor.label !== undefined && { user: visitor.label }),
      ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
      ...(sent.body !== undefined && { body: this.dataOf(attempt, '', sent.body) }),
      ...(preparations.length > 0 && { rows: preparations.map(({ row }) => this.rowOf(attempt, row)) }),
    };
  }

  private rowOf(attempt: Attempt, row: PreparedRow): PreparedRow {
    const { where, set, insert } = row;
    const valueOf = (name: string, value: unknown): unknown =>
      isReference(value) ? this.rowOf(attempt, value) : this.dataOf(attempt, name, value);
    const cellsOf = (cells: Cells): Cells =>
      Object.fromEntries(Object.entries(cells).map(([name, value]) => [name, valueOf(name, value)]));
    return {
      ...row,
      where: cellsOf(where),
      ...(set && { set: cellsOf(set) }),
      ...(insert && { insert: cellsOf(insert) }),
    };
  }

  private pathOf(attempt: Attempt): string {
    const { request, sent } = attempt;
    const [path = '', query] = request.path.split('?');
    const templates = request.operation.path.split('/');
    const segments = path.split('/').map((segment, at, all) => {
      const names = [...(templates.at(at - all.length) ?? '').matchAll(/\{([^{}]*)\}/g)].map(([, name = '']) => name);
      return names.reduce((text, name) => {
        const value = String(sent.path[name]);
        return text.replace(encodeURIComponent(value), (encoded) => this.encodedTextOf(attempt, name, encoded));
      }, segment);
    });
    const pairs = query?.replace(
      /([^&=]+)=([^&]*)/g,
      (_all, name: string, value: string) => `${name}=${this.encodedTextOf(attempt, percentDecoded(name), value)}`,
    );
    return [segments.join('/'), pairs].filter(Boolean).join('?');
  }

  private encodedTextOf(attempt: Attempt, name: string, encoded: string): string {
    const text = this.textOf(attempt, name, percentDecoded(encoded.replaceAll('+', ' ')));
    return text.includes('{{')
      ? text.replace(/\{\{.*?\}\}|[^]/g, (one) => (one.length > 1 ? one : escape(one)))
      : encoded;
  }

  private textOf(attempt: Attempt, name: string, text: string): string {
    const placeholder = this.placeholderFor(attempt, name, text)?.name;
    return placeholder === undefined ? withPlaceholders(text, this.samples) : `{{${placeholder}}}`;
  }

  private dataOf(attempt: Attempt, name: string, data: unknown): unknown {
    if (data instanceof Upload) return `{{file.${data.name.replace(/.*\./, '')}}}`;
    if (Array.isArray(data)) return data.map((one) => this.dataOf(attempt, name, one));
    if (typeof data === 'object' && data !== null)
      return Object.fromEntries(Object.entries(data).map(([key, one]) => [key, this.dataOf(attempt, key, one)]));
    if (typeof data !== 'string' && typeof data !== 'number') return data;
    const found = this.placeholderFor(attempt, name, data);
    // A response may have a number where the request needs a string, or the reverse.
    const conversion = typeof data === 'number' ? '|number' : '|string';
    if (found !== undefined) return `{{${found.name}${typeof found.original === typeof data ? '' : conversion}}}`;
    if (typeof data === 'string') return withPlaceholders(data, this.samples);
    return this.samples.has(String(data)) ? `{{new.${data}|number}}` : data;
  }

  private placeholderFor(
    attempt: Attempt,
    name: string,
    value: unknown,
  ): { name: string; original: unknown } | undefined {
    const equal = bindingsOf(attempt).filter((one) => String(one.value) === String(value));
    // A binding is named `id` if its field is named after the resource.
    const binding =
      equal.find((one) => normalise(one.name) === normalise(name)) ??
      equal.find(
        (one) => name === '' || (one.name === 'id' && normalise(name).startsWith(one.entity.kind.slice(0, -1))),
      );
    const source = binding && this.story.sourceOf(binding, attempt);
    if (binding !== undefined && source?.capture !== undefined) {
      const { exchange } = source.attempt;
      const original = capture(source.capture, exchange, () => undefined) ?? String(value);
      return { name: this.captureName(source.attempt, source.capture, binding), original };
    }
    for (const visitor of new Set([attempt.visitor, ...this.visitors]))
      for (const key of USER_VALUES) {
        const original = visitor.valueOf(key);
        const isMeant = key === 'userId' ? binding?.entity.kind === 'user' : typeof value === 'string';
        if (!isMeant || original === undefined || String(original) !== String(value)) continue;
        return { name: visitor === attempt.visitor ? key : `${visitor.label ?? 'first'}.${key}`, original };
      }
    // A seeded row also gets a source once a later response has it.
    const isSeeded = this.story.attempts.some(({ request }) => request === binding?.entity.source);
    if (binding?.entity.source !== undefined && !isSeeded && source === undefined && /^\w+$/.test(binding.entity.kind))
      return { name: `login.${binding.entity.kind}`, original: idOf(binding.entity) };
    // A fixed value may be a secret, so the steps have only its name.
    const fixed = Object.entries(attempt.service.shared.settings.values).find(
      ([key, one]) => normalise(key) === normalise(name) && String(one) === String(value) && /^[\w-]+$/.test(key),
    );
    return fixed && { name: fixed[0], original: fixed[1] };
  }

  private captureName(attempt: Attempt, path: string, { name, entity }: Binding): string {
    const own = this.captures.get(attempt) ?? new Map<string, string>();
    this.captures.set(attempt, own);
    const segment = attempt.request.operation.path.match(/[\w-]+(?![^{]*\})/g)?.at(-1) ?? entity.kind;
    const words = snakeCase(/^(id|uuid|slug|key)?s?$/i.test(name) ? `${segment.replace(/s$/, '')}_id` : name);
    const base = words.replace(/[^a-z\d_]/g, '').replace(/_(.)/g, (_all, next: string) => next.toUpperCase()) || 'id';
    let unique = base;
    for (let n = 2; !own.has(path) && this.names.has(unique); n++) unique = `${base}${n}`;
    if (!own.has(path)) own.set(path, unique);
    this.names.add(unique);
    return own.get(path) as string;
  }
}

const escape = (character: string): string => (/[\ud800-\udfff]/.test(character) ? '' : encodeURIComponent(character));
