/** Reads what a consumer group has done with the messages of its log when a run ends. */
import { recordsIn } from '../../models/log/log-inspection.ts';
import { OUT_OF_ATTEMPTS } from '../../models/log/processor-threads.ts';
import { sentKeyOf } from '../../models/storage/without-deduplication.ts';
import { sum } from '../../sim/base/collections.ts';
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { requestIdOf } from '../../sim/history/request-ids.ts';
import type { NodeRef, RunView } from '../../sim/index.ts';
import { cursorsIn, idsIn, waitingIn, type ProcessorBacklog } from './backlog.ts';
import type { Entry } from './entry.ts';
import { lossCause } from './loss-cause.ts';
import type { WorkStatus } from './work-statuses.ts';

type QueueReader = (queue: { readonly node: NodeRef }) => ReadonlySet<string>;
type Outcome = Pick<WorkStatus, 'state' | 'cause'>;

/** Returns the partitions that no member reads, although one is up. */
const unownedIn = (source: ProcessorBacklog, view: RunView): readonly string[] =>
  source.members.some((member) => view.node(member).status === 'up')
    ? source.input.filter((partition) => cursorsIn(partition, source, view).length === 0)
    : [];

/** Returns a function that says what has become of a message after its last attempt. */
function skippedIn(
  { group, deadLetters }: ProcessorBacklog,
  view: RunView,
  publishedTo: QueueReader,
): (key: string) => Outcome {
  if (deadLetters === undefined)
    return () => ({
      state: 'lost',
      cause: lossCause('out-of-attempts', group, `dropped by ${group} after their last attempt`),
    });
  const { node, topic } = deadLetters;
  const ids = topic === undefined ? publishedTo(deadLetters) : idsIn(topic, view);
  const kept = ids && new Set([...ids].map(requestIdOf));
  const cause = lossCause('missing-from', node.id, `missing from the dead-letter queue ${node.id}`);
  return (key) => (kept?.has(requestIdOf(key)) === false ? { state: 'lost', cause } : { state: 'deadLettered' });
}

/** Returns the statuses of the messages that are not done, or undefined if the log is down. */
export function groupStatuses(
  source: ProcessorBacklog,
  view: RunView,
  entries: ReadonlyMap<string, Entry>,
  publishedTo: QueueReader,
): readonly WorkStatus[] | undefined {
  const { group, brokers, input, commitsFirst } = source;
  const waiting = waitingIn(source, view);
  if (waiting === undefined) return undefined;
  const pending = new Set(waiting);
  const unowned = idsIn({ brokers, partitions: unownedIn(source, view) }, view);
  const outcomeOf = skippedIn(source, view, publishedTo);
  const passed = input
    .flatMap((partition) => recordsIn(view, brokers, partition) ?? [])
    .flatMap(({ message: { id } }): WorkStatus | [] => {
      const entry = entries.get(requestIdOf(id));
      if (entry === undefined || pending.has(id)) return [];
      const jobs = (entry.jobs ?? []).filter((job) => job.key === group && job.input === sentKeyOf(id));
      if (jobs.some(({ outcome }) => outcome === 'ok')) return [];
      const failedJob = jobs.findLast(({ error }) => error === OUT_OF_ATTEMPTS);
      if (failedJob !== undefined) return { id, source, failedJob, ...outcomeOf(id) };
      if (commitsFirst === undefined) return [];
      const text = `committed by ${group}, which stopped before it had processed them`;
      return { id, source, state: 'lost', cause: lossCause('not-passed-on', commitsFirst, text) };
    });
  return [
    ...waiting.map((id): WorkStatus => ({ id, source, state: 'pending', mayRepeat: unowned?.has(id) === true })),
    ...passed,
  ];
}

/** Returns the remedy for a group whose members have left it more than once because a batch took too long. */
export const pollIntervalAdvice = ({ members }: ProcessorBacklog, view: RunView): string | undefined =>
  sum(members.map(({ id }) => view.metrics.total(id, 'poll-intervals.exceeded'))) < 2
    ? undefined
    : 'batches take longer than `max poll interval`, so raise that or lower `max poll records`';

/** Returns whether a message has been processed more than once, and is still not committed. */
function repeatsBatch(source: ProcessorBacklog, view: RunView, entries: ReadonlyMap<string, Entry>): boolean {
  const jobsOf = (id: string): number =>
    (entries.get(requestIdOf(id))?.jobs ?? []).filter((job) => job.key === source.group && job.input === sentKeyOf(id))
      .length;
  return waitingIn(source, view)?.some((id) => jobsOf(id) > 1) === true;
}

/** Returns why a partition makes no progress at the end of the run, or undefined. */
export function stuckPartition(
  source: ProcessorBacklog,
  view: RunView,
  entries: ReadonlyMap<string, Entry>,
): Warning | undefined {
  const { group, input } = source;
  const advice = pollIntervalAdvice(source, view);
  if (advice !== undefined && repeatsBatch(source, view, entries))
    return diagnostic('stuck-work', group, `${group} repeats a batch without committing it: ${advice}`, {
      cause: 'poll-interval',
    });
  for (const partition of input)
    for (const { blockedBy } of cursorsIn(partition, source, view)) {
      if (blockedBy === undefined) continue;
      const message = `the poison message ${blockedBy} blocks ${partition}; set \`max attempts\` on ${group}`;
      return diagnostic('stuck-work', group, message, { cause: 'failing-jobs' });
    }
  const [unowned] = unownedIn(source, view);
  if (unowned === undefined) return undefined;
  const message = `no member of ${group} reads ${unowned} at the end of the run; a rebalance can take its whole \`session timeout\`, so lengthen the run`;
  return diagnostic('stuck-work', group, message, { cause: 'stalled' });
}
