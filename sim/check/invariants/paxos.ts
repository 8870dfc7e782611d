/**
 * Invariants of the acceptors and learners in Paxos and Multi-Paxos (Lamport, "The part-time parliament", 1998, and
 * "Paxos made simple", 2001; different quorum sizes per phase: Howard, Malkhi and Spiegelman, "Flexible Paxos", 2016).
 *
 * A value is chosen in a slot once a quorum of acceptors has accepted it in one ballot, whether or not any node knows.
 * The checks count votes as they are cast and never forget them.
 *
 * Promises never decrease, even across restarts. An acceptor accepts nothing below its promise and forgets nothing that
 * it accepted. Each ballot has one value. Every later ballot proposes the chosen value (P2b), whichever is observed
 * first. Only chosen values are learned, and slots are applied without gaps.
 *
 * The cost per event is linear in the number of slots that the view returns, so a view may return only those that
 * changed.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { instantText, type Micros } from '../../base/time.ts';
import { comparableText } from '../../base/values/comparable.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import { disjointQuorums } from './quorum-intersection.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  selectedNodes,
  sharedChecks,
  type InvariantOptions,
  type Violations,
} from './shared-observer.ts';

/**
 * The proposal that an acceptor has accepted in a slot. Ballots are compared as numbers, so two proposers must never
 * share one.
 */
export interface AcceptedValue {
  readonly ballot: number;
  /** The accepted value, as plain data. */
  readonly value: unknown;
}

/**
 * The state of a Paxos node that the checks read. Report only what the node has exposed to others: if it syncs to disk
 * before it replies, report the durable state.
 */
export interface PaxosView {
  /** The highest ballot that the node has promised, or −1 if none. */
  readonly promised: number;
  /**
   * The accepted proposal in each slot, or in each slot that may have changed since the last event. Single-decree Paxos
   * uses slot 0.
   */
  readonly accepted: Iterable<readonly [slot: number, accepted: AcceptedValue]>;
  /**
   * The values that the node has learned as chosen, for the same slots.
   * @defaultValue Nothing is learned.
   */
  readonly learned?: Iterable<readonly [slot: number, value: unknown]>;
  /**
   * The last applied slot. All slots from 1 to this one must have been applied.
   * @defaultValue `0`
   */
  readonly appliedTo?: number;
  /**
   * The last slot whose accepted proposal was discarded because it has been applied.
   * @defaultValue `0`
   */
  readonly compactedTo?: number;
}

export interface PaxosOptions<S> extends InvariantOptions {
  /** Returns the promise and the accepted and learned values in a node's state. */
  readonly view: (state: S) => PaxosView;
  /**
   * The size of the phase 2 (accept) quorum, which chooses a value.
   * @defaultValue A majority of the nodes.
   */
  readonly quorum?: number;
  /**
   * The size of the phase 1 (prepare) quorum.
   * @defaultValue The same as `quorum`.
   */
  readonly prepareQuorum?: number;
}

const PAXOS_OPTIONS: OptionFields<PaxosOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  quorum: true,
  prepareQuorum: true,
};

const PROMISES = 'promises never go back';
const BELOW = 'nothing is accepted below a promise';
const ONE_VALUE = 'one value per ballot';
const CHOSEN = 'one value is chosen per slot';
const LATER = 'later ballots keep the chosen value';
const LEARNED = 'only chosen values are learned';
const GAPS = 'slots are applied without gaps';
const QUORUMS = 'quorums of both phases intersect';

/**
 * Checks the safety invariants of Paxos and Multi-Paxos, from promises and ballots to learned values. Returns one check
 * per invariant.
 */
export function paxosInvariants<S>(options: PaxosOptions<S>): readonly Check[] {
  checkOptions(options, PAXOS_OPTIONS, 'paxosInvariants');
  const inEvents = ({ events }: PaxosReading<S>): string => `in ${events} events`;
  const ofChosen = ({ chosen, slots }: PaxosReading<S>): string => `${chosen} chosen in ${slots} slots`;
  return sharedChecks<PaxosReading<S>>({
    ...options,
    begin: (view, breaches) => new PaxosReading(options, view, breaches),
    properties: [
      {
        name: PROMISES,
        promise: 'no acceptor lowers its promise or forgets an accepted value, even across restarts',
        held: inEvents,
      },
      { name: BELOW, promise: 'no acceptor accepts a ballot below one that it has promised', held: inEvents },
      { name: ONE_VALUE, promise: 'in one slot, no ballot has two values', held: ofChosen },
      {
        name: CHOSEN,
        promise: 'in each slot at most one value is ever accepted by a quorum in one ballot',
        held: ofChosen,
      },
      {
        name: LATER,
        promise: 'every ballot above one in which a value was chosen proposes that value',
        held: ofChosen,
      },
      { name: LEARNED, promise: 'every learned value was accepted by a quorum', held: ofChosen },
      { name: GAPS, promise: 'a node applies a slot only when all before it are chosen', held: inEvents },
      { name: QUORUMS, promise: 'every phase 1 quorum intersects every phase 2 quorum', held: ({ sizes }) => sizes },
    ],
  });
}

