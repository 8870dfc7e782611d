/**
 * Cuts the sequence of each operation out of an exploration. It starts with the requests that provided its values. A
 * write may also need state that it does not name, as a checkout needs a cart, so new users try the sequence, and
 * earlier writes are added until it works.
 */
import type { ExploredSequence } from '../../../sim/world/clients/request-sequence.ts';
import { isAccount, stem } from '../openapi/names.ts';
import { insertsInto, tablesReadBy } from '../rows/lookups.ts';
import { hadEffect, isServerFailure, succeeded } from '../sessions/exchange.ts';
import { messageIn } from '../sessions/summary.ts';
import type { Task } from '../sessions/task.ts';
import type { Explorer } from './explorer.ts';
import type { Operation } from './operations.ts';
import { Player } from './player.ts';
import { isOpenEnded } from './sequence-session.ts';
import { isWriting, type Attempt } from './story.ts';
import { StepWriter, type SequenceStep } from './to-steps.ts';
import { hostOf, Party, type Service } from './visitor.ts';

/** The number of earlier writes that are tried first, one at a time, and together. */
const MAX_ADDED = { likely: 2, singly: 5, together: 20 };
const FUNDING = /deposit|top-?up|recharge/i;
/** After this many requests for trials, only the writes that were rejected at first are tried. */
const PROOF_BUDGET = 120;
const BUDGET_PER_WRITE = 5;
/** These writes usually move money or stock, so they come first among equally deep ones. */
const CENTRAL = /order|transfer|transaction|pay|book|checkout|reserv|purchase|withdraw/i;

/** Names an operation within the application, such as `POST /orders at orders:3000`. */
export const nameOf = (route: string, service: Service, first: Service): string =>
  service === first ? route : `${route} at ${hostOf(service)}`;

/** Returns the attempt that shows an operation best: its success, or else a failure of the server, or the last one. */
const exampleOf = ({ success, attempts }: Operation): Attempt | undefined =>
  success ??
  attempts.findLast(({ exchange, request }) => isServerFailure(exchange) && !request.guessed) ??
  attempts.at(-1);

/** The deeper a write, the more central it is. A request that gets no response must be replayed early too. */
function rankOf({ stage, route, success }: Operation, attempts: readonly Attempt[]): number {
  if (success === undefined) return (attempts.at(-1) as Attempt).exchange.status === undefined ? 2 : -1;
  const depth = new Set(attempts.filter(isWriting).map((one) => one.route)).size;
  const bonus = { creation: 1, action: 0, ending: -100, read: -200 }[stage];
  return depth + bonus + (CENTRAL.test(route.kind) ? 2.5 : 0);
}

export class SequenceCutter {
  private readonly explorer: Explorer;
  private readonly services: readonly Service[];
  private readonly first: Service;
  private readonly isLate: () => boolean;
  /** The attempts that have succeeded again, with no other writes than those that provide values. */
  private readonly proven = new Set<Attempt>();
  /** The writes that other sequences have needed, such as a deposit. They are tried first. */
  private readonly needed = new Set<Attempt>();
  private party: Party | undefined;
  private readonly budget: number;
  private requests = 0;

  constructor(explorer: Explorer, services: readonly Service[], isLate: () => boolean) {
    this.explorer = explorer;
    this.services = services;
    this.first = services[0] as Service;
    this.isLate = isLate;
    const writes = explorer.operations.filter(({ stage, success }) => stage !== 'read' && success).length;
    this.budget = Math.max(PROOF_BUDGET, isOpenEnded(this.first.shared.world) ? BUDGET_PER_WRITE * writes : 0);
  }

