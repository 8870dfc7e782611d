/**
 * Invariants of primary-backup replication (Alsberg and Day, 1976; with epochs as in viewstamped replication, Oki and
 * Liskov, 1988) and of chain replication (van Renesse and Schneider, 2004).
 *
 * Primary-backup: each epoch has one primary, epochs never decrease, and an acknowledged entry is on every in-sync
 * replica and on every later primary. Chain: no replica has an entry that its predecessor lacks.
 *
 * Logs are compared by identity (log-trie.ts), so an event costs a few comparisons plus the entries that it changed.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { instantText, type Micros } from '../../base/time.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import { commandText, TrackedLog, LogTrie, type Entry, type LogView } from './log-trie.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
} from './shared-observer.ts';
import { plural } from '../../base/text.ts';

/** The state of a replica that the checks read. */
export interface PrimaryBackupView {
  /**
   * The epoch that the replica has exposed to others. If it syncs to disk before it replies, this is the durable epoch.
   */
  readonly epoch: number;
  readonly isPrimary: boolean;
  /** The replica's log, in which `termAt` returns the epoch that created an entry. */
  readonly log: LogView;
  /** For a primary, the highest index that it has acknowledged to clients. */
  readonly acknowledged: number;
  /** For a primary, the other replicas that must have an entry before it is acknowledged. */
  readonly inSync: readonly string[];
  /**
   * The highest log index that would survive a crash.
   * @defaultValue The end of the log.
   */
  readonly durableIndex?: number;
}

export interface PrimaryBackupOptions<S> extends InvariantOptions {
  /**
   * Returns the view of a replica, or undefined while it is not participating: for example, after a restart, before it
   * has learnt its epoch.
   */
  readonly view: (state: S) => PrimaryBackupView | undefined;
}

const PRIMARY_BACKUP_OPTIONS: OptionFields<PrimaryBackupOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
};

const PRIMARY = 'one primary per epoch';
const EPOCHS = 'epochs never go back';
const COPIES = 'acknowledged entries are on every in-sync replica';
const INHERITS = 'a new primary has every acknowledged entry';
const AGREE = 'copies of an entry agree';

/**
 * Checks the invariants of primary-backup replication: one primary per epoch (no split brain), and no acknowledged
 * entry lost in a failover. Returns one check per invariant.
 */
export function primaryBackupInvariants<S>(options: PrimaryBackupOptions<S>): readonly Check[] {
  checkOptions(options, PRIMARY_BACKUP_OPTIONS, 'primaryBackupInvariants');
  const primaries = ({ primaries: found }: PrimaryReading<S>): string => `${plural(found, 'epoch')} with a primary`;
  const acknowledged = ({ acknowledged: count }: PrimaryReading<S>): string =>
    `${plural(count, 'entry', 'entries')} acknowledged`;
  return sharedChecks<PrimaryReading<S>>({
    ...options,
    begin: (view, breaches) => new PrimaryReading(options, view, breaches),
    properties: [
      { name: PRIMARY, promise: 'in each epoch at most one replica is ever primary', held: primaries },
      { name: EPOCHS, promise: 'no replica returns to an earlier epoch, even across restarts', held: primaries },
      {
        name: COPIES,
        promise: 'every acknowledged entry is durable on all in-sync replicas',
        held: acknowledged,
      },
      {
        name: INHERITS,
        promise: 'an entry acknowledged in one epoch is in the logs of all later primaries',
        held: acknowledged,
      },
      {
        name: AGREE,
        promise: 'logs with an entry of the same index and epoch are the same up to it',
        held: acknowledged,
      },
    ],
  });
}

interface Acknowledgement {
  readonly epoch: number;
  readonly entry: Entry;
  readonly id: string;
  readonly at: Micros;
}

interface Member {
  isPrimary: boolean;
  life: number;
  epoch: number;
  acknowledged: number;
  durable: number;
  readonly log: TrackedLog;
}

