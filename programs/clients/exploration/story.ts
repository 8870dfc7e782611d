/** The requests of an exploration, and the earlier responses from which each one took its values. */
import type { LoggedStatement } from '../../os/base/logged-statement.ts';
import type { ApiRequest, Fields, RequestData } from '../openapi/api.ts';
import { normalise } from '../openapi/names.ts';
import type { Entity } from '../openapi/pool.ts';
import type { Binding } from '../openapi/references.ts';
import { parseResponse } from '../openapi/responses.ts';
import type { Route } from '../openapi/routes.ts';
import { succeeded, type Exchange } from '../sessions/exchange.ts';
import { samplesIn } from './fresh-values.ts';
import { isPreparedBy, type Preparation } from './preparations.ts';
import type { Service, Visitor } from './visitor.ts';

/** A request and its outcome. */
export interface Attempt {
  readonly visitor: Visitor;
  readonly service: Service;
  readonly route: Route;
  readonly request: ApiRequest;
  readonly sent: RequestData;
  readonly bindings: readonly Binding[];
  /** The words in it that were generated to be unique. */
  readonly samples: readonly string[];
  readonly exchange: Exchange;
  /** The fields that the response complains about. */
  readonly rejectedFields: readonly string[];
  /** The kinds of resource that it had to do without. */
  readonly missing: readonly string[];
  /** Those that the databases have run meanwhile. */
  readonly statements: readonly LoggedStatement[];
  /** The rows and the earlier writes that it depends on, apart from those that have provided its values. */
  readonly preparations: readonly Preparation[];
  readonly needs: readonly Attempt[];
}

/** The attempt that provided a value. Without `capture`, the client chose the value in that request. */
export interface Source {
  readonly attempt: Attempt;
  readonly capture?: string | undefined;
}

const MAX_DEPTH = 8;
/** Captures the last segment of the `Location` header. */
const LOCATION = String.raw`header:location /([\w-]+)\/?$/`;

export const isWriting = ({ request }: Attempt): boolean => request.method !== 'GET';

export const isDenied = ({ exchange: { status } }: Attempt): boolean => status === 401 || status === 403;

/** Returns the resources that a request and its rows refer to. */
export const bindingsOf = (attempt: Attempt): Binding[] =>
  [attempt, ...attempt.preparations].flatMap((one) => one.bindings);

/** Whether a rejected request has passed the check at which an earlier one failed. */
export function isFurther(now: Attempt, before: Attempt): boolean {
  const { status = 429 } = now.exchange;
  const gain = now.statements.length - before.statements.length;
  if (status === 429 || status === 401) return false;
  // The rights may be checked with fewer statements for an admin, and a locked account may not be found at all.
  if (isDenied(before) && !isDenied(now)) return gain > 0 || now.request.guessed || status !== 404;
  const hits = ({ statements }: Attempt): number => statements.filter((one) => one.hasRows && !one.hasBadData).length;
  if (before.request.guessed && !now.request.guessed && hits(now) > hits(before)) return true;
  if (status === before.exchange.status) return gain > 0 && now.exchange.body.length !== before.exchange.body.length;
  return gain > 0 || (gain === 0 && before.exchange.status === 404 && hits(now) > hits(before));
}

/** Returns the generated words of `data`, given other data for the same request. */
export function samplesOf(data: unknown, twin: unknown, bound: ReadonlySet<unknown>, now: number): string[] {
  if (bound.has(data)) return [];
  if (typeof data === 'string') return samplesIn(data, twin, now);
  // Small numbers are random quantities, and large ones are keys that the client chooses.
  if (typeof data === 'number') return data !== twin && Number.isInteger(data) && data > 1000 ? [String(data)] : [];
  if (typeof data !== 'object' || data === null || 'toJSON' in data) return [];
  return Object.entries(data).flatMap(([key, one]) => samplesOf(one, (twin as Fields | undefined)?.[key], bound, now));
}

