/** Plots the reads that are not linearizable. A stale read misses an acknowledged write, and a regressed one only a value that was read before. */
import { checkSessionReads } from '../../sim/check/consistency/older-reads.ts';
import { eventPlot, type Plot } from '../../sim/check/core/plot.ts';
import { durationText, type Micros, type Operation } from '../../sim/index.ts';
import { Versions } from '../observation/versions.ts';

/** `operations` are those of `asOperations`, whose order already allows for `staleness`. */
export function staleReadPlot(operations: readonly Operation[], staleness: Micros): Plot {
  const completed = operations.filter(({ outcome }) => outcome === 'ok');
  const versions = new Versions();
  for (const operation of completed) if (operation.f === 'write') versions.add(operation);
  const stale = completed.filter((operation) => operation.f === 'read' && versions.ageOf(operation) > staleness);
  const accesses = operations.map((operation) => ({
    operation,
    session: '',
    key: operation.key,
    invoked: operation.invoked,
    completed: operation.outcome === 'ok' ? operation.completed : Infinity,
    read: operation.f === 'read' ? String(operation.output) : undefined,
    written: operation.f === 'write' ? String(operation.input) : undefined,
  }));
  const all = new Set(stale);
  const sent = new Map(accesses.map(({ written, invoked }) => [written, invoked]));
  const readsByKey = Map.groupBy(
    accesses.filter(({ read }) => read !== undefined),
    ({ key }) => key,
  );
  checkSessionReads(accesses, 'monotonic reads', 'real time', ({ operation, key, read, invoked }) => {
    if (all.has(operation)) return;
    // A return to the later of two values is not monotonic either, but it is no regression.
    const own = sent.get(read) ?? -1;
    if (readsByKey.get(key)?.some((other) => other.completed < invoked && (sent.get(other.read) ?? -1) > own))
      all.add(operation);
  });
  const title = staleness > 0 ? `Reads stale by over ${durationText(staleness)}` : 'Stale reads';
  const times = [...all].map(({ completedAt }) => completedAt);
  const regressed = all.size - stale.length;
  return {
    ...eventPlot(title, times),
    ...(regressed > 0 && { breakdown: `${stale.length} stale, ${regressed} regressed` }),
  };
}