class PrimaryReading<S> extends InvariantObserver<PrimaryBackupOptions<S>> {
  acknowledged = 0;
  private readonly book = new LogTrie();
  private readonly members = new Map<string, Member>();
  private readonly byEpoch = new Map<number, { readonly id: string; readonly since: Micros }>();
  /** For each epoch, the last entry that its primary acknowledged. */
  private readonly last = new Map<number, Acknowledgement>();

  get primaries(): number {
    return this.byEpoch.size;
  }

  handled(node: NodeView): void {
    if (isRunning(node)) this.read(node, false);
  }

  finish(): void {
    for (const node of this.view.nodes) if (this.members.has(node.id) && isRunning(node)) this.read(node, true);
  }

  private read(node: NodeView, last: boolean): void {
    const now = this.options.view(node.state as S);
    if (now === undefined) return;
    const { id } = node;
    let member = this.members.get(id);
    if (member === undefined) {
      member = {
        isPrimary: false,
        life: node.life,
        epoch: -Infinity,
        acknowledged: 0,
        durable: 0,
        log: new TrackedLog(this.book, id),
      };
      this.members.set(id, member);
    }
    const hasRestarted = member.life !== node.life;
    member.log.follow(now.log, 0, this.view.now, last || hasRestarted);
    member.durable = Math.min(now.durableIndex ?? now.log.lastIndex, now.log.lastIndex);
    this.checkEpoch(id, member, now, hasRestarted);
    if (now.isPrimary) this.checkPrimary(id, member, now);
    if (now.isPrimary && now.acknowledged > (hasRestarted ? 0 : member.acknowledged)) this.checkCopies(id, member, now);
    this.checkClash();
    member.life = node.life;
    member.epoch = now.epoch;
    member.isPrimary = now.isPrimary;
    member.acknowledged = now.isPrimary ? now.acknowledged : 0;
  }

  private checkEpoch(id: string, member: Member, now: PrimaryBackupView, hasRestarted: boolean): void {
    if (now.epoch >= member.epoch) return;
    this.breaches.report(EPOCHS, hasRestarted ? 'forgotten-epoch' : 'epoch-decreased', {
      sentence: `${id} goes back from epoch ${member.epoch} to epoch ${now.epoch}${hasRestarted ? ' after a restart' : ''}`,
      nodes: [id],
      facts: { from: member.epoch, to: now.epoch, restarted: hasRestarted },
    });
  }

  private checkPrimary(id: string, { log }: Member, { epoch }: PrimaryBackupView): void {
    const at = this.view.now;
    const known = this.byEpoch.get(epoch);
    if (known !== undefined) {
      if (known.id === id) return;
      this.breaches.report(PRIMARY, 'two-primaries', {
        sentence: `${known.id} was primary of epoch ${epoch} from ${instantText(known.since)}, and so is ${id} at ${instantText(at)}`,
        nodes: [known.id, id],
        facts: { epoch, since: known.since },
      });
      return;
    }
    this.byEpoch.set(epoch, { id, since: at });
    for (const acknowledgement of this.last.values()) this.checkInherited(id, epoch, log, acknowledgement);
  }

  private checkInherited(id: string, epoch: number, log: TrackedLog, acknowledgement: Acknowledgement): void {
    const { epoch: earlier, entry, id: other, at: when } = acknowledgement;
    if (earlier >= epoch || log.holds(entry)) return;
    this.breaches.report(INHERITS, 'primary-lacks-entry', {
      sentence: `${id} is primary of epoch ${epoch} without the entry at index ${entry.index}, which ${other} acknowledged in epoch ${earlier} at ${instantText(when)}`,
      nodes: [id, other],
      facts: { epoch, acknowledgedIn: earlier, index: entry.index, acknowledgedAt: when },
    });
  }