  /** Returns the sequences with the most central writes first. */
  *cut(): Task<ExploredSequence[]> {
    const { operations, story } = this.explorer;
    const examples = operations
      .flatMap((operation) => [exampleOf(operation)].flatMap((attempt) => (attempt ? { operation, attempt } : [])))
      .map((one) => ({ ...one, rank: rankOf(one.operation, story.slice([one.attempt])) }))
      .sort((a, b) => b.rank - a.rank);
    const ranked: { rank: number; sequence: ExploredSequence }[] = [];
    for (const { operation, attempt } of examples) {
      const { exchange, route, service, request } = attempt;
      const attempts = this.needsProof(operation) ? yield* this.workingSlice(attempt) : story.slice([attempt]);
      const isKept = hadEffect(exchange) || (isServerFailure(exchange) && !request.guessed);
      if (!isKept && operation.stage === 'read') continue;
      const steps = this.stepsOf(attempts);
      ranked.push({
        rank: rankOf(operation, attempts),
        sequence: {
          load: this.first.shared.log.machine,
          route: nameOf(route.operation.route, service, this.first),
          steps: [...steps, ...this.listAfter(operation, steps.at(-1) as SequenceStep)].map((step) => ({ ...step })),
          ...(!isKept && { rejection: `${exchange.status ?? exchange.error} ${messageIn(exchange.body)}`.trim() }),
        },
      });
    }
    return ranked.sort((a, b) => b.rank - a.rank).map(({ sequence }) => sequence);
  }

  private stepsOf(attempts: readonly Attempt[]): SequenceStep[] {
    const { story, party } = this.explorer;
    return new StepWriter(story, attempts, [...party.all, ...party.former]).steps(this.first);
  }

  /** A write that has damaged a resource often shows only in the list of its collection. */
  private listAfter(
    { route, service, stage }: Operation,
    { request, service: host, user }: SequenceStep,
  ): SequenceStep[] {
    const withoutKey = (path: string): string => (route.isItem ? path.replace(/\/[^/]*\/?$/, '') : path);
    const list = this.explorer.operations.find(
      (one) => one.service === service && one.route.operation.route === `GET ${withoutKey(route.operation.path)}`,
    );
    const read = list?.success;
    if (stage === 'read' || read === undefined || read.bindings.length > read.route.slots.length) return [];
    const path = withoutKey(request.replace(/^\w+ |\?.*/g, '')) + read.request.path.replace(/^[^?]*/, '');
    return [{ request: `GET ${path}`, ...(host && { service: host }), ...(user && { user }) }];
  }

  /** A change of a resource that no other write has touched depends on nothing but that resource. */
  private needsProof({ success, stage, route, attempts }: Operation): boolean {
    if (success === undefined || stage === 'read' || this.proven.has(success)) return false;
    if (this.suppliersOf(success).length > 0) return true;
    const earlier = attempts.slice(0, attempts.indexOf(success));
    const hasWaited = earlier.some(({ rejectedFields }) => rejectedFields.length === 0);
    if (this.requests > this.budget && !hasWaited && success.bindings.length > 0) return false;
    return !route.isItem || this.relatedTo(success).length > 0;
  }

  /** Returns the earlier writes outside the attempt's slice that have used one of its resources, the latest first. */
  private relatedTo(attempt: Attempt): Attempt[] {
    const { story } = this.explorer;
    const slice = story.slice([attempt]);
    const sources = new Set(attempt.bindings.map(({ entity }) => entity.source));
    return this.otherWrites(attempt, slice).filter(({ bindings }) =>
      bindings.some(({ entity }) => sources.has(entity.source)),
    );
  }

  /** Returns the latest insertion into each table in which the attempt's slice has found rows that it has not inserted. */
  private suppliersOf(attempt: Attempt): Attempt[] {
    const { world, knowledge } = this.first.shared;
    if (!isOpenEnded(world)) return [];
    const slice = this.explorer.story.slice([attempt]);
    const tables = knowledge.keys?.tables.filter(({ name }) => !isAccount(stem(name))) ?? [];
    return slice.filter(isWriting).flatMap((step) => {
      const read = step.statements.flatMap((one) => (one.hasRows ? tablesReadBy(one, tables) : []));
      const earlier = this.otherWrites(step, slice).filter(({ visitor }) => visitor === step.visitor);
      return [...new Set(read)].flatMap((table) => {
        const inserts = ({ statements }: Attempt): boolean => statements.some((one) => insertsInto(one, table));
        return slice.some(inserts) ? [] : (earlier.find(inserts) ?? []);
      });
    });
  }

