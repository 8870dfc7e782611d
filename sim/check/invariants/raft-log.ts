/** Checks the changes to one Raft server's log and indexes, and log matching between servers (§5.3). */
import { instantText } from '../../base/time.ts';
import { commandText, firstDifference, type EntryConflict, type LogTrie } from './log-trie.ts';
import type { RaftServer } from './raft-server.ts';
import type { RaftView } from './raft-view.ts';
import { APPEND_ONLY, INDEXES, LOG_MATCHING, STATE_MACHINE } from './raft-properties.ts';
import type { Violations } from './shared-observer.ts';

/**
 * Checks a server's log after an event. `lost` is the lowest index whose entry was removed or replaced without a
 * restart.
 */
export function checkLog(
  server: RaftServer,
  now: RaftView,
  lost: number | undefined,
  hasRestarted: boolean,
  book: LogTrie,
  breaches: Violations,
): void {
  const { id } = server;
  const leads = server.role === 'leader' && now.role === 'leader' && server.term === now.term;
  if (lost !== undefined && leads) {
    breaches.report(APPEND_ONLY, 'leader-overwrites-entry', {
      sentence: `${id}, leader of term ${now.term}, deletes or overwrites the entry at index ${lost} of its own log`,
      nodes: [id],
      facts: { term: now.term, index: lost },
    });
  }
  if (lost !== undefined && lost <= server.commitIndex) {
    breaches.report(STATE_MACHINE, 'committed-entry-discarded', {
      sentence: `${id} discards the entry at index ${lost}, although it knew its log to be committed up to ${server.commitIndex}`,
      nodes: [id],
      facts: { index: lost, commitIndex: server.commitIndex, term: now.term },
    });
  }
  if (book.clash !== undefined) reportClash(book.clash, id, breaches);
  checkIndexes(server, now, hasRestarted, breaches);
}

function reportClash({ one, other }: EntryConflict, id: string, breaches: Violations): void {
  const { index, term } = other;
  const first = commandText(one);
  const second = commandText(other);
  const differ = first === second ? firstDifference(one, other) : { one, other };
  const at = differ.one.index;
  const what =
    first === second
      ? `at index ${at} one has an entry of term ${differ.one.term} and the other of term ${differ.other.term}`
      : `one holds ${first} and the other ${second}`;
  breaches.report(LOG_MATCHING, first === second ? 'terms-differ' : 'commands-differ', {
    sentence: `${one.node} (since ${instantText(one.at)}) and ${other.node} both have an entry of term ${term} at index ${index}, but ${what}`,
    values: first === second ? {} : { one: first, other: second },
    nodes: [one.node, other.node, id],
    facts: { index, term, differAt: at, terms: [differ.one.term, differ.other.term] },
  });
}

function checkIndexes(server: RaftServer, now: RaftView, hasRestarted: boolean, breaches: Violations): void {
  const { id } = server;
  const { commitIndex, appliedIndex, snapshotIndex, log } = now;
  const last = Math.max(log.lastIndex, snapshotIndex);
  const report = (code: string, problem: string): void => {
    const facts = { commitIndex, appliedIndex, lastIndex: log.lastIndex, snapshotIndex };
    breaches.report(INDEXES, code, { sentence: `${id} ${problem}`, nodes: [id], facts });
  };
  if (appliedIndex > commitIndex)
    report(
      'applied-before-commit',
      `has applied its log up to ${appliedIndex}, but its commit index is only ${commitIndex}`,
    );
  if (commitIndex > last) report('commit-beyond-log', `has commit index ${commitIndex}, but its log ends at ${last}`);
  if (log.firstIndex > snapshotIndex + 1)
    report('gap-after-snapshot', `holds entries from ${log.firstIndex} on, but its snapshot ends at ${snapshotIndex}`);
  if (hasRestarted || !server.isKnown) return;
  if (commitIndex < server.commitIndex)
    report('commit-index-decreased', `lowers its commit index from ${server.commitIndex} to ${commitIndex}`);
  if (appliedIndex < server.appliedIndex)
    report('applied-index-decreased', `lowers its applied index from ${server.appliedIndex} to ${appliedIndex}`);
}
