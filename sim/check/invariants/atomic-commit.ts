/**
 * Invariants of atomic commitment, for two-phase and three-phase commit (Gray, 1978; Skeen, "Nonblocking commit
 * protocols", 1981).
 *
 * All nodes that decide a transaction reach the same decision. A transaction commits only if all participants voted
 * yes. Decisions and yes votes are final, even across restarts. A participant that voted yes does not abort
 * unilaterally.
 *
 * Two-phase commit may block: a prepared participant waits for its coordinator. While the coordinator is down, this is
 * reported in the verdict but is not a violation. Three-phase commit must not block, whatever happens to the
 * coordinator.
 *
 * The cost per event is linear in the number of transactions that the view returns, so a view may return only those
 * that changed.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
  type Violations,
} from './shared-observer.ts';
import { plural } from '../../base/text.ts';

/**
 * A participant's state in a transaction. `prepared` means that it voted yes. `precommitted` (three-phase commit only)
 * means that it knows that all participants did.
 */
export type ParticipantState = 'working' | 'prepared' | 'precommitted' | 'committed' | 'aborted';

/**
 * A node's role in transactions. Report only what the node has exposed to others: if it syncs to disk before it
 * replies, report the durable state.
 */
export interface CommitView {
  /** The node's state in each transaction in which it participates. Finished transactions may be omitted. */
  readonly takesPart?: Iterable<readonly [transaction: string, state: ParticipantState]>;
  /** The transactions that the node coordinates. */
  readonly coordinates?: Iterable<readonly [transaction: string, part: CoordinatorState]>;
}

/** A coordinator's record of one transaction. */
export interface CoordinatorState {
  /** The names of the participant nodes. */
  readonly participants: readonly string[];
  /** The coordinator's decision, or undefined if it has not decided yet. */
  readonly decision?: 'commit' | 'abort' | undefined;
}

export interface AtomicCommitOptions<S> extends InvariantOptions {
  /** Returns the transactions in a node's state. */
  readonly view: (state: S) => CommitView;
  /**
   * The maximum time that a prepared participant may wait while its coordinator is up, counted from the end of the last
   * fault.
   * @defaultValue No limit.
   */
  readonly maxWait?: Duration;
  /**
   * Whether a participant may block while its coordinator is down. Use true for two-phase commit and false for
   * three-phase commit.
   * @defaultValue `true`
   */
  readonly mayBlock?: boolean;
  /**
   * Whether the protocol uses presumed abort: a transaction without a record counts as aborted, so aborts are not
   * logged.
   * @defaultValue `false`
   */
  readonly presumedAbort?: boolean;
}

const ATOMIC_COMMIT_OPTIONS: OptionFields<AtomicCommitOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  maxWait: true,
  mayBlock: 'true or false',
  presumedAbort: 'true or false',
};

const SAME = 'all nodes reach the same decision';
const UNANIMOUS = 'committed only if all voted yes';
const FINAL = 'decisions and votes are final';
const ALONE = 'a prepared participant does not abort unilaterally';
const WAITS = 'no participant blocks indefinitely';

/**
 * Checks the invariants of two-phase or three-phase commit: agreement, unanimity, final decisions and bounded blocking.
 * Returns one check per invariant.
 */
export function atomicCommitInvariants<S>(options: AtomicCommitOptions<S>): readonly Check[] {
  checkOptions(options, ATOMIC_COMMIT_OPTIONS, 'atomicCommitInvariants');
  const { maxWait, mayBlock = true } = options;
  const bound = maxWait === undefined ? undefined : parseDuration(maxWait, 'atomicCommitInvariants.maxWait');
  const decided = ({ decided: count }: CommitReading<S>): string => `${plural(count, 'transaction')} decided`;
  return sharedChecks<CommitReading<S>>({
    ...options,
    begin: (view, breaches) => new CommitReading(options, bound, mayBlock, view, breaches),
    properties: [
      { name: SAME, promise: 'no two nodes decide a transaction differently', held: decided },
      { name: UNANIMOUS, promise: 'a transaction is committed only if all its participants voted yes', held: decided },
      {
        name: FINAL,
        promise: 'no decision or yes vote is revoked, even across restarts',
        held: decided,
      },
      { name: ALONE, promise: 'a participant that voted yes aborts only after a decision to abort', held: decided },
      {
        name: WAITS,
        kind: 'eventually',
        promise:
          bound === undefined
            ? 'a participant that voted yes learns the decision; participants still blocked at the end are listed'
            : `a participant that voted yes learns the decision within ${durationText(bound)}${mayBlock ? ' while its coordinator is up' : ''}`,
        held: ({ waiting }) => waiting,
      },
    ],
  });
}