  private otherWrites(attempt: Attempt, slice: readonly Attempt[]): Attempt[] {
    return this.explorer.story
      .writesBefore(attempt)
      .filter((one) => !slice.includes(one) && !one.route.deletes && one.route !== attempt.route)
      .reverse();
  }

  private *workingSlice(attempt: Attempt): Task<Attempt[]> {
    const { story } = this.explorer;
    const slice = story.slice([attempt]);
    const isProven = yield* this.works(slice);
    if (isProven === true) for (const one of slice) this.proven.add(one);
    if (isProven === true) return slice;
    const suppliers = this.suppliersOf(attempt);
    // Without time for a trial, the statements are the best evidence.
    if (suppliers.length > 0 && (yield* this.works(story.slice([attempt, ...suppliers]))) !== false)
      return this.withNeeded(attempt, suppliers);
    const related = this.relatedTo(attempt);
    const earlier = this.otherWrites(attempt, slice);
    const likely = earlier.filter((one) => this.needed.has(one) || FUNDING.test(one.route.operation.path));
    const others = [...new Set([...likely.slice(0, MAX_ADDED.likely), ...related, ...earlier])];
    const cautious = story.slice([attempt, ...related.slice(0, MAX_ADDED.singly)]);
    if (isProven === undefined || others.length === 0) return cautious;
    for (const added of others.slice(0, MAX_ADDED.singly))
      if (yield* this.works(story.slice([attempt, added]))) return this.withNeeded(attempt, [added]);
    let added = others.slice(0, MAX_ADDED.together);
    if (added.length === 1 || !(yield* this.works(story.slice([attempt, ...added])))) return cautious;
    // Delta debugging: ever smaller runs of the added writes are left out, the oldest first.
    for (let size = added.length >> 1; size > 0; size >>= 1)
      for (let end = added.length; end > 0; end -= size) {
        const rest = added.filter((_, at) => at < end - size || at >= end);
        if (rest.length > 0 && (yield* this.works(story.slice([attempt, ...rest])))) added = rest;
      }
    return this.withNeeded(attempt, added);
  }

  private withNeeded(attempt: Attempt, added: readonly Attempt[]): Attempt[] {
    for (const one of added) this.needed.add(one);
    return this.explorer.story.slice([attempt, ...added]);
  }

  /** Returns undefined if there is no time left, or if a rate limit or an outage prevents the trial. */
  private *works(attempts: readonly Attempt[]): Task<boolean | undefined> {
    const { shared } = this.first;
    if (this.isLate() || this.requests > 3 * this.budget) return undefined;
    const { service } = attempts[0] as Attempt;
    const fresh = new Party(this.services, { sendsOnce: true });
    const isShared = shared.settings.account !== undefined || !this.explorer.party.visitor().isLoggedIn;
    const isNew = !(isShared && this.party) && (yield* fresh.enter(service));
    const party = (this.party = isNew ? fresh : (this.party ?? this.explorer.party));
    const player = new Player(this.services, this.stepsOf(attempts), party);
    // A user with a history may have left the state that the write needs. A second pass shows whether it is used up.
    for (let pass = isNew && !isShared ? 1 : 0; pass < 2; pass++) {
      const exchanges = yield* player.play(0, true);
      this.requests += attempts.length;
      const last = exchanges[attempts.length - 1];
      // An incomplete sequence may have crashed the program.
      const silent = exchanges.find((one) => one !== undefined && one.status === undefined);
      if (silent !== undefined && isOpenEnded(shared.world)) yield* shared.transport.awaitRestart(silent.url);
      if (exchanges.some((one) => one !== undefined && (one.status ?? 429) === 429)) return undefined;
      if (last === undefined || !succeeded(last)) return false;
      if ((attempts.at(-1) as Attempt).route.operation.method !== 'POST') break;
    }
    return true;
  }
}
