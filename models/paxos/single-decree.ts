/**
 * Single-decree Paxos: a group permanently chooses one value for each named decree.
 *
 * Sources: Lamport, "The part-time parliament", TOCS 1998 (the synod protocol), and "Paxos made simple", 2001, §2,
 * whose sections the code cites. A proposer picks one of its own ballots. In phase 1, a quorum promises to ignore lower
 * ballots and reports its votes. In phase 2, the proposer requests votes for the value of the highest reported vote, or
 * for its own value if there was none. A value that a quorum accepts in one ballot is chosen, and every later ballot
 * proposes the same value. This takes 4 (n − 1) messages, plus n − 1 to announce the result.
 *
 * Guarantees: agreement (only one value is chosen) and validity (it was proposed), under any message loss, clock skew
 * and crashes, provided that disks keep synced data. Termination is not guaranteed: two proposers can preempt each
 * other forever (§2.4), and no consensus protocol can rule that out (Fischer, Lynch and Paterson, 1985). Random backoff
 * makes it unlikely.
 *
 * Simplifications: proposer, acceptor and learner are one process, and an acceptor rewrites its whole state on each
 * change.
 */
import { checkOptions, defineModel, type Actor } from '../../sim/internal.ts';
import { accept, freshState, prepare, recoveredState } from './decree-acceptor.ts';
import { propose } from './decree-proposer.ts';
import {
  SINGLE_DECREE_OPTIONS,
  decreeOf,
  singleDecreeSettings,
  type SingleDecreeOptions,
  type SingleDecreeProtocol,
  type SingleDecreeState,
} from './decree-state.ts';

/**
 * Creates one server of a single-decree Paxos group, in which a quorum chooses one value per decree. Use the same actor
 * for all nodes.
 * @throws ConfigError if an option is invalid.
 */
export function singleDecreePaxos(options: SingleDecreeOptions): Actor<SingleDecreeState, SingleDecreeProtocol> {
  checkOptions(options, SINGLE_DECREE_OPTIONS, 'singleDecreePaxos');
  const settings = singleDecreeSettings(options);
  return defineModel<SingleDecreeState, SingleDecreeProtocol>({
    role: 'replica',
    init: freshState,
    recover: recoveredState,
    on: {
      learn(state, { decree, value }) {
        const there = decreeOf(state, decree);
        // Any later announcement carries the same value.
        there.chosen ??= value;
      },
    },
    flows: {
      propose: (request, ctx) => propose(request, settings, ctx),
      prepare: (request, ctx) => prepare(request, settings, ctx),
      accept: (request, ctx) => accept(request, settings, ctx),
    },
    phase: ({ broken }) => (broken === '' ? 'replica' : 'broken'),
  });
}
