/**
 * Continues an exploration for as long as a write gets further. It prefers the API: it first tries other users and
 * earlier writes, then promotes a user, and only then inserts rows. A trial that does not help is undone.
 */
import { hadEffect } from '../sessions/exchange.ts';
import type { Task } from '../sessions/task.ts';
import { saveCheckpoint } from './checkpoint.ts';
import type { Explorer } from './explorer.ts';
import { closestAttempt, type Operation, type Stage } from './operations.ts';
import { promote } from './promotion.ts';
import {
  anotherSender,
  earlierWrite,
  missingResources,
  missingRow,
  ownRow,
  type Remedy,
  type Trial,
} from './remedies.ts';
import { prepareRows } from './sequence-session.ts';
import { isDenied, type Attempt } from './story.ts';

/** The number of trials for one operation. */
const MAX_TRIALS = 24;

export class Unblocker {
  private readonly explorer: Explorer;
  private readonly tried = new Map<Operation, Set<string>>();

  constructor(explorer: Explorer) {
    this.explorer = explorer;
  }

  /** Endings come last, because they use up resources. */
  *run(): Task {
    yield* this.settle(['creation', 'action']);
    yield* this.settle(['ending']);
  }

  private unreached(stages: readonly Stage[]): Operation[] {
    const { operations } = this.explorer;
    const open = stages.flatMap((stage) => operations.filter((one) => one.stage === stage && !one.success));
    return open.length > 0 && this.explorer.isLate() ? [] : open;
  }

  private *settle(stages: readonly Stage[]): Task {
    const { explorer } = this;
    const mayPrepare = (): Operation[] =>
      this.unreached(stages).filter(({ service }) => service.shared.settings.prepareRows);
    for (let before = -1; before < explorer.progress;) {
      before = explorer.progress;
      for (const operation of this.unreached(stages)) {
        yield* explorer.retry(operation);
        yield* this.apply([earlierWrite, anotherSender], operation);
      }
      if (before === explorer.progress) yield* this.promote(mayPrepare());
      for (const operation of before === explorer.progress ? mayPrepare() : []) {
        // With an earlier row, the API may have created what this operation lacks.
        if (closestAttempt(operation)?.request.guessed === true) yield* explorer.retry(operation);
        yield* this.apply([missingResources, missingRow, ownRow], operation);
      }
      if (before < explorer.progress) for (const read of this.unreached(['read'])) yield* explorer.retry(read);
    }
  }

  private *promote(operations: readonly Operation[]): Task {
    const denied = operations.filter(
      (one) => one.attempts.length > 0 && one.attempts.every(isDenied) && this.isNew(one, 'promotion'),
    );
    if (denied.length > 0 && this.explorer.party.visitor().isLoggedIn) yield* promote(this.explorer, denied);
  }

  private isNew(operation: Operation, trial: string): boolean {
    const tried = this.tried.get(operation) ?? new Set();
    if (tried.has(trial) || tried.size >= MAX_TRIALS) return false;
    this.tried.set(operation, tried.add(trial));
    return true;
  }

  /** Stops at the first trial that helps. */
  private *apply(remedies: readonly Remedy[], operation: Operation): Task {
    const rejected = closestAttempt(operation);
    if (rejected?.exchange.status === undefined || operation.success !== undefined || this.explorer.isLate()) return;
    const rejection = `${rejected.exchange.status} ${rejected.request.guessed}`;
    for (const remedy of remedies)
      for (const trial of remedy(rejected, this.explorer))
        if (this.isNew(operation, `${trial.name} ${rejection}`) && (yield* this.helps(trial, operation, rejected)))
          return yield* this.explorer.reach(operation, false);
  }

  private *helps({ sender, write, preparations = [] }: Trial, operation: Operation, rejected: Attempt): Task<boolean> {
    const { explorer } = this;
    const { story, party } = explorer;
    const { service, needs } = operation;
    const visitor = yield* explorer.join((sender ?? rejected.visitor).label, service);
    const restore = sender ? undefined : saveCheckpoint(service.shared.world, party);
    if (sender ? !visitor.isLoggedIn : restore === undefined && preparations.length > 0) return false;
    const before = story.preparations.length;
    story.preparations.push(...preparations);
    const entities = preparations.flatMap(({ entity }) => entity ?? []);
    for (const entity of entities) visitor.pool?.add(entity);
    let isReady = yield* prepareRows(
      preparations.map(({ row }) => row),
      yield* visitor.sessionOn(service),
    );
    if (write !== undefined) {
      let written = yield* explorer.repeat(write.operation, rejected, visitor, write.focus);
      // Only an admin may be able to add the user as a member.
      const usual = write.operation.success?.visitor.label;
      if (written !== undefined && isDenied(written) && usual !== visitor.label)
        written = yield* explorer.repeat(write.operation, rejected, yield* explorer.join(usual, service), write.focus);
      isReady = written !== undefined && hadEffect(written.exchange);
      operation.needs = [...needs, ...(written ? [written] : [])];
      const returned = visitor.pool?.everything().filter(({ source }) => written && source === written.request) ?? [];
      entities.push(...returned);
    }
    const attempt = isReady ? yield* explorer.repeat(operation, rejected, visitor, entities) : undefined;
    // A server error may come from a row that the application itself would never write.
    const isSuspect = preparations.length > 0 && (attempt?.exchange.status ?? 500) >= 500;
    if (attempt !== undefined && !isSuspect && explorer.keepIfFurther(operation, attempt)) return true;
    story.preparations.length = before;
    operation.needs = needs;
    restore?.();
    return false;
  }
}
