/** Checks that replicas converge under load, by comparing them at intervals. */
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import type { DynamoOptions } from '../../models/dynamo/dynamo-settings.ts';
import { undecided, unevaluated } from '../../sim/base/undecided.ts';
import {
  durationText,
  instantText,
  parsePeriod,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type RunView,
} from '../../sim/index.ts';
import { IDEMPOTENCY_ROW } from '../ledger/recorder.ts';
import { rowText } from '../ledger/table-history.ts';
import { contentsReader, type ReplicaContents, type ReplicationKind } from '../observation/replica-readers.ts';
import { notEvaluated } from './component-verdicts.ts';

/** The options of `replicaConvergence`. */
export interface ReplicaConvergenceOptions {
  /** The name of the check. */
  readonly name: string;
  /** The nodes of each shard. */
  readonly groups: readonly (readonly NodeRef[])[];
  /** The kind of replication, or the options of a Dynamo-style store. */
  readonly store: ReplicationKind | DynamoOptions;
  /** The limit. */
  readonly within: Duration;
}

const SAMPLES_IN_LIMIT = 8;
const MAX_SAMPLES = 1_000;

/** A period in which one replica kept its value of a key, while another had a different one. */
interface Divergence {
  readonly key: string;
  readonly nodes: readonly string[];
  readonly from: Micros;
  until: Micros;
}

class Divergences {
  /** By key, node and value. */
  open = new Map<string, Divergence>();
  readonly long = new Set<Divergence>();
  /** The number of keys that several replicas had at the last comparison. */
  compared = 0;

  compare(
    groups: readonly (readonly (ReplicaContents & { readonly id: string })[])[],
    now: Micros,
    within: Micros,
  ): void {
    const previous = this.open;
    this.open = new Map();
    this.compared = 0;
    for (const replicas of groups)
      for (const key of new Set(replicas.flatMap(({ values }) => [...values.keys()]))) {
        const copies = replicas.flatMap(({ id, values, owns }) =>
          owns(key) ? { id, row: rowText(key, values.get(key)) } : [],
        );
        if (copies.length > 1 && !key.startsWith(IDEMPOTENCY_ROW)) this.compared++;
        for (const { id, row } of copies) {
          const other = copies.find((copy) => copy.row !== row);
          if (other === undefined) break;
          const divergence = previous.get(id + row) ?? { key, nodes: [id, other.id], from: now, until: now };
          divergence.until = now;
          this.open.set(id + row, divergence);
          if (now - divergence.from > within) this.long.add(divergence);
        }
      }
  }
}

function outcomeOf(
  { open, long, compared }: Divergences,
  within: Micros,
  { faults, healedAt, end }: RunView,
): CheckOutcome {
  for (const { key, nodes, from, until } of long) {
    const start = [from, ...faults.map((fault) => fault.until)].find(
      (at) => at >= from && at + within < until && !faults.some((fault) => fault.at < at + within && fault.until > at),
    );
    if (start === undefined) continue;
    const sentence = `${nodes.join(' and ')} had different values of ${key} from ${instantText(from)} to at least ${instantText(until)}, which includes over ${durationText(within)} without a fault`;
    return violated(sentence, { at: start + within, operations: [], nodes, facts: { kind: 'diverged' } });
  }
  if (compared === 0) return unevaluated('no key had several replicas at the end');
  if (open.size === 0) return held(`the replicas agree on ${compared} keys`);
  const pending = new Set([...open.values()].map(({ key }) => key)).size;
  if (healedAt === undefined)
    return { ...undecided('fault-never-heals', `${pending} keys differ, but a fault never heals`), unjudged: true };
  if (end - healedAt <= within + within / SAMPLES_IN_LIMIT)
    return {
      ...undecided(
        'run-too-short',
        `${pending} keys still differ, and the run ends before their limit; raise \`duration\``,
      ),
      unjudged: true,
    };
  return held(`no difference outlasted the limit; ${pending} of ${compared} keys have writes on their way`);
}

/** Checks that, while no fault is active, no replica keeps a value that differs from another's for longer than a limit. */
export const replicaConvergence = (options: ReplicaConvergenceOptions): Check =>
  checkOf(options, parsePeriod(options.within, 'replicaConvergence.within'));

const checkOf = ({ name, groups, store }: ReplicaConvergenceOptions, within: Micros): Check => ({
  name,
  kind: 'eventually',
  promise: `replicas agree within ${durationText(within)} after a write or a fault`,
  watches: () => groups.flat().map(({ id }) => id),
  begin(view) {
    const read = contentsReader(store);
    const divergences = new Divergences();
    const interval = Math.max(within / SAMPLES_IN_LIMIT, view.end / MAX_SAMPLES);
    let dueAt = 0;
    const compare = (): void => {
      const running = groups.map((nodes) => nodes.filter((node) => view.state(node) !== undefined));
      divergences.compare(
        running.map((nodes) => nodes.map(({ id }) => ({ id, ...read(view.state(id), id) }))),
        view.now,
        within,
      );
      dueAt = view.now + interval;
    };
    return {
      handled: () => void (view.now >= dueAt && compare()),
      finish() {
        compare();
        const outcome = outcomeOf(divergences, within, view);
        return outcome.status === 'held' && interval > within
          ? notEvaluated(name, `in a run this long, the limit must be at least ${durationText(Math.ceil(interval))}`)
          : { check: name, kind: 'eventually', ...outcome };
      },
    };
  },
});