interface Proposal {
  readonly ballot: number;
  readonly value: string;
  /** Equal for equal values, whereas the text in `value` keeps the order of Sets and Maps. */
  readonly key: string;
  readonly node: string;
  readonly at: Micros;
  readonly voters: Set<string>;
}

interface Slot {
  readonly proposals: Proposal[];
  chosen: Proposal | undefined;
}

interface Acceptor {
  life: number;
  promised: number;
  applied: number;
  readonly accepted: Map<number, AcceptedValue>;
}

class PaxosReading<S> extends InvariantObserver<PaxosOptions<S>> {
  events = 0;
  chosen = 0;
  readonly sizes: string;
  private readonly quorum: number;
  private readonly acceptors = new Map<string, Acceptor>();
  private readonly ledger = new Map<number, Slot>();

  constructor(options: PaxosOptions<S>, view: RunView, breaches: Violations) {
    super(options, view, breaches);
    const names = selectedNodes(options, view);
    this.quorum = options.quorum ?? Math.floor(names.length / 2) + 1;
    const prepare = options.prepareQuorum ?? this.quorum;
    this.sizes = `${prepare} and ${this.quorum} of ${names.length}`;
    const apart = disjointQuorums(names.length, prepare, this.quorum);
    if (apart === undefined) return;
    const [read, write] = [apart.read, apart.write].map((set) => set.map((i) => names[i - 1] as string)) as [
      string[],
      string[],
    ];
    breaches.report(QUORUMS, 'disjoint-quorums', {
      sentence: `the prepare quorum {${read.join(', ')}} and the accept quorum {${write.join(', ')}} do not intersect`,
      values: { read: read.join(', '), write: write.join(', ') },
      nodes: names,
      facts: { nodes: names.length, prepareQuorum: prepare, quorum: this.quorum },
    });
  }

