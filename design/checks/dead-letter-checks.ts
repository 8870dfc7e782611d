/** Adapts checks to queues that have a dead-letter queue. They read the brokers' journals, so the brokers may be down. */
import { requestIdOf } from '../../sim/history/request-ids.ts';
import { withOperations, type Check, type NodeRef, type RunView } from '../../sim/index.ts';
import { JOURNAL, type JournalRecord } from '../../models/queue/queue-state.ts';

const journalOf = (queue: NodeRef, view: RunView): readonly JournalRecord[] =>
  view.node(queue).disk?.log<JournalRecord>(JOURNAL) ?? [];

const deadLettersOf = (queue: NodeRef, view: RunView): readonly string[] =>
  journalOf(queue, view).flatMap((record) => (record.event === 'dead' ? [record.id] : []));

/** Returns a check for which a request that one of `queues` has dead-lettered may or may not take effect. */
export const exceptDeadLetters = (queues: readonly NodeRef[], check: Check): Check => ({
  ...check,
  begin: (view) =>
    check.begin(
      withOperations(view, (all) => {
        const dead = new Set(queues.flatMap((queue) => deadLettersOf(queue, view)).map(requestIdOf));
        return all.map((op) =>
          op.background !== true && op.outcome === 'ok' && dead.has(String(op.input)) ? { ...op, outcome: 'info' } : op,
        );
      }),
    ),
});

/** Returns a check that is also violated if a dead-letter queue has lost a message. Each queue of `chain` dead-letters to the next. */
export const withDeadLettersKept = (chain: readonly NodeRef[], check: Check): Check => ({
  ...check,
  begin(view) {
    const run = check.begin(view);
    return {
      ...run,
      finish() {
        const verdict = run.finish();
        if (verdict.status === 'violated') return verdict;
        for (const [i, target] of chain.slice(1).entries()) {
          const source = chain[i] as NodeRef;
          const lost = missingFrom(target, source, view);
          if (lost.length === 0) continue;
          const message = `${target.id} has lost ${lost.length} of the messages that ${source.id} dead-lettered, such as ${lost[0]}`;
          const witness = { sentence: message, at: view.end, operations: [], nodes: [source.id, target.id] };
          return { check: verdict.check, kind: verdict.kind, status: 'violated', message, witness };
        }
        return verdict;
      },
    };
  },
});

/** Returns the ids of the messages that `target` has accepted from `source` but has no record of. */
function missingFrom(target: NodeRef, source: NodeRef, view: RunView): readonly string[] {
  const journal = journalOf(source, view);
  const forwarded = journal.findLast((record) => record.event === 'forwarded')?.count ?? 0;
  const kept = new Set(journalOf(target, view).flatMap((one) => (one.event === 'published' ? [one.message.id] : [])));
  return deadLettersOf(source, view)
    .slice(0, forwarded)
    .filter((id) => !kept.has(id));
}
