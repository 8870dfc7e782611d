/** The calls by which an SLO takes part in a scenario's `steadyState`. */
import { latencyStart } from '../../metrics/latency-start.ts';
import type { CheckRun, RunView } from '../core/check.ts';
import { foldRequests } from '../core/request-fold.ts';
import type { Verdict } from '../core/verdict.ts';
import { SloCourse, type SloEvidence } from '../core/slo-course.ts';

/** Returns the verdict of an SLO that held, unless the scenario requires a steady state and a longer run would miss the SLO. */
export function inSteadyState(
  { steadyState, measures }: RunView,
  held: Verdict,
  course: SloCourse | undefined,
  objective: Partial<SloEvidence> & Pick<SloEvidence, 'budget'>,
): Verdict {
  return (course && steadyState?.judge(held, { course, items: measures ?? 'requests', ...objective })) ?? held;
}

/** For a check that has no limit on latency: requests whose backlog grows will time out in a longer run. */
export function unlessBacklogGrows(view: RunView, run: CheckRun): CheckRun {
  if (view.steadyState === undefined) return run;
  const fold = foldRequests(view, () => {
    const course = new SloCourse(view.end);
    return { course, add: (request) => course.add(latencyStart(request), request.completedAt, false) };
  });
  const confirm = (verdict: Verdict): Verdict =>
    verdict.status === 'held' ? inSteadyState(view, verdict, fold().sink.course, { budget: 0 }) : verdict;
  const steady: CheckRun = { ...run, finish: () => confirm(run.finish()) };
  if (run.withoutFaults === undefined) return steady;
  return {
    ...steady,
    withoutFaults(faultless) {
      const excused = run.withoutFaults?.(faultless);
      return excused && confirm(excused);
    },
  };
}