  private checkCopies(id: string, { log }: Member, now: PrimaryBackupView): void {
    const entry = log.at(now.acknowledged);
    if (entry === undefined) return;
    const { epoch, inSync } = now;
    this.acknowledged += Math.max(0, entry.index - (this.last.get(epoch)?.entry.index ?? 0));
    const acknowledgement = { epoch, entry, id, at: this.view.now };
    this.last.set(epoch, acknowledgement);
    // A deposed primary can acknowledge an entry after its successor was elected.
    for (const [other, member] of this.members)
      if (member.isPrimary) this.checkInherited(other, member.epoch, member.log, acknowledgement);
    const lacking = inSync.filter((other) => {
      const member = this.members.get(other);
      return other !== id && (member === undefined || member.durable < entry.index || !member.log.holds(entry));
    });
    if (lacking.length === 0) return;
    this.breaches.report(COPIES, 'replica-lacks-entry', {
      sentence: `${id}, primary of epoch ${epoch}, acknowledges the entry at index ${entry.index}, which {${lacking.join(', ')}} of the in-sync {${inSync.join(', ')}} lack on disk`,
      values: { lacking: lacking.join(', '), inSync: inSync.join(', ') },
      nodes: [id, ...lacking],
      facts: { epoch, index: entry.index, lacking },
    });
  }

  private checkClash(): void {
    const { clash } = this.book;
    if (clash === undefined) return;
    const { one, other } = clash;
    this.breaches.report(AGREE, 'logs-differ', {
      sentence: `${one.node} and ${other.node} both have an entry of epoch ${other.term} at index ${other.index}, but their logs differ at or before that index`,
      nodes: [one.node, other.node],
      facts: { index: other.index, epoch: other.term },
    });
  }
}

export interface ChainOptions<S> extends InvariantOptions {
  /** Returns a replica's log, oldest entry first. Epochs are optional: `termAt` may always return 0. */
  readonly log: (state: S) => LogView;
  /** Returns the names of the replicas that are currently in the chain, head first. */
  readonly chain: (view: RunView) => readonly string[];
}

const CHAIN_OPTIONS: OptionFields<ChainOptions<never>> = {
  ...INVARIANT_OPTIONS,
  log: "a function from a replica's state to its log",
  chain: 'a function from the view of a run to the names of the replicas in the chain',
};

const SHRINKS = 'no replica in the chain is ahead of its predecessor';

/**
 * Checks the invariant of chain replication: each replica's log is a prefix of its predecessor's, so the tail holds
 * only fully replicated entries.
 */
export function chainInvariants<S>(options: ChainOptions<S>): readonly Check[] {
  checkOptions(options, CHAIN_OPTIONS, 'chainInvariants');
  return sharedChecks<ChainReading<S>>({
    ...options,
    begin: (view, breaches) => new ChainReading(options, view, breaches),
    properties: [
      {
        name: SHRINKS,
        promise: 'each replica’s history is a prefix of its predecessor’s',
        held: ({ comparisons }) => `in ${comparisons} comparisons`,
      },
    ],
  });
}

class ChainReading<S> extends InvariantObserver<ChainOptions<S>> {
  comparisons = 0;
  private readonly book = new LogTrie();
  private readonly logs = new Map<string, { life: number; readonly log: TrackedLog }>();

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    let known = this.logs.get(node.id);
    if (known === undefined) {
      known = { life: node.life, log: new TrackedLog(this.book, node.id) };
      this.logs.set(node.id, known);
    }
    known.log.follow(this.options.log(node.state as S), 0, this.view.now, known.life !== node.life);
    known.life = node.life;
    const chain = this.options.chain(this.view);
    const place = chain.indexOf(node.id);
    if (place > 0) this.compare(chain[place - 1] as string, node.id);
    if (place >= 0 && place + 1 < chain.length) this.compare(node.id, chain[place + 1] as string);
  }

  private compare(before: string, after: string): void {
    const longer = this.logs.get(before)?.log;
    const shorter = this.logs.get(after)?.log;
    const last = shorter?.last;
    if (longer === undefined || last === undefined || last.index === 0) return;
    this.comparisons++;
    if (longer.holds(last)) return;
    this.breaches.report(SHRINKS, 'ahead-of-predecessor', {
      sentence: `${after} has ${commandText(last)} at index ${last.index}, but ${before}, its predecessor in the chain, does not`,
      values: { command: commandText(last) },
      nodes: [before, after],
      facts: { index: last.index, predecessorEndsAt: longer.lastIndex },
    });
  }
}
