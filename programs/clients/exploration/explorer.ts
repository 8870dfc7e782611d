/**
 * Looks for a way to make each operation succeed, one request at a time and without faults. As in RESTler (Atlidakis,
 * Godefroid and Polishchuk, ICSE 2019), producers come before their consumers and responses guide the next request.
 * Unlike there, all requests build on one growing state, and the sequences are cut out of that history afterwards.
 */
import { isRecord } from '../../../sim/base/objects.ts';
import type { Micros } from '../../../sim/index.ts';
import { statementLogs } from '../../os/base/logged-statement.ts';
import type { ApiRequest } from '../openapi/api.ts';
import { isAccount, normalise } from '../openapi/names.ts';
import type { Entity, Preference } from '../openapi/pool.ts';
import type { ApiUser } from '../openapi/user.ts';
import { sendAuthorised } from '../sessions/authorised.ts';
import { hadEffect, succeeded } from '../sessions/exchange.ts';
import { recogniseAuth } from '../sessions/learning.ts';
import { generated, SECOND, type Session } from '../sessions/session.ts';
import type { Shared } from '../sessions/shared.ts';
import type { Task } from '../sessions/task.ts';
import { userRolesOf } from '../sessions/user-roles.ts';
import { AccountWrites } from './account-writes.ts';
import { saveCheckpoint } from './checkpoint.ts';
import { adoptSignUp } from './implicit-sign-up.ts';
import {
  closestAttempt,
  isKind,
  listsFor,
  operationsOf,
  producersFor,
  type Operation,
  type Stage,
} from './operations.ts';
import { borrowing, claimListed, senderFor } from './owners.ts';
import { STEP_PAUSE } from './player.ts';
import { preparationsFor } from './preparations.ts';
import { isOpenEnded, prepareRows } from './sequence-session.ts';
import { isDenied, isFurther, isWriting, samplesOf, Story, type Attempt } from './story.ts';
import { OTHER_USER, Party, type Service, type Visitor } from './visitor.ts';

/** The number of requests for one operation: at its first turn, at each later one, and in all. */
const TRIES = { first: 8, later: 2, read: 3, total: 16 };
const MAX_ROLES = 3;
const MAX_PAUSE: Micros = 160_000;
/** The time for messages between services to arrive, and for a service to restart. */
const SETTLING: Micros = SECOND;

/** Many services acknowledge an update of an id that does not exist. */
function isVacuous({ request, statements }: Attempt): boolean {
  const writes = statements.filter(({ changes }) => changes.length > 0);
  return request.guessed && writes.length > 0 && writes.every(({ hasRows }) => !hasRows);
}

export class Explorer {
  readonly story = new Story();
  readonly operations: Operation[];
  readonly party: Party;
  readonly accountWrites: AccountWrites;
  readonly isLate: () => boolean;
  /** Counts the changes of state after which a rejected request may succeed, such as the first success of a write. */
  progress = 0;
  private readonly services: readonly Service[];
  private readonly shared: Shared;
  /** The pause before each request. It grows while the application limits the rate. */
  private pause = STEP_PAUSE;
  /** The number of successful writes when each list was last read. */
  private readonly readAt = new Map<Operation, number>();

  constructor(services: readonly Service[], isLate: () => boolean) {
    this.services = services;
    this.shared = (services[0] as Service).shared;
    this.isLate = isLate;
    this.operations = operationsOf(services);
    this.party = new Party(services, { sendsOnce: true });
    this.accountWrites = new AccountWrites(this.party, this.story, this.operations);
  }

