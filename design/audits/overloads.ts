/** Finds a server, a replica or a rate limiter that receives more than it can sustain. The ledger covers queues and logs. */
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { overloadText, perSecondText } from '../../sim/check/steady-state/backlog-growth.ts';
import { samplesOf } from '../../sim/check/steady-state/backlog-trend.ts';
import { backlogGrowth, meanBetween, s, type Micros, type NodeRef, type RunView } from '../../sim/internal.ts';
import { isSet } from '../core/field.ts';
import { REPLICAS } from '../framework/replication.ts';
import { refsOf, WARM_UP, type Topology } from '../framework/site.ts';
import type { Finder } from './finder.ts';

/** A count of random arrivals rarely exceeds its mean by this many standard deviations. */
const SIGNIFICANCE = 3;

/** The tokens of a quota absorb its excess until they run out. */
function exceededQuota(name: string, until: Micros, { metrics }: RunView, { id }: NodeRef): Warning | [] {
  const limit = metrics.findGauge(id, 'rate limit.size')?.toJSON().max;
  if (limit === undefined || metrics.total(id, 'limited') > 0) return [];
  const seconds = (until - WARM_UP) / s(1);
  const admitted = metrics.total(id, 'admitted');
  if (admitted <= limit * seconds + SIGNIFICANCE * Math.sqrt(limit * seconds)) return [];
  const rates = `${perSecondText(admitted / seconds)} arrive, and it allows ${perSecondText(limit)}`;
  return diagnostic('overload', name, `${name} is using up its quota: ${rates}; raise its \`rate\``);
}

function growingQueue(name: string, until: Micros, { metrics }: RunView, { id }: NodeRef): Warning | [] {
  const [growth] = ['cpu.queue', 'threads.queue'].flatMap((gauge) => {
    const queue = metrics.findGauge(id, gauge);
    const series = queue !== undefined && queue.value > 0 ? queue.toJSON().series : undefined;
    return (series && backlogGrowth(samplesOf(series, WARM_UP, until))) ?? [];
  });
  const served = metrics.findCounter(id, 'served') ?? metrics.findCounter(id, 'cpu.jobs');
  const series = growth === undefined ? undefined : served?.toJSON().series;
  if (growth === undefined || series === undefined) return [];
  const rate = (meanBetween(series, (3 * until) / 4, until) * s(1)) / series.bucketUs;
  return diagnostic('overload', name, `the queue of ${id} grows: ${overloadText(rate + growth, rate)}`);
}

/** A replica applies one write at a time, so its backlog is in its log. After a fault, it may just be catching up. */
function laggingReplica(name: string, until: Micros, view: RunView, node: NodeRef): Warning | [] {
  const state = view.state<ReplicaState>(node);
  if (state?.standby === undefined || view.faults.length > 0) return [];
  const { length } = state.log;
  const applied = appliedIndex(state);
  if (length - applied <= SIGNIFICANCE * Math.sqrt(length)) return [];
  const rates = overloadText((length * s(1)) / (until - WARM_UP), (applied * s(1)) / (view.end - WARM_UP));
  return diagnostic('overload', name, `the replica ${node.id} falls behind on its writes: ${rates}`);
}

export const overloads =
  (topology: Topology, view: RunView): Finder =>
  () => {
    const all = [...topology.components.values()];
    const until = Math.min(
      view.end,
      Math.max(0, ...all.flatMap((one) => one.type.clients?.stopsAt(one, view.end) ?? [])),
    );
    // A load that ends early is a batch, which is meant to pile up.
    if (until <= WARM_UP || until < view.end - s(1)) return [];
    return all.flatMap((one) =>
      refsOf(topology, one.name)
        .flatMap((node) =>
          [exceededQuota, growingQueue, ...(isSet(one, REPLICAS) ? [laggingReplica] : [])].flatMap((find) =>
            find(one.name, until, view, node),
          ),
        )
        .slice(0, 1),
    );
  };
