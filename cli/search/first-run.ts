/** Runs a Compose project once before its search, so that a wrong set-up is reported at once and is not a finding. */
import { dirname } from 'node:path';
import type { ScenarioPlan } from '../../compose/model.ts';
import { printable } from '../../reports/base/markup.ts';
import { sessionLines, sessionsHeadline } from '../../reports/summary/sessions.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import { LostWorker } from '../host/watchdog.ts';
import type { SearchPlan } from './search-plan.ts';
import type { SearchPool } from './search-pool.ts';
import { nextStepLine, setUpProblemsOf } from '../compose/next-step.ts';

/** @throws Exit if the run reached nothing that a search could test. */
export async function checkFirstRun(
  plan: ScenarioPlan,
  { one, limit }: SearchPlan,
  pool: SearchPool,
  { err }: Terminal,
): Promise<void> {
  const { run } = await pool
    .baseline(() => limit)
    .catch((error: unknown) => {
      // The search itself reports a run that is slow or hangs.
      if (error instanceof LostWorker) return { run: undefined };
      throw error;
    });
  if (run === undefined) return;
  const { verdicts, sessions = [], warnings = [] } = run;
  const next = nextStepLine(plan, run, dirname(one.file ?? ''));
  const problems = setUpProblemsOf(run).map(({ message }) => message);
  const isTested =
    sessions.some(({ mostReached }) => mostReached > 0) || verdicts.some(({ status }) => status === 'violated');
  // The user decides from this line whether to wait for the search or to improve the load first.
  if (isTested) for (const load of sessions) err(printable(`Without faults, ${sessionsHeadline(load)}`));
  if (next === undefined) return;
  if (problems.length === 0 || isTested) return err(next);
  const requests = sessionLines(sessions.filter((load) => load.sessions > 0));
  const lines = [...problems, ...warnings, ...requests].map((line) => `  ${printable(line)}`);
  throw new Exit(
    ExitCode.undecided,
    ['nothing was searched, because the project does not work without faults', ...lines, next].join('\n'),
  );
}