  get slots(): number {
    return this.ledger.size;
  }

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    this.events++;
    const now = this.options.view(node.state as S);
    let acceptor = this.acceptors.get(node.id);
    if (acceptor === undefined) {
      acceptor = { life: node.life, promised: -1, applied: 0, accepted: new Map() };
      this.acceptors.set(node.id, acceptor);
    }
    const hasRestarted = acceptor.life !== node.life;
    // After a restart the votes are read twice, which a generator does not allow.
    const votes = hasRestarted ? [...now.accepted] : now.accepted;
    if (hasRestarted) this.checkMemory(node.id, acceptor, { ...now, accepted: votes });
    this.checkPromise(node.id, acceptor, now, hasRestarted);
    // A recovered vote that was never sent may be older than the promise.
    if (hasRestarted) acceptor.promised = -1;
    for (const [slot, accepted] of votes) this.checkAccepted(node.id, acceptor, slot, accepted);
    for (const [slot, value] of now.learned ?? []) this.checkLearned(node.id, slot, value);
    this.checkApplied(node.id, acceptor, now.appliedTo ?? 0, hasRestarted);
    acceptor.life = node.life;
    acceptor.promised = hasRestarted ? now.promised : Math.max(acceptor.promised, now.promised);
  }

  private checkPromise(id: string, { promised }: Acceptor, now: PaxosView, hasRestarted: boolean): void {
    if (now.promised >= promised) return;
    this.breaches.report(PROMISES, hasRestarted ? 'forgotten-promise' : 'promise-decreased', {
      sentence: `${id} had promised ballot ${promised}, and now only ${now.promised}${hasRestarted ? ', after a restart' : ''}`,
      nodes: [id],
      facts: { from: promised, to: now.promised, restarted: hasRestarted },
    });
  }

  /** Checks that accepted proposals survive a restart. A proposer that has counted a vote does not request it again. */
  private checkMemory(id: string, { accepted }: Acceptor, now: PaxosView): void {
    const left = new Map(now.accepted);
    for (const [slot, { ballot }] of accepted) {
      const found = left.get(slot);
      if (slot <= (now.compactedTo ?? 0) || (found !== undefined && found.ballot >= ballot)) continue;
      const what = found === undefined ? 'nothing' : `only ballot ${found.ballot}`;
      this.breaches.report(PROMISES, found === undefined ? 'forgotten-slot' : 'forgotten-ballot', {
        sentence: `${id} had accepted ballot ${ballot} in slot ${slot}, but remembers ${what} after a restart`,
        nodes: [id],
        facts: { slot, ballot, restarted: true },
      });
    }
  }

  private checkAccepted(id: string, acceptor: Acceptor, slot: number, accepted: AcceptedValue): void {
    const before = acceptor.accepted.get(slot);
    const { ballot } = accepted;
    if (before !== undefined && before.ballot === ballot && before.value === accepted.value) return;
    const key = comparableText(accepted.value);
    const isVote = before === undefined || before.ballot !== ballot || comparableText(before.value) !== key;
    // The view may return a live object, which the acceptor updates in place.
    acceptor.accepted.set(slot, { ballot, value: accepted.value });
    if (!isVote) return;
    const value = textOf(accepted.value);
    if (ballot < acceptor.promised) {
      this.breaches.report(BELOW, 'accepted-below-promise', {
        sentence: `${id} accepts ${value} in ballot ${ballot} for slot ${slot}, although it has promised ballot ${acceptor.promised}`,
        values: { value },
        nodes: [id],
        facts: { slot, ballot, promised: acceptor.promised },
      });
    }
    this.vote(id, slot, ballot, value, key);
  }

  private vote(id: string, slot: number, ballot: number, value: string, key: string): void {
    let there = this.ledger.get(slot);
    if (there === undefined) this.ledger.set(slot, (there = { proposals: [], chosen: undefined }));
    let proposal = there.proposals.find((known) => known.ballot === ballot && known.key === key);
    if (proposal === undefined) {
      const twin = there.proposals.find((known) => known.ballot === ballot);
      if (twin !== undefined) this.reportTwin(slot, twin, id, value);
      proposal = { ballot, value, key, node: id, at: this.view.now, voters: new Set() };
      there.proposals.push(proposal);
      if (there.chosen !== undefined) this.checkLater(slot, there.chosen, proposal);
    }
    proposal.voters.add(id);
    this.count(slot, there, proposal);
  }

  private reportTwin(slot: number, { ballot, node, value, at }: Proposal, id: string, other: string): void {
    this.breaches.report(ONE_VALUE, 'two-values-accepted', {
      sentence: `in ballot ${ballot} of slot ${slot}, ${node} accepted ${value} at ${instantText(at)}, and ${id} accepts ${other}`,
      values: { value, other },
      nodes: [node, id],
      facts: { slot, ballot, values: [value, other] },
    });
  }

  private count(slot: number, there: Slot, proposal: Proposal): void {
    if (proposal.voters.size < this.quorum) return;
    const { chosen } = there;
    if (chosen === undefined) {
      there.chosen = proposal;
      this.chosen++;
      for (const other of there.proposals) this.checkLater(slot, proposal, other);
      return;
    }
    if (chosen.key === proposal.key) return;
    const [voters, rivals] = [chosen, proposal].map((one) => [...one.voters].join(', '));
    this.breaches.report(CHOSEN, 'two-values-chosen', {
      sentence: `in slot ${slot}, {${voters}} chose ${chosen.value} in ballot ${chosen.ballot}, and {${rivals}} choose ${proposal.value} in ballot ${proposal.ballot}`,
      values: { value: chosen.value, other: proposal.value, voters, rivals },
      nodes: [...chosen.voters, ...proposal.voters],
      facts: { slot, ballots: [chosen.ballot, proposal.ballot], values: [chosen.value, proposal.value] },
    });
  }

  private checkLater(slot: number, chosen: Proposal, other: Proposal): void {
    if (other.ballot <= chosen.ballot || other.key === chosen.key) return;
    this.breaches.report(LATER, 'chosen-value-replaced', {
      sentence: `${chosen.value} was chosen in ballot ${chosen.ballot} of slot ${slot}, but ballot ${other.ballot} proposes ${other.value}: ${other.node} accepted it at ${instantText(other.at)}`,
      values: { value: chosen.value, other: other.value, acceptor: other.node },
      nodes: [...chosen.voters, other.node],
      facts: { slot, ballots: [chosen.ballot, other.ballot], values: [chosen.value, other.value] },
    });
  }

  private checkLearned(id: string, slot: number, learned: unknown): void {
    const chosen = this.ledger.get(slot)?.chosen;
    if (chosen?.key === comparableText(learned)) return;
    const value = textOf(learned);
    const instead = chosen === undefined ? 'nothing is chosen there' : `${chosen.value} was chosen there`;
    this.breaches.report(LEARNED, chosen === undefined ? 'learned-before-chosen' : 'learned-other-value', {
      sentence: `${id} learns ${value} as chosen in slot ${slot}, but ${instead}`,
      values: { value, ...(chosen && { other: chosen.value }) },
      nodes: [id, ...(chosen?.voters ?? [])],
      facts: { slot, learned: value, chosen: chosen?.value ?? null },
    });
  }

  private checkApplied(id: string, acceptor: Acceptor, applied: number, hasRestarted: boolean): void {
    for (let slot = (hasRestarted ? 0 : acceptor.applied) + 1; slot <= applied; slot++) {
      if (this.ledger.get(slot)?.chosen !== undefined) continue;
      this.breaches.report(GAPS, 'applied-before-chosen', {
        sentence: `${id} has applied all slots up to ${applied}, but nothing is chosen in slot ${slot}`,
        nodes: [id],
        facts: { slot, appliedTo: applied },
      });
      break;
    }
    acceptor.applied = applied;
  }
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : canonicalJson(value));
