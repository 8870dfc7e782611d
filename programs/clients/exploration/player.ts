/** Sends the steps of one sequence for a party of users. */
import type { PreparedRow } from '../../../sim/base/prepared-row.ts';
import type { Micros } from '../../../sim/index.ts';
import { parseResponse } from '../openapi/responses.ts';
import { uploadFor } from '../openapi/uploads.ts';
import { sendAuthorised } from '../sessions/authorised.ts';
import { succeeded, type Exchange, type SessionRequest } from '../sessions/exchange.ts';
import { generated, SECOND, type Session } from '../sessions/session.ts';
import { requestOf, runStep } from '../sessions/steps.ts';
import type { Task } from '../sessions/task.ts';
import { capture, fill, placeholdersIn, textOf } from '../sessions/template.ts';
import { valueLike } from './fresh-values.ts';
import { prepareRows } from './sequence-session.ts';
import type { SequenceStep } from './to-steps.ts';
import { hostOf, type Party, type Service } from './visitor.ts';

/** The pause before each step. */
export const STEP_PAUSE: Micros = 20_000;
/** A service may learn of another's resource only through a message. */
const PROPAGATION: Micros = SECOND;
const MAX_BACKOFF: Micros = 2 * SECOND;

/** A new user's list may be shorter than that of the exploration, so a missing item means the last one. */
function captured(source: string, { body, headers = {} }: Exchange, { credentials, values }: Session): unknown {
  const data = parseResponse(body);
  const response = { headers, body: typeof data === 'object' ? JSON.stringify(data) : body };
  const read = (path: string): unknown => capture(path, response, (name) => credentials.cookie(name), values);
  return read(source) ?? read(source.replace(/(?<=^|\.)\d+(?=\.|$)/g, '-1'));
}

/** A deposit, for example, may be credited only once a job has charged the card. */
const isUnfinished = (exchange: Exchange | undefined): boolean =>
  exchange !== undefined && (exchange.status === 202 || /"(pending|processing|queued)"/i.test(exchange.body));

const isNamed = (service: Service, name = ''): boolean =>
  [hostOf(service), hostOf(service).replace(/:\d+$/, '')].includes(name);

export interface BuiltRequest {
  readonly session: Session;
  readonly request: SessionRequest;
}

export class Player {
  party: Party;
  private readonly services: readonly Service[];
  private readonly steps: readonly SequenceStep[];
  /** The values that the steps have captured or generated. */
  private readonly values = new Map<string, unknown>();
  private pass = 0;

  constructor(services: readonly Service[], steps: readonly SequenceStep[], party: Party) {
    this.services = services;
    this.steps = steps;
    this.party = party;
  }

  /** Returns a player that starts with the same values. */
  fork(): Player {
    const copy = new Player(this.services, this.steps, this.party);
    for (const [name, value] of this.values) copy.values.set(name, value);
    return copy;
  }

  serviceOf({ service }: SequenceStep): Service {
    return this.services.find((one) => isNamed(one, service)) ?? (this.services[0] as Service);
  }

  /**
   * Sends the steps from the index `from` on, with new unique values, and returns their exchanges. A step is left out
   * if it lacks a value. After a failure, it still has those of the pass before. With `isPatient`, a rejected step is
   * sent again later if an earlier one went to another service, or has left its work to a job.
   */
  *play(from: number, isPatient: boolean): Task<(Exchange | undefined)[]> {
    this.renew(from);
    const exchanges: (Exchange | undefined)[] = [];
    for (const [at, step] of this.steps.entries()) {
      if (at < from) continue;
      const service = this.serviceOf(step);
      let exchange = yield* this.send(step, at);
      const isElsewhere = this.steps.slice(0, at).some((one) => this.serviceOf(one) !== service);
      const isEarly = isElsewhere || exchanges.some(isUnfinished);
      if (isPatient && isEarly && [400, 402, 404, 409, 422].includes(exchange?.status ?? 0)) {
        yield* service.shared.transport.sleep(PROPAGATION);
        exchange = yield* this.send(step, at);
      }
      exchanges[at] = exchange;
    }
    return exchanges;
  }

  /** Reads the resource that the step with this index has just created or changed. */
  *readBack(at: number): Task {
    const step = this.steps[at] as SequenceStep;
    const session = yield* this.party.visitor(step.user).sessionOn(this.serviceOf(step));
    const read = session.user?.takeReadBack();
    if (read !== undefined) yield* sendAuthorised(session, generated(read), 'load');
  }

  /** Forgets the generated values that no step before `from` has used. */
  private renew(from: number): void {
    const kept = placeholdersIn(this.steps.slice(0, from));
    for (const name of this.values.keys())
      if (name.startsWith('new.') && !kept.includes(name)) this.values.delete(name);
    this.pass = ++(this.services[0] as Service).shared.passes;
  }

