/** The parts of a result that are computed from the history. Each works whether the run keeps its history or drops it. */
import { NEVER, type Micros } from '../base/time.ts';
import { followRecoveries, type ClientRecovery } from '../check/client-recovery.ts';
import type { RunView } from '../check/core/check.ts';
import { foldRequests, type Folded } from '../check/core/request-fold.ts';
import { unsentInOutages } from '../check/core/run-measurements.ts';
import { cachedClientNodeOf } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import { OperationTallies } from '../metrics/operation-tally.ts';
import type { World } from '../world/world.ts';
import type { RunResult } from './result.ts';

/** The most failed operations that a run keeps when it drops its history. */
const MAX_FAILURES = 10_000;

/** The totals of a run's user requests. */
export class RequestTotals {
  count = 0;
  ok = 0;
  /** The last time at which a request that started before the end of the run was open. */
  lastOpen: Micros = -1;
  private readonly end: Micros;

  constructor(end: Micros) {
    this.end = end;
  }

  add({ outcome, invokedAt, completedAt }: Operation): void {
    this.count++;
    if (outcome === 'ok') this.ok++;
    if (invokedAt < this.end && completedAt > this.lastOpen) this.lastOpen = completedAt;
  }
}

/** Create it before the run starts, and read it when the history has been closed. */
export class HistoryReaders {
  readonly recoveries: () => readonly ClientRecovery[];
  private readonly folded: () => Folded<RequestTotals>;
  private readonly world: World;
  private readonly tallies = new OperationTallies();
  private failuresUntil: Micros = NEVER;

  constructor(world: World, view: RunView) {
    const { history, nodes } = world;
    this.folded = foldRequests(view, () => new RequestTotals(view.end));
    this.world = world;
    this.recoveries = followRecoveries(view);
    const openLoop = new Set(nodes.flatMap(({ id, actor }) => (actor.spec.waiting === undefined ? [] : id)));
    const nodeOf = cachedClientNodeOf();
    history.follow((operation) => {
      const node = nodeOf(operation);
      // The requests that a closed-loop user never sent are estimated from all its requests.
      if (operation.background !== true && !openLoop.has(node)) history.keep();
      this.tallies.add(node, operation);
      if (operation.outcome === 'ok' || operation.outcome === 'pending') return;
      if (history.excerpt.size < MAX_FAILURES) history.excerpt.add(operation);
      else this.failuresUntil = Math.min(this.failuresUntil, operation.invokedAt);
    });
  }

  totals(): RequestTotals {
    return this.folded().sink;
  }

  get fields(): Pick<RunResult, 'operations' | 'tallies' | 'excerpt' | 'neverBegun'> {
    const { history } = this.world;
    const operations = history.isDropped ? [] : history.operations;
    const missing = this.world.isScreening ? [] : unsentInOutages(this.world, operations);
    const excerpt = { operations: [...history.excerpt], failuresUntil: this.failuresUntil };
    return {
      operations,
      ...(history.isDropped ? { tallies: this.tallies.toJSON(), excerpt } : {}),
      ...(missing.length === 0 ? {} : { neverBegun: missing }),
    };
  }
}
