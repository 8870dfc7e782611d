/**
 * Invariants of Raft (Ongaro and Ousterhout, "In search of an understandable consensus algorithm", 2014, figure 3 and
 * §5). They must hold under any clock, network or process fault.
 *
 * The five main properties are election safety, leader append-only, log matching, leader completeness and state-machine
 * safety. They rest on further rules, which are also checked. Terms never decrease and a server votes once per term,
 * even across restarts. Leaders count replicas only for entries of their own term (§5.4.2). An entry is durable on a
 * majority before it commits. Snapshots contain only committed entries.
 *
 * A model exposes each server as a RaftView. An event costs a few comparisons plus the entries that it changed. An
 * election costs one comparison, whatever the length of the log (log-trie.ts). Each boot, and the end of the run, scans
 * the whole log once.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import { LogTrie } from './log-trie.ts';
import { checkBallots } from './raft-ballots.ts';
import { RaftCommits } from './raft-commits.ts';
import { checkLog } from './raft-log.ts';
import { RaftServer } from './raft-server.ts';
import { RAFT } from './raft-properties.ts';
import type { RaftView } from './raft-view.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
  type Violations,
} from './shared-observer.ts';

export interface RaftOptions<S> extends InvariantOptions {
  /** Returns the term, role, log and indexes in a server's state. */
  readonly view: (state: S) => RaftView;
  /**
   * Returns the voters of which a leader in this state needs a majority: one list per configuration, so two during
   * joint consensus (§6).
   * @defaultValue Durability on a majority is not checked.
   */
  readonly voters?: (state: S) => readonly (readonly string[])[];
}

const RAFT_OPTIONS: OptionFields<RaftOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  voters: true,
};

/**
 * Checks the safety invariants of Raft: the five properties in figure 3 of the paper, and the rules that they rest on.
 * Returns one check per invariant.
 */
export function raftInvariants<S>(options: RaftOptions<S>): readonly Check[] {
  checkOptions(options, RAFT_OPTIONS, 'raftInvariants');
  const { voters } = options;
  return sharedChecks<RaftReading<S>>({
    ...options,
    begin: (view, breaches) => new RaftReading(options, view, breaches),
    properties: RAFT.filter(({ needsVoters }) => needsVoters !== true || voters !== undefined).map((property) => ({
      name: property.name,
      promise: property.promise,
      held: (reading) => property.held(reading.counts),
    })),
  });
}

class RaftReading<S> extends InvariantObserver<RaftOptions<S>> {
  readonly counts = { leaders: 0, entries: 0, committed: 0, events: 0 };
  private readonly book = new LogTrie();
  private readonly servers = new Map<string, RaftServer>();
  private readonly commits: RaftCommits;

  constructor(options: RaftOptions<S>, view: RunView, breaches: Violations) {
    super(options, view, breaches);
    this.commits = new RaftCommits(breaches, this.servers);
  }

  handled(node: NodeView): void {
    if (isRunning(node)) this.read(node, false);
  }

  finish(): void {
    for (const node of this.view.nodes) if (this.servers.has(node.id) && isRunning(node)) this.read(node, true);
    this.counts.entries = this.book.size;
    this.counts.committed = this.commits.committed;
    this.counts.leaders = this.commits.leaders;
  }

  private read(node: NodeView, last: boolean): void {
    this.counts.events++;
    const now = this.options.view(node.state as S);
    let server = this.servers.get(node.id);
    if (server === undefined) this.servers.set(node.id, (server = new RaftServer(node.id, node.life, this.book)));
    const hasRestarted = server.life !== node.life;
    const at = this.view.now;
    const lost = server.log.follow(now.log, now.snapshotTerm, at, last || hasRestarted);
    checkBallots(server, now, hasRestarted, this.breaches);
    checkLog(server, now, hasRestarted ? undefined : lost, hasRestarted, this.book, this.breaches);
    const commits = now.role === 'leader' && now.commitIndex > server.commitIndex;
    this.commits.judge(server, now, at, hasRestarted, commits ? this.options.voters?.(node.state as S) : undefined);
    server.remember(now, node.life);
  }
}
