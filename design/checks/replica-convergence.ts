/** Checks that replicas converge under load, by comparing them at intervals. */
import { withPlot, type Plot } from '../../sim/check/core/plot.ts';
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { DYNAMO_OPTIONS, type DynamoOptions } from '../../models/dynamo/dynamo-settings.ts';
import { undecided, unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import {
  Contacts,
  excusedPermanently,
  ReplicaFaults,
  withUnobserved,
  type Difference,
  type ReplicaGroup,
} from '../../sim/check/consistency/replica-faults.ts';
import {
  checkOptions,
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
import { ReplicaCopy } from './replica-copy.ts';
import { contentsReader, logReplicaOf, type ReplicationKind } from '../observation/replica-readers.ts';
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
const NO_REPLICAS = 'no key had several replicas at the end';

/** A period in which one replica kept its value of a key, while another had a different one. */
interface Divergence extends Difference {
  readonly key: string;
}

/** Follows the differences between the replicas of one shard. Each sample compares only the keys that have changed. */
class Divergences {
  readonly replicas: readonly ReplicaCopy[];
  /** The differences that have ended after the limit. */
  readonly long: Divergence[] = [];
  /** By key, and then by both nodes and the value of the first. */
  readonly open = new Map<string, ReadonlyMap<string, Omit<Divergence, 'until'>>>();
  /** For each key, whether several running replicas own it. */
  readonly isCompared = new Map<string, boolean>();
  private readonly within: Micros;
  private sampledAt: Micros = 0;

  constructor(replicas: readonly ReplicaCopy[], within: Micros) {
    this.replicas = replicas;
    this.within = within;
  }

  sample(view: RunView, now: Micros): void {
    const changed = new Set<string>();
    for (const replica of this.replicas) {
      const keys = replica.refresh(view.state(replica.id), view.node(replica.id).life);
      for (const key of keys ?? [...this.isCompared.keys(), ...replica.rows.keys()]) changed.add(key);
    }
    for (const key of changed) this.compare(key, now);
    this.sampledAt = now;
  }

  stillOpen(until: Micros): readonly Divergence[] {
    return [...this.open.values()].flatMap((sameKey) => [...sameKey.values()].map((one) => ({ ...one, until })));
  }

  private compare(key: string, now: Micros): void {
    const missing = rowText(key, undefined);
    const copies = this.replicas.flatMap(({ id, rows, owns }) =>
      owns(key) ? { id, row: rows.get(key) ?? missing } : [],
    );
    this.isCompared.set(key, copies.length > 1 && !key.startsWith(IDEMPOTENCY_ROW));
    const previous = this.open.get(key);
    const current = new Map<string, Omit<Divergence, 'until'>>();
    for (const { id, row } of copies)
      for (const other of copies) {
        if (other.row === row) continue;
        const name = `${id} ${other.id} ${row}`;
        current.set(name, previous?.get(name) ?? { key, nodes: [id, other.id], from: now });
      }
    for (const [name, one] of previous ?? [])
      if (!current.has(name) && this.sampledAt - one.from > this.within)
        this.long.push({ ...one, until: this.sampledAt });
    if (current.size === 0) this.open.delete(key);
    else this.open.set(key, current);
  }
}

/** Returns the outcome of one shard, unless the check holds for it. */
function problemOf(shard: Divergences, faults: ReplicaFaults, within: Micros, end: Micros): CheckOutcome | undefined {
  const open = shard.stillOpen(end).filter(({ from }) => end - from > within);
  const isInternal = ({ key }: Divergence): number => Number(key.startsWith(IDEMPOTENCY_ROW));
  const long = [...shard.long, ...open].sort((a, b) => isInternal(a) - isInternal(b) || a.from - b.from);
  for (const divergence of long) {
    const at = faults.overdueAt(divergence, within);
    if (at === undefined) continue;
    const { key, nodes, from, until } = divergence;
    const sentence = `${nodes.join(' and ')} had different values of ${key} from ${instantText(from)} to at least ${instantText(until)}, which includes over ${durationText(within)} without a fault that affects them`;
    return violated(sentence, { at, operations: [], nodes, facts: { kind: 'diverged' } });
  }
  const excused = long.find(
    (one) => faults.isExcusedPermanently(one) && (open.includes(one) || one.from > faults.settledAt),
  );
  if (excused !== undefined)
    return { ...excusedPermanently(`${excused.nodes.join(' and ')} differ for longer than the limit`), unjudged: true };
  if (shard.isCompared.size > 0 && ![...shard.isCompared.values()].includes(true)) return unevaluated(NO_REPLICAS);
  const early = shard.open.size > 0 && faults.endsEarly(Math.ceil(within + within / SAMPLES_IN_LIMIT));
  if (!early && open.length === 0) return undefined;
  const message = `${shard.open.size} keys still differ, and the run ends before their limit; raise \`duration\``;
  return { ...undecided(early ? early.reason : 'run-too-short', message), unjudged: true };
}

const plotOf = (shards: readonly Divergences[], limit: Micros, end: Micros): Plot => ({
  title: 'Age of replica differences',
  kind: 'waits',
  samples: shards
    .flatMap((shard) => [...shard.long, ...shard.stillOpen(end)])
    .map(({ from, until }) => ({ at: until, value: until - from, limit })),
});

function outcomeOf(
  shards: readonly Divergences[],
  within: Micros,
  leadsSince: ReplicaGroup['leadsSince'],
  view: RunView,
): CheckOutcome {
  const contacts = new Contacts(view);
  const idsOf = ({ replicas }: Divergences): readonly string[] => replicas.map(({ id }) => id);
  const problems = shards.flatMap((shard) => {
    const faults = new ReplicaFaults(view, contacts, { replicas: idsOf(shard), leadsSince });
    return problemOf(shard, faults, within, view.end) ?? [];
  });
  const problem = problems.find(({ status }) => status === 'violated') ?? problems[0];
  if (problem !== undefined) return problem;
  const compared = shards.flatMap(({ isCompared }) => [...isCompared.values()].filter(Boolean)).length;
  if (compared === 0) return unevaluated(NO_REPLICAS);
  const pending = shards.flatMap(({ open, isCompared }) =>
    [...open.keys()].filter((key) => isCompared.get(key)),
  ).length;
  const message =
    pending === 0
      ? `the replicas agree on ${compared} keys`
      : `no difference outlasted the limit; ${pending} of ${compared} keys have writes on their way`;
  return held(withUnobserved(message, shards.flatMap(idsOf), view));
}

/** Checks that, while no fault affects them, no replica keeps a value that differs from another's for longer than a limit. */
export function replicaConvergence(options: ReplicaConvergenceOptions): Check {
  if (typeof options.store !== 'string') checkOptions(options.store, DYNAMO_OPTIONS, 'replicaConvergence.store');
  return checkOf(options, parsePeriod(options.within, 'replicaConvergence.within'));
}

const checkOf = ({ name, groups, store }: ReplicaConvergenceOptions, within: Micros): Check => ({
  name,
  kind: 'eventually',
  promise: `replicas agree within ${durationText(within)} after a write or a fault`,
  watches: () => groups.flat().map(({ id }) => id),
  begin(view) {
    const read = contentsReader(store);
    const kind = typeof store === 'string' ? store : 'ring';
    const shards = groups.map(
      (nodes) =>
        new Divergences(
          nodes.map((node) => new ReplicaCopy(node, kind, read)),
          within,
        ),
    );
    const interval = Math.max(within / SAMPLES_IN_LIMIT, view.end / MAX_SAMPLES);
    const leaders = new Map<string, Micros>();
    const leadsSince = kind === 'ring' ? undefined : (id: string): Micros => leaders.get(id) ?? Infinity;
    let dueAt = 0;
    let handledAt = 0;
    const sample = (): void => {
      for (const shard of shards) shard.sample(view, handledAt);
      dueAt = handledAt + interval;
      if (kind === 'ring') return;
      for (const { id } of groups.flat()) {
        const state = view.state(id);
        if (state === undefined || !logReplicaOf(kind, state).leads) leaders.delete(id);
        else if (!leaders.has(id)) leaders.set(id, handledAt);
      }
    };
    return {
      handled() {
        handledAt = view.now;
        if (handledAt >= dueAt) sample();
      },
      finish() {
        sample();
        const outcome = withPlot(outcomeOf(shards, within, leadsSince, view), view, () =>
          plotOf(shards, within, view.end),
        );
        return outcome.status === 'held' && interval > within
          ? notEvaluated(name, `in a run this long, the limit must be at least ${durationText(Math.ceil(interval))}`)
          : { check: name, kind: 'eventually', ...outcome };
      },
    };
  },
});
