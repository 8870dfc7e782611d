/** Tries the last failure of `search --watch` and its neighbours on the edited scenario. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { printable } from '../../../explain/base/printable.ts';
import { counted } from '../../../explain/base/quantity.ts';
import type { LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import { planAround } from '../../../harness/search/plan-search.ts';
import { readSavedRepros } from '../../../harness/search/saved-repros.ts';
import type { SavedRepro, SearchPlan } from '../../../harness/search/search-plan.ts';
import { headingText } from '../../../reports/search/finding-text.ts';
import { ConfigError } from '../../../sim/index.ts';
import { parseParamArguments } from '../../args/parse-params.ts';
import type { SearchArguments } from '../../args/search-options.ts';
import type { Terminal } from '../../host/terminal.ts';
import { paintFor } from '../../run/reporters.ts';
import { SearchPool } from '../coordinator/search-pool.ts';
import { SearchRun, type Observer } from '../coordinator/search-run.ts';

/** The repro and its neighbours. The search that follows tries many more schedules. */
const SCHEDULES = 30;

/** Removes the options that choose the schedules of the usual search. */
export const AROUND_REPRO = {
  schedules: undefined,
  time: undefined,
  profile: undefined,
  strategy: undefined,
  resume: undefined,
};

const ignore = (): void => undefined;
const SILENT: Observer = {
  keep: ignore,
  warn: ignore,
  expect: ignore,
  note: ignore,
  lose: ignore,
  prove: async () => {},
};

/** Returns the repro that a search has written since `began`, if it is of a schedule and still fits the scenario. */
export function lastFailure(
  one: LoadedScenario,
  args: SearchArguments,
  began: number,
  { err }: Terminal,
): SavedRepro | undefined {
  const path = join(args.out, 'last.repro.json');
  if ((statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) < began) return undefined;
  try {
    const [saved] = readSavedRepros({ ...args, from: [path] }, one, parseParamArguments(args.param ?? []), ignore);
    return saved?.repro.scenario === one.scenario.name && saved.repro.experiment === undefined ? saved : undefined;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    err('the last failure is not tried, because its repro no longer fits the scenario');
    return undefined;
  }
}

/** Prints and returns whether the repro or a neighbour still fails. It writes no file. */
export async function retryFailure(
  saved: SavedRepro,
  loaded: Pick<SearchPlan, 'one' | 'limit'>,
  built: SearchPool,
  args: SearchArguments,
  terminal: Terminal,
): Promise<boolean> {
  const plan = planAround(
    [saved],
    { ...args, ...AROUND_REPRO, schedules: SCHEDULES, shrink: false, futures: 0 },
    loaded,
  );
  const search = new SearchRun({ ...plan, workersFor: (setting) => new SearchPool(setting, plan.jobs, built) }, SILENT);
  args.superseded?.addEventListener('abort', () => search.interrupt());
  try {
    await search.run();
  } finally {
    await search.end();
  }
  const { findings, schedules } = search.summary;
  const own = findings.find(({ property }) => saved.repro.violated.includes(property));
  const finding = own ?? findings[0];
  const paint = paintFor(terminal.errColour);
  terminal.err(
    finding === undefined
      ? `the last failure does not recur in ${counted(schedules, 'similar schedule')}; searching on`
      : `${paint.bad(own ? '✗ still fails:' : '✗ another failure:')} ${paint.strong(printable(headingText(finding)))}`,
  );
  return finding !== undefined;
}