  /** Sends a step. `at` is its index, if it is one of the sequence's. */
  *send(step: SequenceStep, at?: number): Task<Exchange | undefined> {
    const { shared } = this.serviceOf(step);
    const session = yield* this.sessionFor(step);
    if ('mail' in step) {
      if (shared.settings.stepUsers.length > 0) this.provideValues(step, session);
      if (yield* runStep(step, session, 'load')) this.shareValues(step.capture, session);
      return undefined;
    }
    yield* shared.transport.sleep(STEP_PAUSE);
    yield* this.prepareRows(step);
    const request = this.requestOf(step, session);
    if (request === undefined || shared.backoff(request.route) > MAX_BACKOFF) return undefined;
    yield* shared.transport.sleep(shared.backoff(request.route));
    if (at !== undefined)
      session.rebuilders.set(request.route, () => {
        this.renew(at);
        return this.requestOf(step, session);
      });
    const exchange = yield* sendAuthorised(session, request, 'load');
    this.keepValues(step, exchange, session);
    return exchange;
  }

  /** Leaves out a row that lacks a value. */
  *prepareRows(step: SequenceStep): Task {
    if (step.rows === undefined) return;
    const session = yield* this.sessionFor(step);
    this.provideValues(step, session);
    const complete = step.rows.filter((row) => placeholdersIn(row).every((name) => session.values.has(name)));
    yield* prepareRows(fill(complete, session.values) as PreparedRow[], session);
  }

  /** Returns undefined if the step lacks a value. */
  *build(step: SequenceStep): Task<BuiltRequest | undefined> {
    const session = yield* this.sessionFor(step);
    const request = this.requestOf(step, session);
    return request && { session, request };
  }

  keepValues(step: SequenceStep, exchange: Exchange, session: Session): void {
    for (const [name, source] of succeeded(exchange) ? Object.entries(step.capture ?? {}) : []) {
      const value = captured(source, exchange, session);
      if (value !== undefined) this.values.set(name, value);
      // A listed step may log in.
      if (value !== undefined && name === 'token' && session.options.skipsSteps === true)
        session.credentials.token = textOf(value).replace(/^Bearer /i, '');
    }
  }

  private *sessionFor(step: SequenceStep): Task<Session> {
    const service = this.serviceOf(step);
    const labels = placeholdersIn(step).flatMap(
      (name) => /^(?!first\.)(.+)\.(?:userId|email|username)/.exec(name)?.[1] ?? [],
    );
    // A role is only known once the first user has signed up.
    for (const label of [undefined, ...labels]) yield* this.party.visitor(label).sessionOn(service);
    return yield* this.party.visitor(step.user).sessionOn(service);
  }

  /** A request for an operation of the document is tracked like a generated one, so that the default checks apply. */
  private requestOf(step: SequenceStep, session: Session): SessionRequest | undefined {
    this.provideValues(step, session);
    const plain = requestOf(step, session);
    this.shareValues(step.set, session);
    if (plain === undefined) return undefined;
    // The step may name a service that has no load, or that was not ready in time.
    const isElsewhere = step.service !== undefined && !isNamed(this.serviceOf(step), step.service);
    const isPlain = isElsewhere || step.form !== undefined || step.multipart !== undefined;
    const adopted = isPlain ? undefined : session.user?.adopt(plain, fill(step.body, session.values), session.random);
    return adopted === undefined ? { ...plain, generated: true } : generated(adopted);
  }

  private provideValues(step: SequenceStep, session: Session): void {
    for (const name of placeholdersIn(step)) {
      const value = this.valueOf(name, step, session);
      if (value !== undefined) session.values.set(name, value);
    }
  }

  /** The values from `set` and from mail stay in their session, unless the load's steps have several users. */
  private shareValues(definitions: object | undefined, { shared, values }: Session): void {
    if (shared.settings.stepUsers.length === 0) return;
    for (const name of Object.keys(definitions ?? {})) this.values.set(name, values.get(name));
  }

  private valueOf(name: string, step: SequenceStep, session: Session): unknown {
    if (name === 'userId' && !this.values.has(name)) return this.party.visitor(step.user).valueOf(name);
    const [, prefix, rest = ''] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
    if (prefix === undefined || prefix === 'session' || this.values.has(name)) return this.values.get(name);
    if (prefix === 'login') return this.party.visitor(step.user).idFromLogin(rest);
    if (prefix === 'file') return uploadFor('', [rest], 0, () => ({ name: valueLike('abcdefgh', 0, session.random) }));
    if (prefix !== 'new') return this.party.visitor(prefix === 'first' ? undefined : prefix).valueOf(rest);
    this.values.set(name, valueLike(rest, this.pass, session.random));
    return this.values.get(name);
  }
}