/** Returns the path of `value` in the object that is most like the resource. The last of several items is `-1`. */
function pathOf(body: unknown, { name, value, entity }: Binding): { path: string; score: number } | undefined {
  let best: { path: string; score: number } | undefined;
  const visit = (node: unknown, path: readonly string[], parent: unknown): void => {
    if (typeof node === 'object' && node !== null) {
      if (path.length > MAX_DEPTH) return;
      const last = Array.isArray(node) && node.length > 1 ? String(node.length - 1) : undefined;
      for (const [key, one] of Object.entries(node)) visit(one, [...path, key === last ? '-1' : key], node);
      return;
    }
    if (String(node) !== String(value)) return;
    const key = normalise(path.at(-1) ?? '');
    const alike = Object.entries(parent ?? {}).filter(([field, one]) => entity.fields.get(normalise(field)) === one);
    // A small id may equal a quantity of the same resource.
    const isNamed = key === normalise(name) || key === 'id' || (key.startsWith(entity.kind) && key.endsWith('id'));
    const score =
      alike.length + (isNamed ? 0.75 : /id|cod|no$/.test(key) ? 0.5 : 0) + (key.includes(entity.kind) ? 0.5 : 0);
    if (best === undefined || score > best.score) best = { path: path.join('.') || '$', score };
  };
  visit(body, [], undefined);
  return best;
}

export class Story {
  readonly attempts: Attempt[] = [];
  readonly preparations: Preparation[] = [];
  private readonly bodies = new Map<Attempt, unknown>();
  private readonly sources = new Map<Binding, Source | undefined>();

  /** The users whose rights come from prepared rows. */
  get promoted(): Visitor[] {
    return [...new Set(this.preparations.flatMap(({ user }) => user ?? []))];
  }

  /** Returns the successful writes before an attempt. */
  writesBefore(attempt: Attempt): Attempt[] {
    return this.successesBefore(attempt).filter(isWriting);
  }

  creatorOf(entity: Entity): Attempt | undefined {
    return this.attempts.find((one) => one.request === entity.source && isWriting(one));
  }

  /** Returns undefined for the key of a seeded or prepared row, and for a value that only a login has returned. */
  sourceOf(binding: Binding, user: Attempt): Source | undefined {
    if (user.preparations.some((one) => isPreparedBy(one, binding))) return undefined;
    if (!this.sources.has(binding)) this.sources.set(binding, this.findSource(binding, this.successesBefore(user)));
    return this.sources.get(binding);
  }

  /** Returns the attempts with all those that provided their values, transitively, in their original order. */
  slice(wanted: readonly Attempt[]): Attempt[] {
    const all = new Set(wanted);
    for (const attempt of all) {
      for (const needed of attempt.needs) all.add(needed);
      for (const binding of bindingsOf(attempt)) {
        const source = this.sourceOf(binding, attempt)?.attempt;
        if (source === undefined) continue;
        all.add(source);
        // A list may show a resource whose creation did not return its id.
        const fields = new Set([...binding.entity.fields.values()].map(String));
        const creator = this.writesBefore(source).find(({ samples }) => samples.some((one) => fields.has(one)));
        if (creator !== undefined && !isWriting(source)) all.add(creator);
      }
    }
    return this.attempts.filter((one) => all.has(one));
  }

  private successesBefore(attempt: Attempt): Attempt[] {
    return this.attempts.slice(0, this.attempts.indexOf(attempt)).filter(({ exchange }) => succeeded(exchange));
  }

  private findSource(binding: Binding, earlier: readonly Attempt[]): Source | undefined {
    const first = earlier.find(({ request }) => request === binding.entity.source);
    const own = first && pathOf(this.bodyOf(first), binding);
    if (first !== undefined && own !== undefined) return { attempt: first, capture: own.path };
    if (String(first?.exchange.headers?.['location']).includes(String(binding.value)))
      return { attempt: first as Attempt, capture: LOCATION };
    // Another response must also have a second field of the resource, or a small id could be that of anything.
    const least = String(binding.value).length < 8 ? 2 : 0;
    for (const attempt of binding.entity.source === undefined ? [] : earlier.slice(first && earlier.indexOf(first))) {
      const found = pathOf(this.bodyOf(attempt), binding);
      if (found !== undefined && found.score >= least) return { attempt, capture: found.path };
    }
    return first && { attempt: first };
  }

  private bodyOf(attempt: Attempt): unknown {
    if (!this.bodies.has(attempt)) this.bodies.set(attempt, parseResponse(attempt.exchange.body));
    return this.bodies.get(attempt);
  }
}
