/** The replication lag check: each replica applies a write within a limit after the primary has committed it. */
import {
  checkOptions,
  type Check,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RunView,
} from '../../sim/index.ts';
import type { LogEntry, ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import { DELAY_OPTIONS, DelayObjective, Delays, type DelayOptions } from './delay-objective.ts';

/** The options of `replicationLag`. */
export interface ReplicationLagOptions extends DelayOptions {
  /** The nodes of a `primaryReplica` store or a `replicatedDatabase`, with one list per shard. */
  readonly groups: readonly (readonly NodeRef[])[];
}

const OPTIONS: OptionFields<ReplicationLagOptions> = { ...DELAY_OPTIONS, groups: 'a list of the nodes of each shard' };

interface Commit {
  readonly term: number;
  readonly at: Micros;
  readonly isWrite: boolean;
}

/** Follows the log of one replica group. */
class LagWatch {
  private readonly view: RunView;
  private readonly nodes: readonly string[];
  private readonly delays: Delays;
  /** The committed entries of the newest primary's log. */
  private readonly commits: Commit[] = [];
  /** For each replica, the number of commits that it has applied. A former primary has no entry until it returns as a replica. */
  private readonly applied: Map<string, number>;
  private term = -1;

  constructor(view: RunView, nodes: readonly NodeRef[], delays: Delays) {
    this.view = view;
    this.nodes = nodes.map(({ id }) => id);
    this.delays = delays;
    this.applied = new Map(this.nodes.map((id) => [id, 0]));
  }

  handled(node: string): void {
    const state = this.view.state<ReplicaState>(node);
    if (state === undefined) return;
    if (state.role !== 'primary') {
      if (!this.applied.has(node) && state.term >= this.term && state.primary !== '')
        this.applied.set(node, this.commits.length);
      this.catchUp(node);
      return;
    }
    if (state.term > this.term) this.promote(node, state);
    if (state.term < this.term || state.commit <= this.commits.length) return;
    for (const { term, command, rows } of state.log.slice(this.commits.length, state.commit))
      this.commits.push({ term, at: this.view.now, isWrite: command !== undefined || rows !== undefined });
    // A synchronous replica may have the entries already.
    for (const replica of this.nodes) this.catchUp(replica);
  }

  /** The commits that the new primary lacks are lost, so the replicas that have not applied them never will. */
  private promote(node: string, { term, log }: ReplicaState): void {
    this.term = term;
    const kept = this.commits.findLastIndex((commit, i) => commit.term === log[i]?.term) + 1;
    this.recordUpTo(node, kept);
    for (const [replica, applied] of this.applied) {
      for (const { at, isWrite } of this.commits.slice(Math.max(applied, kept)))
        if (isWrite) this.delays.record(at, this.view.now, true);
      this.applied.set(replica, Math.min(applied, kept));
    }
    this.commits.length = kept;
    this.applied.delete(node);
  }

  private catchUp(node: string): void {
    const state = this.view.state<ReplicaState>(node);
    let count = this.applied.get(node);
    if (state === undefined || count === undefined) return;
    const limit = Math.min(appliedIndex(state), state.log.length, this.commits.length);
    while (count < limit && (state.log[count] as LogEntry).term === this.commits[count]?.term) count++;
    this.recordUpTo(node, count);
  }

  private recordUpTo(node: string, count: number): void {
    const before = this.applied.get(node);
    if (before === undefined || count <= before) return;
    for (const { at, isWrite } of this.commits.slice(before, count)) if (isWrite) this.delays.record(at, this.view.now);
    this.applied.set(node, count);
  }

  finish(): void {
    for (const applied of this.applied.values())
      for (const { at, isWrite } of this.commits.slice(applied))
        if (isWrite) this.delays.recordUnfinished(at, this.view.end);
  }
}

/**
 * Checks an SLO on replication lag: the time from the commit of a write on the primary until a replica has applied it. Each write counts
 * once per replica. It is late if it is overdue when the run ends, also on a replica that is down, or if a failover discards it.
 */
export function replicationLag(options: ReplicationLagOptions): Check {
  const { groups } = checkOptions(options, OPTIONS, 'replicationLag');
  const nodes = groups.flat().map(({ id }) => id);
  const objective = new DelayObjective(options, 'replicationLag', {
    items: 'replicated writes',
    done: 'applied',
    place: 'on the way to a replica',
    nothing: 'no write was replicated; clients only read unless `reads` is below 100%',
    nodes,
  });
  return {
    ...objective.description,
    watches: () => nodes,
    begin(view) {
      const delays = new Delays(objective, view);
      const watches = groups.map((group) => new LagWatch(view, group, delays));
      const watchOf = new Map(groups.flatMap((group, i) => group.map(({ id }) => [id, watches[i]] as const)));
      return {
        handled: ({ id }) => watchOf.get(id)?.handled(id),
        finish() {
          for (const watch of watches) watch.finish();
          return objective.verdict(delays);
        },
      };
    },
  };
}