interface Decision {
  readonly what: 'commit' | 'abort';
  readonly node: string;
  readonly at: Micros;
}

interface Transaction {
  first: Decision | undefined;
  aborted: Decision | undefined;
  coordinator: string | undefined;
  participants: readonly string[];
  readonly voted: Set<string>;
  readonly states: Map<string, { state: ParticipantState; since: Micros }>;
}

class CommitReading<S> extends InvariantObserver<AtomicCommitOptions<S>> {
  decided = 0;
  waiting = 'no participant is waiting at the end';
  private readonly bound: Micros | undefined;
  private readonly mayBlock: boolean;
  private readonly transactions = new Map<string, Transaction>();
  private readonly lives = new Map<string, number>();
  private readonly upSince = new Map<string, Micros>();

  constructor(
    options: AtomicCommitOptions<S>,
    bound: Micros | undefined,
    mayBlock: boolean,
    view: RunView,
    breaches: Violations,
  ) {
    super(options, view, breaches);
    this.bound = bound;
    this.mayBlock = mayBlock;
  }

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    const { id, life } = node;
    const hasRestarted = this.lives.has(id) && this.lives.get(id) !== life;
    if (!this.lives.has(id) || hasRestarted) this.upSince.set(id, this.view.now);
    this.lives.set(id, life);
    const { takesPart = [], coordinates = [] } = this.options.view(node.state as S);
    const own = new Set<string>();
    for (const [name, part] of coordinates) this.coordinate(id, name, part);
    for (const [name, state] of takesPart) {
      if (hasRestarted) own.add(name);
      this.takePart(id, name, state);
    }
    if (hasRestarted) this.checkMemory(id, own);
  }

  private of(name: string): Transaction {
    let found = this.transactions.get(name);
    if (found === undefined) {
      const fresh = { first: undefined, aborted: undefined, coordinator: undefined, participants: [] };
      this.transactions.set(name, (found = { ...fresh, voted: new Set(), states: new Map() }));
    }
    return found;
  }

  private coordinate(id: string, name: string, { participants, decision }: CoordinatorState): void {
    const transaction = this.of(name);
    transaction.coordinator ??= id;
    transaction.participants = participants;
    if (decision !== undefined) this.decide(transaction, name, { what: decision, node: id, at: this.view.now });
  }

  private takePart(id: string, name: string, state: ParticipantState): void {
    const transaction = this.of(name);
    const before = transaction.states.get(id);
    if (before?.state === state) return;
    if (before !== undefined) this.checkChange(transaction, id, name, before.state, state);
    transaction.states.set(id, { state, since: this.view.now });
    if (state !== 'working' && state !== 'aborted') transaction.voted.add(id);
    if (state === 'committed' || state === 'aborted') {
      const what = state === 'committed' ? 'commit' : 'abort';
      this.decide(transaction, name, { what, node: id, at: this.view.now });
    }
  }

  private checkChange(
    { aborted }: Transaction,
    id: string,
    name: string,
    before: ParticipantState,
    state: ParticipantState,
  ): void {
    const isBack =
      before === 'committed' || before === 'aborted' || (RANK[state] < RANK[before] && state !== 'aborted');
    if (isBack) {
      this.breaches.report(FINAL, 'transaction-reverted', {
        sentence: `${id} goes back from ${before} to ${state} in transaction ${name}`,
        values: { transaction: name, from: before, to: state },
        nodes: [id],
        facts: { transaction: name, from: before, to: state },
      });
    } else if (state === 'aborted' && before !== 'working' && aborted === undefined && !this.options.presumedAbort) {
      this.breaches.report(ALONE, 'unilateral-abort', {
        sentence: `${id} voted yes on transaction ${name} but aborts it before any decision to abort`,
        values: { transaction: name },
        nodes: [id],
        facts: { transaction: name, from: before },
      });
    }
  }

  private decide(transaction: Transaction, name: string, decision: Decision): void {
    const { first } = transaction;
    if (decision.what === 'abort') transaction.aborted ??= decision;
    if (first === undefined) {
      transaction.first = decision;
      this.decided++;
    } else if (first.what !== decision.what) {
      this.breaches.report(first.node === decision.node ? FINAL : SAME, 'conflicting-decisions', {
        sentence: `${first.node} decided to ${first.what} transaction ${name} at ${instantText(first.at)}, and ${decision.node} to ${decision.what} it`,
        values: { transaction: name, from: first.what, to: decision.what },
        nodes: [first.node, decision.node],
        facts: { transaction: name, decisions: [first.what, decision.what], since: first.at },
      });
    }
    if (decision.what !== 'commit') return;
    const missing = transaction.participants.filter((id) => !transaction.voted.has(id));
    if (missing.length === 0) return;
    this.breaches.report(UNANIMOUS, 'commit-without-votes', {
      sentence: `${decision.node} commits transaction ${name}, although {${missing.join(', ')}} never voted yes`,
      values: { transaction: name, missing: missing.join(', ') },
      nodes: [decision.node, ...missing],
      facts: { transaction: name, missing, participants: transaction.participants },
    });
  }

  /** Checks that a prepared participant still remembers its vote after a restart. */
  private checkMemory(id: string, known: ReadonlySet<string>): void {
    for (const [name, { states }] of this.transactions) {
      const state = states.get(id)?.state;
      if ((state !== 'prepared' && state !== 'precommitted') || known.has(name)) continue;
      this.breaches.report(FINAL, 'forgotten-transaction', {
        sentence: `${id} voted yes on transaction ${name} but has no record of it after a restart`,
        values: { transaction: name },
        nodes: [id],
        facts: { transaction: name, from: state, restarted: true },
      });
    }
  }

  finish(): void {
    const blocked: string[] = [];
    for (const [name, transaction] of this.transactions) {
      for (const [id, { state, since }] of transaction.states) {
        if (state !== 'prepared' && state !== 'precommitted') continue;
        const node = this.view.node(id);
        if (!isRunning(node)) continue;
        blocked.push(`${id} in ${name}`);
        this.checkWait(transaction, name, id, since);
      }
    }
    if (blocked.length > 0)
      this.waiting = `waiting at the end: ${blocked.slice(0, 5).join(', ')}${more(blocked.length)}`;
  }

  private checkWait({ coordinator }: Transaction, name: string, id: string, since: Micros): void {
    const { bound, view } = this;
    if (bound === undefined || coordinator === undefined || view.healedAt === undefined) return;
    const isUp = isRunning(view.node(coordinator));
    if (!isUp && this.mayBlock) return;
    // The time limit starts when the participant is prepared, the faults have healed and the nodes are up.
    const from = Math.max(
      since,
      view.healedAt,
      this.upSince.get(id) ?? 0,
      isUp ? (this.upSince.get(coordinator) ?? 0) : 0,
    );
    if (view.end - from <= bound) return;
    this.breaches.report(WAITS, 'blocked-participant', {
      sentence: `${id} voted yes on transaction ${name} and has waited for the decision since ${instantText(since)}, although its coordinator ${coordinator} is ${isUp ? 'up' : 'down and the protocol must not block'}`,
      nodes: [id, coordinator],
      facts: { transaction: name, since, coordinatorUp: isUp },
    });
  }
}

const RANK: Readonly<Record<ParticipantState, number>> = {
  working: 0,
  prepared: 1,
  precommitted: 2,
  committed: 3,
  aborted: 3,
};
const more = (count: number): string => (count > 5 ? ` and ${count - 5} more` : '');
