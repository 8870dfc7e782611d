/** Finds jobs that finish far later than a `queue delay` check suggests, because that check ends at the first delivery. */
import { onePerSubject, warning, type Warning } from '../../sim/base/diagnostics/warning.ts';
import { durationText, Histogram, type RunView } from '../../sim/index.ts';
import { DEFAULT_SCOPE, targetsOf } from '../../sim/slo/scoped-target.ts';
import { followJobs, type JobSource } from '../checks/completion-time.ts';
import { holdsOnlyDeadLetters } from '../components/queue.ts';
import type { Design } from '../core/design.ts';
import type { LatencyTarget } from '../core/value-types.ts';
import type { Topology } from '../framework/site.ts';
import { jobSourceOf } from '../language/slo-checks.ts';
import type { Finder } from './finder.ts';

/** A job may wait for this multiple of the limit on the queue delay. */
const FAR = 2;
/** It may also run for this multiple of the median, which allows for the tail of an exponential distribution. */
const LONG_RUN = 20;

const countAbove = (times: Histogram, limit: number): number => times.count - (times.countsUpTo([limit])[0] ?? 0);

function watch(name: string, source: JobSource, targets: readonly LatencyTarget[], view: RunView): () => Warning | [] {
  const totals = new Histogram();
  // The time until the successful attempt began, and the length of that attempt.
  const waits = new Histogram();
  const runs = new Histogram();
  const { unfinished } = followJobs(view, source, ({ publishedAt, takenAt }) => {
    totals.record(view.now - publishedAt);
    waits.record(takenAt - publishedAt);
    runs.record(view.now - takenAt);
  });
  return () => {
    const usualRun = runs.count === 0 ? 0 : runs.quantile(0.5);
    const longestRun = runs.count === 0 ? 0 : runs.max;
    for (const publishedAt of unfinished()) {
      totals.record(view.end - publishedAt);
      waits.record(Math.max(0, view.end - publishedAt - longestRun));
    }
    for (const { within, share = 1 } of targets) {
      const late = Math.max(countAbove(waits, FAR * within), countAbove(totals, FAR * within + LONG_RUN * usualRun));
      if (late <= (1 - share) * totals.count) continue;
      const longest = durationText(Number(totals.max.toPrecision(3)));
      const fact = `${late} of ${totals.count} messages of ${name} took far longer than ${durationText(within)} to finish, up to ${longest}`;
      const message = `${fact}, but \`queue delay\` ends at the first delivery; check \`completion time\` too`;
      return warning('late-completion', name, message);
    }
    return [];
  };
}

export function lateCompletions({ checks }: Design, topology: Topology, view: RunView): Finder {
  const scopesOf = (check: string): ReadonlyMap<string, unknown> =>
    new Map(checks.flatMap(({ name, value }) => (name === check ? targetsOf(value) : [])));
  const delays = scopesOf('queue delay');
  const completions = scopesOf('completion time');
  const watched = [...topology.components.values()].flatMap((component) =>
    [...delays].flatMap(([scope, target]) => {
      const { name } = component;
      const named = topology.components.get(scope);
      const clients = named?.type.clients === undefined ? undefined : named;
      const isDefault = clients !== undefined || (scope === DEFAULT_SCOPE && !delays.has(name));
      const applies = scope === name || (isDefault && !holdsOnlyDeadLetters(component, topology));
      if (!applies || [DEFAULT_SCOPE, scope, name].some((one) => completions.has(one))) return [];
      const source = jobSourceOf(component, topology, clients);
      return source === undefined ? [] : watch(name, source, [target].flat() as LatencyTarget[], view);
    }),
  );
  // An undecided check has not passed.
  return (verdicts) =>
    verdicts.some(({ type, status }) => type === 'queue delay' && status === 'held')
      ? onePerSubject(watched.flatMap((find) => find()))
      : [];
}
