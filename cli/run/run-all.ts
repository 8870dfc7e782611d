/** Runs a command's scenarios on one thread or several. The output is the same either way. */
import type { ReportEntry } from '../../reports/index.ts';
import { optimiseLightly } from '../host/v8-settings.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { runForEntry, catchScenarioErrors, type RunPlan, type Write } from './run-one.ts';
import type { RunTask } from './run-task.ts';
import type { ThreadResult } from './run-threads.ts';
import { mainModels } from '../load/single-scenario.ts';

/** The time to start threads, in milliseconds. WITH_PAGE is the minimum time of a scenario with an HTML report. */
const STARTING = 400;
const WITH_PAGE = 200;
/** From this many scenarios on, fully reoptimising the code for each one costs more time than it saves. */
const MANY = 20;

export interface Jobs {
  /** The maximum number of threads. */
  readonly most: number;
  /** Whether the user passed `--jobs`. If so, threads are used even if they save no time. */
  readonly asked: boolean;
  /** Handles Ctrl-C while threads are running. Before that, Ctrl-C has its default behaviour. */
  readonly interrupt: () => void;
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
  // User code always runs in a thread, so that running out of memory or looping forever ends only that thread.
  const isOwn = loaded.some(({ bundle }) => bundle !== undefined);
  while (!isOwn && done < loaded.length && (most === 1 || loaded.length - done === 1 || !threadsPay())) {
    const entry = await runForEntry(await ready(done++), plan, write);
    spent += entry.elapsedMs ?? 0;
    yield entry;
  }
  const first = done;
  const taskOf = async (i: number): Promise<RunTask> => taskFor(await ready(first + i), loaded);
  if (first === loaded.length) return;
  const { resultsInOrder } = await import('./run-threads.ts');
  process.on('SIGINT', interrupt);
  try {
    for await (const answer of resultsInOrder({ count: most, kins: loaded.slice(first).map(kinOf), plan, taskOf }))
      yield await entryFrom(answer, await ready(done++), plan, write);
  } finally {
    process.off('SIGINT', interrupt);
  }
}

const kinOf = ({ file, scenario }: LoadedScenario): string => file ?? mainModels(scenario.name) ?? scenario.name;

function taskFor(one: LoadedScenario, loaded: readonly LoadedScenario[]): RunTask {
  const { scenario, bundle, given, pageScript } = one;
  const alike = loaded.filter((other) => other.bundle === bundle && other.scenario.name === scenario.name);
  return {
    name: scenario.name,
    nth: alike.findIndex((other) => other.scenario === scenario),
    ...(bundle === undefined || given === undefined ? {} : { source: { bundle, given } }),
    ...(pageScript === undefined ? {} : { pageScript }),
  };
}

/** Prints the output and writes the files that the thread has captured. */
async function entryFrom(answer: ThreadResult, one: LoadedScenario, plan: RunPlan, write: Write): Promise<ReportEntry> {
  if (answer === undefined) return runForEntry(one, plan, write);
  return catchScenarioErrors(one, plan, () => {
    if (answer instanceof Error) throw answer;
    for (const [stream, text] of answer.printed) process[stream].write(text);
    for (const [path, text] of answer.files) write(path, text);
    return answer.entry;
  });
}