  /** Returns the explorer that has finished. If a write turns out to be the sign-up, a new one starts with an account. */
  *explore(): Task<Explorer> {
    const of = (...stages: Stage[]): Operation[] => this.operations.filter(({ stage }) => stages.includes(stage));
    for (const service of this.services) yield* this.party.enter(service);
    for (const { shared } of this.services) recogniseAuth(shared);
    yield* this.settle(of('read').filter(({ route }) => route.slots.length === 0));
    yield* this.settle(of('creation'));
    yield* this.settle(of('read'));
    // The reads may have shown what a write has waited for.
    for (const one of of('creation')) if (one.service.shared.hasAddedRoutes && one.lacks.length > 0) one.triedAt = -1;
    yield* this.settle(of('creation', 'action'));
    if (adoptSignUp(of('creation'), this.story.attempts))
      return yield* new Explorer(this.services, this.isLate).explore();
    if (of('creation', 'action').some(({ success }) => success === undefined)) {
      yield* this.shared.transport.sleep(SETTLING);
      // The pause counts as a change of state, so that every unreached write gets another turn.
      this.progress++;
      yield* this.settle(of('creation', 'action'), true);
    }
    const { world } = this.shared;
    if (isOpenEnded(world)) {
      this.accountWrites.add(this.services);
      yield* this.settle(of('creation', 'action'));
    }
    yield* this.settle(of('read'));
    // The writes that are still rejected need the resources that the endings use up.
    const continues =
      isOpenEnded(world) && of('ending').length > 0 && of('creation', 'action').some(({ success }) => !success);
    const restore = continues ? saveCheckpoint(world, this.party) : undefined;
    for (const operation of of('ending')) yield* this.reach(operation, true);
    restore?.();
    // A made-up id may hit a row that no response has shown.
    for (const operation of this.operations)
      if (operation.success === undefined && operation.attempts.every(({ visitor }) => visitor.label !== undefined))
        yield* this.attempt(operation, this.party.visitor(), 'newest', true);
    if (isOpenEnded(world)) this.accountWrites.conclude();
    return this;
  }

  /** Tries an operation again if the state has changed. Denials and made-up ids do not count against its tries. */
  *retry(operation: Operation): Task {
    const { attempts, stage, service, route } = operation;
    if (operation.triedAt === this.progress) return;
    const closest = closestAttempt(operation);
    const { pool } = this.party.visitor();
    const isSupplied = closest?.missing.some((kind) => pool?.similar(kind).length) === true;
    const isOpen = attempts.every(isDenied) || (closest?.request.guessed === true && isSupplied);
    const earlier = isOpen ? attempts.splice(0) : [];
    if (isOpen) service.shared.knowledge.of(route.operation).variant = 0;
    yield* this.reach(operation, stage === 'ending');
    if (attempts.length === 0) attempts.push(...earlier);
  }

  /**
   * Sends a request about the resources of `model`, except those of the same kinds as `others`. It corrects the fields
   * that are rejected. The attempt does not count as one of the operation's until `keepIfFurther` accepts it.
   */
  *repeat(
    operation: Operation,
    model: Attempt,
    visitor: Visitor,
    others: readonly Entity[] = [],
  ): Task<Attempt | undefined> {
    const { focus, attempts } = operation;
    const before = attempts.length;
    const kept = model.bindings
      .map(({ entity }) => entity)
      .filter(({ kind }) => !others.some((one) => one.kind === kind));
    operation.focus = this.originalsOf([...kept, ...others]);
    let attempt = yield* this.attempt(operation, visitor, 'newest', true);
    for (let i = 0; i < TRIES.later && attempt?.rejectedFields.length && !isDenied(attempt); i++)
      attempt = yield* this.attempt(operation, visitor, 'newest', true);
    operation.focus = focus;
    attempts.length = before;
    return attempt;
  }

  /** Makes an attempt the one from which its operation continues, if it has got further than the others. */
  keepIfFurther(operation: Operation, attempt: Attempt): boolean {
    if (operation.success === undefined && !isFurther(attempt, closestAttempt(operation) as Attempt)) return false;
    operation.attempts.splice(0, Infinity, attempt);
    operation.focus = this.originalsOf(attempt.bindings.map(({ entity }) => entity));
    this.progress++;
    this.shareResources();
    return true;
  }

  /** Returns the resources as their creators know them, which lets any user change them. */
  private originalsOf(entities: readonly Entity[]): Entity[] {
    const created = this.party.all
      .flatMap(({ pool }) => pool?.everything() ?? [])
      .filter(({ origin }) => origin === 'created');
    return entities.map((entity) => created.find(({ fields }) => fields === entity.fields) ?? entity);
  }

  /** Tries the operations in turn, for as long as a success may have prepared another one. */
  private *settle(operations: readonly Operation[], renews = false): Task {
    for (let before = -1; before < this.progress; renews = false) {
      before = this.progress;
      for (const operation of operations) if (operation.success === undefined) yield* this.reach(operation, renews);
    }
  }

