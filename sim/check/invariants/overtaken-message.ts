/**
 * The definition of message order, for scenarios and YAML designs. Within an ordering group, a message must be processed
 * before each message that was first sent after its first acknowledgement. A message is processed when its first
 * successful job completes, so a redelivery does not count. A message whose publication timed out can overtake another,
 * but cannot be overtaken, because it may arrive late. The check takes O(n log n).
 *
 * If another node responded to a job, its effect happened there, at an unknown time during the job. Only a message that
 * was processed before such a job began has overtaken it.
 */
import { partitionPoint } from '../../base/binary-search.ts';
import { appendTo } from '../../base/collections.ts';
import { unevaluated } from '../../base/diagnostics/undecided.ts';
import { instantText } from '../../base/time.ts';
import { clientNodeOf } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import { plural } from '../../base/text.ts';
import type { Verdict } from '../core/verdict.ts';

/** One attempt to publish a message. Its two times need only be comparable with those of other attempts. */
export interface Publication {
  readonly id: string;
  /** Undefined if the message may be processed in any order. */
  readonly group: string | undefined;
  readonly sent: number;
  /** `Infinity` without an acknowledgement. */
  readonly acknowledged: number;
  /** The id of its operation, if it is in the history. */
  readonly operation?: number;
}

interface Processed {
  readonly publication: Publication;
  readonly job: Operation;
}

type Outcome = Omit<Verdict, 'check' | 'kind'>;

const earliestEffect = (job: Operation): number =>
  job.node === undefined || job.node === clientNodeOf(job) ? job.completed : job.invoked;

function overtaken(earlier: Processed, later: Processed): Outcome {
  const { id, group } = earlier.publication;
  const at = earlier.job.completedAt;
  const sentence = `the message ${id} for ${group} was processed at ${instantText(at)}, after ${later.publication.id}, which was published later`;
  const publishes = [earlier, later].flatMap(({ publication }) => publication.operation ?? []);
  const operations = [...publishes, later.job.id, earlier.job.id];
  const witness = { sentence, at, operations, mandatory: operations, facts: { lane: group } };
  return { status: 'violated', message: sentence, witness };
}

/**
 * `attemptsOf` returns the attempts to publish the message of a job, in the order in which they were sent. The outcome
 * describes the first overtaken message, and `onOvertaken` receives the job of each.
 */
export function checkMessageOrder(
  jobs: readonly Operation[],
  attemptsOf: (job: Operation) => readonly Publication[],
  onOvertaken?: (job: Operation) => void,
): Outcome {
  let violation: Outcome | undefined;
  /** By group, each message that was sent later than all those that were processed before it. */
  const latest = new Map<string, Processed[]>();
  const done = new Set<string>();
  for (const job of jobs.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.completed - b.completed)) {
    const attempts = attemptsOf(job);
    const [first] = attempts;
    if (first?.group === undefined || done.has(first.id)) continue;
    done.add(first.id);
    const before = latest.get(first.group) ?? [];
    const from = earliestEffect(job);
    const later = before[partitionPoint(before, (one) => one.job.completed <= from) - 1];
    const publication = later && attempts.find(({ acknowledged }) => acknowledged < later.publication.sent);
    if (later !== undefined && publication !== undefined) {
      violation ??= overtaken({ publication, job }, later);
      onOvertaken?.(job);
    }
    if ((before.at(-1)?.publication.sent ?? -Infinity) < first.sent)
      appendTo(latest, first.group, { publication: first, job });
  }
  if (violation !== undefined) return violation;
  if (done.size === 0) return unevaluated('no message was published and processed');
  if (done.size === latest.size) return unevaluated('no two processed messages had the same ordering key');
  return { status: 'held', message: `${done.size} messages in ${plural(latest.size, 'ordering group')}` };
}
