/** Runs a command's scenarios on one thread or several. The output is the same either way. */
import type { ReportEntry } from '../../reports/index.ts';
import { optimiseLightly } from '../host/v8-settings.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { runForEntry, brokenEntry, type RunPlan, type Write } from './run-one.ts';
import { resultsInOrder, type Threads, onInterruption } from './run-threads.ts';
import { isDebugged } from '../../harness/host/debugger.ts';
import { mainModels } from '../load/single-scenario.ts';

/** The time to start threads, in milliseconds. WITH_PAGE is the minimum time of a scenario with an HTML report. */
const STARTING = 400;
const WITH_PAGE = 200;
/** From this many scenarios on, fully reoptimising the code for each one costs more time than it saves. */
const MANY = 20;
/** A timeout that no bundled scenario reaches unless its parameters or faults are changed, in milliseconds. */
const LONG_TIMEOUT_MS = 600_000;

export interface Jobs {
  /** The maximum number of threads. */
  readonly most: number;
  /** Whether the user passed `--jobs`. If so, threads are used even if they save no time. */
  readonly asked: boolean;
  /** Exits after Ctrl-C or SIGTERM, given the lines that describe the unfinished runs. */
  readonly interrupt: (partial: readonly string[]) => Promise<never>;
  readonly write: Write;
}

/** Yields the entries in scenario order, each as soon as it is ready and its files are written. */
export async function* runAll(
  loaded: readonly LoadedScenario[],
  plan: RunPlan,
  { most, asked, interrupt, write }: Jobs,
): AsyncGenerator<ReportEntry> {
  if (loaded.length >= MANY) optimiseLightly();
  const ready =
    plan.pages === undefined
      ? async (i: number) => loaded[i] as LoadedScenario
      : (await import('./report-scripts.ts')).prefetchReportScripts(loaded);
  let done = 0;
  let spent = 0;
  /** Estimates from the finished scenarios whether threads would save time. */
  const threadsPay = (): boolean => {
    const usual = done > 0 ? spent / done : plan.pages === undefined ? 0 : WITH_PAGE;
    return asked || (loaded.length - done) * usual > STARTING;
  };
  // Only runs that are known to end need no watchdog, and so no thread.
  const isChanged = plan.faults !== undefined || Object.keys(plan.params).length > 0;
  const isSafe = !isChanged && plan.limit >= LONG_TIMEOUT_MS && loaded.every(({ bundle }) => bundle === undefined);
  const staysHere = (): boolean => isSafe && (most === 1 || loaded.length - done === 1 || !threadsPay());
  const scenarioAt: Threads['scenarioAt'] = async (i) => {
    const one = await ready(i);
    const alike = loaded.filter(({ bundle, scenario }) => bundle === one.bundle && scenario.name === one.scenario.name);
    return { one, nth: alike.findIndex(({ scenario }) => scenario === one.scenario) };
  };
  // A run on this thread delays a signal's handler, which is worth it only if there is a document to write.
  let restore = plan.isBrief || isDebugged() ? undefined : onInterruption(interrupt);
  try {
    while (done < loaded.length && (staysHere() || isDebugged())) {
      const entry = await runForEntry(await ready(done++), plan, { write });
      spent += entry.elapsedMs ?? 0;
      yield entry;
    }
    const first = done;
    restore ??= onInterruption(interrupt);
    for await (const deliver of resultsInOrder({
      count: most,
      groups: loaded.slice(first).map(groupOf),
      plan,
      scenarioAt: (i) => scenarioAt(first + i),
    })) {
      const one = loaded[done++] as LoadedScenario;
      yield await deliver(write).catch((error: unknown) => brokenEntry(one, plan, error));
    }
  } finally {
    await restore?.();
  }
}

const groupOf = ({ file, scenario }: LoadedScenario): string => file ?? mainModels(scenario.name) ?? scenario.name;