  /** With `renews`, the first request is about a new resource, because earlier writes may have used up the others. */
  *reach(operation: Operation, renews: boolean): Task {
    const { attempts, stage } = operation;
    const isStuck = attempts.length > 0 && attempts.every(isDenied);
    const isSilent = attempts.filter(({ exchange }) => exchange.status === undefined).length > 1;
    if (operation.triedAt === this.progress || isStuck || isSilent) return;
    const hasAdvanced = attempts.length === 1 && attempts[0]?.preparations.length !== 0;
    const tries = stage === 'read' ? TRIES.read : attempts.length === 0 || hasAdvanced ? TRIES.first : TRIES.later;
    const limit = Math.min(attempts.length + tries, stage === 'read' ? TRIES.read : TRIES.total);
    const sender =
      attempts.findLast((one) => !isDenied(one))?.visitor ??
      senderFor(operation, this.party.visitor(), this.operations);
    // A restore may have removed that user.
    let visitor = this.party.visitor(sender.label);
    if (renews && attempts.length < limit) yield* this.renewTarget(operation, visitor);
    for (let i = 0; attempts.length < limit && operation.success === undefined; i++) {
      const sending = this.attempt(operation, visitor, i % 2 === 0 ? 'newest' : 'busiest');
      const attempt = yield* borrowing(visitor, attempts.find(isDenied), sending);
      if (attempt?.exchange.status === undefined) break;
      if (!succeeded(attempt.exchange)) yield* this.flipNamedFlag(attempt);
      if (!succeeded(attempt.exchange)) yield* this.addressOtherUser(attempt);
      if (!isDenied(attempt)) continue;
      const other = yield* this.anotherUser(operation);
      const progress = operation.service.shared.knowledge.of(operation.route.operation);
      // An optional field, such as an owner or a role, may need more rights than the operation.
      const mayOmit = attempt.exchange.status === 403 && attempt.sent.body !== undefined && progress.variant % 2 === 0;
      if (other !== undefined) visitor = other;
      else if (mayOmit) progress.variant++;
      else break;
    }
    operation.triedAt = this.progress;
  }

  /** After "the car is not listed", creates a car with the other value of `listed`. */
  private *flipNamedFlag({ bindings, exchange, service }: Attempt): Task {
    for (const { entity } of bindings) {
      const creator = this.story.creatorOf(entity);
      if (creator === undefined || !isRecord(creator.sent.body)) continue;
      const { repairs } = creator.service.shared.knowledge.of(creator.route.operation);
      const isNamed = (name: string): boolean =>
        !repairs.has(normalise(name)) &&
        normalise(exchange.body).includes(normalise(name.replace(/^is(?=[A-Z_])/, '')));
      const [name, value] =
        Object.entries(creator.sent.body).find(([key, one]) => typeof one === 'boolean' && isNamed(key)) ?? [];
      if (name === undefined) continue;
      const schema = { enum: [value !== true] };
      repairs.set(normalise(name), { name, added: false, presence: 'required', schema, rejections: 0 });
      return yield* this.createAnother(entity, service);
    }
  }

  /** After "user not found", the request's e-mail address becomes that of a second user. */
  private *addressOtherUser({ sent, exchange, service, route }: Attempt): Task {
    const { repairs } = service.shared.knowledge.of(route.operation);
    const name = Object.keys(isRecord(sent.body) ? sent.body : {}).find((one) => /e-?mail$/i.test(one));
    const isUnknown = exchange.status === 404 || /not found|unknown|no such|not exist/i.test(exchange.body);
    if (name === undefined || !isUnknown || repairs.get(normalise(name))?.schema['enum'] !== undefined) return;
    const other = yield* this.join(OTHER_USER, service);
    const schema = { enum: [other.valueOf('email')] };
    if (other.isLoggedIn) repairs.set(normalise(name), { name, added: false, schema, rejections: 0 });
  }

