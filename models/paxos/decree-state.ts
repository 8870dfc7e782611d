/** The state, messages and options of a single-decree Paxos server. */
import {
  ConfigError,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  type Context,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type AcceptedValue,
  type PaxosView,
} from '../../sim/internal.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import { NO_BALLOT } from './ballots.ts';
import { QUORUM_OPTIONS, quorumSizes, type QuorumOptions, type QuorumSizes } from './quorum-sizes.ts';

export interface SingleDecreeProtocol {
  /**
   * Asks the receiver to propose a value for the decree. The response is the chosen value, which may be another
   * proposer's.
   */
  propose(request: DecreeProposal): { readonly value: string };
  /** Phases 1a and 1b. Rejects with `promised` (detail: `{ promised: number }`). */
  prepare(request: { readonly decree: string; readonly ballot: number }): DecreePromise;
  /** Phases 2a and 2b. Rejects with `promised` (detail: `{ promised: number }`). */
  accept(request: DecreeProposal & { readonly ballot: number }): { readonly accepted: true };
  /**
   * Announces the chosen value. The distinguished learner sends it to the other servers ("Paxos made simple", §2.3).
   */
  learn(decision: DecreeProposal): void;
}

export interface DecreeProposal {
  /** The name of the decree. Each decree is an independent consensus instance. */
  readonly decree: string;
  readonly value: string;
}

/** A phase 1b response, with the acceptor's latest vote if it has one. */
export interface DecreePromise {
  readonly vote: DecreeVote | null;
}

export interface DecreeVote {
  readonly ballot: number;
  readonly value: string;
}

export interface SingleDecreeOptions extends QuorumOptions {
  /** All servers, without duplicates. Each acts as proposer, acceptor and learner. */
  readonly nodes: readonly NodeRef<SingleDecreeProtocol>[];
  /**
   * The timeout of each phase. It must be above 0.
   * @defaultValue `'200ms'`
   */
  readonly attempt?: Duration;
  /**
   * The maximum time for which a proposer keeps starting new ballots.
   * @defaultValue `'2s'`
   */
  readonly maxWait?: Duration;
  /**
   * The maximum random backoff before a rejected proposer tries a higher ballot. It doubles with each attempt. With 0
   * there is no backoff, and duelling proposers can livelock ("Paxos made simple", §2.4).
   * @defaultValue `'20ms'`
   */
  readonly backoff?: Duration;
  /**
   * When acceptors fsync. With `never`, they respond before their state is durable, which makes Paxos unsafe.
   * @defaultValue `'before-answering'`
   */
  readonly sync?: 'before-answering' | 'never';
}

export const SINGLE_DECREE_OPTIONS: OptionFields<SingleDecreeOptions> = {
  ...QUORUM_OPTIONS,
  nodes: 'a list of nodes',
  attempt: true,
  maxWait: true,
  backoff: true,
  sync: true,
};

/** The validated options, with defaults applied. */
export interface SingleDecreeSettings extends QuorumSizes {
  readonly nodes: readonly NodeRef<SingleDecreeProtocol>[];
  readonly attempt: Micros;
  readonly maxWait: Micros;
  readonly backoff: Micros;
  readonly syncs: boolean;
}

/**
 * Validates the options and applies defaults.
 * @throws ConfigError if an option is invalid.
 */
export function singleDecreeSettings(options: SingleDecreeOptions): SingleDecreeSettings {
  const where = 'singleDecreePaxos';
  const { nodes, sync = 'before-answering' } = options;
  checkDistinctNodes(nodes, `${where}.nodes`);
  const backoff = parseDuration(options.backoff ?? ms(20), `${where}.backoff`);
  if (backoff < 0) throw new ConfigError(`${where}.backoff`, backoff, 'at least 0');
  return {
    ...quorumSizes(nodes.length, options, where),
    nodes,
    attempt: parsePeriod(options.attempt ?? ms(200), `${where}.attempt`),
    maxWait: parseDuration(options.maxWait ?? '2s', `${where}.maxWait`),
    backoff,
    syncs: oneOf(sync, ['before-answering', 'never'], `${where}.sync`) === 'before-answering',
  };
}

/** An acceptor's state for one decree. */
export interface DecreeMemory {
  promised: number;
  vote: DecreeVote | null;
}

export interface DecreeState extends DecreeMemory {
  /** The durable part of that state, which other servers may have seen. */
  told: DecreeMemory;
  /** The chosen value, or null if this learner does not know it yet. */
  chosen: string | null;
  /** The highest ballot that this proposer has seen. */
  seen: number;
}

export interface SingleDecreeState {
  decrees: Record<string, DecreeState>;
  /** The serial number of the last record written, and which of its two copies is written first. */
  serial: number;
  firstCopy: 0 | 1;
  /** The reason why the server has stopped participating, or '' while it is healthy. */
  broken: string;
  /** True if the record of its promises has been lost from disk. A restart does not fix this. */
  amnesia: boolean;
}

export type DecreeContext = Context<SingleDecreeState>;

export const freshDecree = (): DecreeState => ({
  promised: NO_BALLOT,
  vote: null,
  told: { promised: NO_BALLOT, vote: null },
  chosen: null,
  seen: NO_BALLOT,
});

/** Returns the state of a decree, creating it if necessary. */
export const decreeOf = (state: SingleDecreeState, decree: string): DecreeState =>
  (state.decrees[decree] ??= freshDecree());

/**
 * Returns the `view` function that `paxosInvariants` needs to check one decree, which it presents as slot 1:
 * `paxosInvariants({ view: singleDecreeView('d') })`.
 */
export const singleDecreeView =
  (decree: string) =>
  (state: SingleDecreeState): PaxosView => {
    if (state.amnesia) return { promised: Infinity, accepted: [], compactedTo: Infinity };
    const { told, chosen } = state.decrees[decree] ?? freshDecree();
    const accepted: readonly (readonly [number, AcceptedValue])[] = told.vote === null ? [] : [[1, told.vote]];
    const learned: readonly (readonly [number, string])[] = chosen === null ? [] : [[1, chosen]];
    return { promised: told.promised, accepted, learned };
  };