  /** Returns a user with other rights who has not tried the operation: one of each role, or a new one beside `login`. */
  private *anotherUser({ service, attempts }: Operation): Task<Visitor | undefined> {
    const roles = this.services.flatMap(({ shared }) => userRolesOf(shared).map(({ name }) => name));
    const promoted = this.story.promoted.map(({ label }) => label);
    const labels = [
      ...promoted,
      ...roles.slice(0, MAX_ROLES),
      ...(service.shared.settings.account ? [OTHER_USER] : []),
    ];
    for (const label of labels.filter((one) => !attempts.some(({ visitor }) => visitor.label === one))) {
      const visitor = yield* this.join(label, service);
      if (visitor.isLoggedIn) return visitor;
    }
    return undefined;
  }

  *join(label: string | undefined, service: Service): Task<Visitor> {
    const visitor = this.party.visitor(label);
    yield* visitor.sessionOn(service);
    this.shareResources();
    return visitor;
  }

  /** Each user knows the resources and the accounts of the others, as users learn them from links and from each other. */
  private shareResources(): void {
    const pools = this.party.all.flatMap(({ pool }) => pool ?? []);
    if (pools.length < 2) return;
    for (const pool of pools)
      for (const entity of pool.everything().filter(({ origin }) => origin !== 'seen'))
        for (const other of pools) if (other !== pool) other.addForeign(entity);
  }

  private *renewTarget(operation: Operation, visitor: Visitor): Task {
    const session = yield* visitor.sessionOn(operation.service);
    const request = this.build(operation, session, 'newest');
    const target = request && session.user?.originOf(request).target;
    if (target !== undefined) yield* this.createAnother(target, operation.service);
  }

  private *createAnother(entity: Entity, service: Service): Task {
    const creator = this.story.creatorOf(entity);
    const operation = this.operations.find(({ route }) => route === creator?.route);
    if (creator === undefined || operation?.stage !== 'creation') {
      if (isAccount(entity.kind)) yield* this.join(OTHER_USER, service);
      return;
    }
    const attempt = yield* this.attempt(operation, creator.visitor, 'newest', true);
    if (attempt === undefined || succeeded(attempt.exchange) || creator.bindings.length === 0) return;
    // Later writes may have used up or closed the resources that it depends on too.
    for (const { route, visitor } of this.story.slice([creator])) {
      const creation = this.operations.find((one) => one.route === route && one.stage === 'creation');
      if (creation !== undefined) yield* this.attempt(creation, visitor, 'newest', true);
    }
  }

  private build(
    { route, service, focus }: Operation,
    session: Session,
    preference: Preference,
  ): ApiRequest | undefined {
    service.shared.knowledge.preference = preference;
    const user = session.user as ApiUser;
    user.pool.focus = focus;
    const request = user.requestTo(route.operation.route, session.random, true);
    user.pool.focus = [];
    service.shared.knowledge.preference = undefined;
    return request;
  }

  private attempt(
    operation: Operation,
    visitor: Visitor,
    preference: Preference,
    mustSend = false,
  ): Task<Attempt | undefined> {
    const send = (sender: Visitor): Task<Attempt | undefined> => {
      if (sender !== visitor) this.shareResources();
      return this.provideAndSend(operation, sender, preference, mustSend);
    };
    const mayEndSession = operation.route.operation.auth && operation.success === undefined;
    return mayEndSession ? this.accountWrites.guard(operation, visitor, send) : send(visitor);
  }

  /** Provides what a request lacks, and sends it. Unless it `mustSend`, it waits for the producers of what it still lacks. */
  private *provideAndSend(
    operation: Operation,
    visitor: Visitor,
    preference: Preference,
    mustSend: boolean,
  ): Task<Attempt | undefined> {
    const { service, route } = operation;
    const { shared } = service;
    if (this.isLate() || shared.backoff(route.operation.route) > 2 * SECOND) return undefined;
    const session = yield* visitor.sessionOn(service);
    const user = session.user as ApiUser;
    yield* shared.transport.sleep(this.pause + shared.backoff(route.operation.route));
    let request = this.build(operation, session, preference) as ApiRequest;
    if (!mustSend && (yield* this.provide(operation, visitor, user, request)))
      request = this.build(operation, session, preference) as ApiRequest;
    const { missing, unknown } = user.originOf(request);
    // A later attempt may try another kind of resource in place of a missing one.
    operation.lacks = [
      ...new Set([...operation.lacks.filter((kind) => user.pool.similar(kind).length === 0), ...missing]),
    ];
    const lists = shared.hasAddedRoutes ? listsFor(operation, this.operations) : [];
    const isAwaited = [...producersFor(operation, this.operations), ...lists].some(
      ({ triedAt }) => triedAt === undefined,
    );
    if (!mustSend && (unknown.length > 0 || (request.guessed && isAwaited))) return undefined;
    const attempt = yield* this.send(operation, visitor, session, request);
    if (attempt.exchange.isSuperseded === true) {
      const next = yield* this.provideAndSend(operation, visitor, preference, mustSend);
      // A request from which the fields were learned does not count against the operation's tries.
      if (next === undefined) return undefined;
      operation.attempts.splice(operation.attempts.indexOf(attempt), 1);
      return next;
    }
    const read = user.takeReadBack();
    const reader = this.operations.find((one) => one.route.operation === read?.operation);
    if (read !== undefined && reader?.success === undefined && reader) yield* this.send(reader, visitor, session, read);
    return attempt;
  }

  /** Returns whether it has sent anything. */
  private *provide(operation: Operation, visitor: Visitor, user: ApiUser, request: ApiRequest): Task<boolean> {
    const { missing, generator } = user.originOf(request);
    const before = this.story.attempts.length + this.party.all.length;
    for (const entity of generator.references.repeated.slice(0, 1))
      yield* this.createAnother(entity, operation.service);
    for (const kind of missing) {
      const related = this.operations.filter((one) => one !== operation && isKind(one.route.kind, kind));
      const creation = related.find(({ stage, success }) => stage === 'creation' && success !== undefined);
      // An ending may have deleted the last one.
      if (creation && operation.stage === 'ending') yield* this.attempt(creation, visitor, 'newest', true);
      if (isAccount(kind)) yield* this.join(OTHER_USER, operation.service);
      const list = related.find(({ stage, route, success }) => stage === 'read' && !route.isItem && success);
      if (list === undefined || creation === undefined || this.readAt.get(list) === creation.attempts.length) continue;
      this.readAt.set(list, creation.attempts.length);
      yield* this.attempt(list, visitor, 'newest', true);
    }
    return this.story.attempts.length + this.party.all.length > before;
  }

  private *send(operation: Operation, visitor: Visitor, session: Session, request: ApiRequest): Task<Attempt> {
    const { service, route, needs } = operation;
    const { transport, world, knowledge } = service.shared;
    const user = session.user as ApiUser;
    const { sent, bindings, missing } = user.originOf(request);
    const bound = new Set(bindings.map(({ value }) => value));
    const samples = samplesOf(sent, user.twinOf(request), bound, transport.date);
    knowledge.of(route.operation).attempts++;
    // An earlier request may have taken the user's rights away.
    yield* prepareRows(
      this.story.preparations.flatMap((one) => (one.user === visitor ? one.row : [])),
      session,
    );
    const start = statementLogs.get(world)?.length ?? 0;
    const exchange = yield* sendAuthorised(session, generated(request), 'load');
    const rejectedFields = succeeded(exchange) ? [] : user.rejectedFields(request, exchange.body);
    const statements = (statementLogs.get(world) ?? [])
      .slice(start)
      .filter(({ at }) => at >= exchange.start && at <= (exchange.end ?? at));
    const use = { visitor, bindings, statements };
    const preparations = preparationsFor(use, this.story.preparations, knowledge.keys?.tables ?? []);
    const attempt = {
      ...use,
      service,
      route,
      request,
      sent,
      samples,
      exchange,
      rejectedFields,
      missing,
      preparations,
      needs,
    };
    this.story.attempts.push(attempt);
    operation.attempts.push(attempt);
    if (exchange.status === 429) this.pause = Math.min(2 * this.pause, MAX_PAUSE);
    if (exchange.status === undefined)
      yield* exchange.isSuperseded === true ? transport.awaitRestart(exchange.url) : transport.sleep(SETTLING);
    if (!hadEffect(exchange) || (isOpenEnded(world) && isVacuous(attempt))) return attempt;
    if (!isWriting(attempt)) claimListed(attempt, this.story.writesBefore(attempt));
    if (isWriting(attempt) && operation.success === undefined) this.progress++;
    if (operation.success === undefined || operation.success.exchange.isSuperseded === true)
      operation.success = attempt;
    this.shareResources();
    return attempt;
  }
}
