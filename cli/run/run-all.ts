/** Runs the scenarios of a command, on one thread or on many: what comes out is the same. */
import type { ReportEntry } from '../../reports/index.ts';
import { optimiseLightly } from '../host/v8-settings.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { runForEntry, unlessBroken, type RunPlan, type Write } from './run-one.ts';
import type { RunTask } from './run-task.ts';
import type { ThreadAnswer } from './run-threads.ts';
import { mainModels } from '../load/single-scenario.ts';

/** What it takes to start threads, ms, and what a scenario takes at least that gets a page. */
const STARTING = 400;
const WITH_PAGE = 200;
/** From so many scenarios on, optimising code anew for each takes more than the best code saves. */
const MANY = 20;

export interface Jobs {
  /** Threads at most. */
  readonly most: number;
  /** Somebody asked for them: they need not pay. */
  readonly asked: boolean;
  /** Ctrl-C while they run. Until then it ends the process as it does any other. */
  readonly interrupt: () => void;
  readonly write: Write;
}

/** The entries in the order of the scenarios, each as soon as it is there and its files are written. */
export async function* runAll(
  loaded: readonly LoadedScenario[],
  plan: RunPlan,
  { most, asked, interrupt, write }: Jobs,
): AsyncGenerator<ReportEntry> {
  if (loaded.length >= MANY) optimiseLightly();
  const ready =
    plan.pages === undefined
      ? async (i: number) => loaded[i] as LoadedScenario
      : (await import('./report-scripts.ts')).enginesAhead(loaded);
  let done = 0;
  let spent = 0;
  /** How long a scenario takes is known when one has run. */
  const threadsPay = (): boolean => {
    const usual = done > 0 ? spent / done : plan.pages === undefined ? 0 : WITH_PAGE;
    return asked || (loaded.length - done) * usual > STARTING;
  };
  // A user's own code may fill the memory or never return, which ends its thread: here it would end the command.
  const isOwn = loaded.some(({ bundle }) => bundle !== undefined);
  while (!isOwn && done < loaded.length && (most === 1 || loaded.length - done === 1 || !threadsPay())) {
    const entry = await runForEntry(await ready(done++), plan, write);
    spent += entry.elapsedMs ?? 0;
    yield entry;
  }
  const first = done;
  const taskOf = async (i: number): Promise<RunTask> => taskFor(await ready(first + i), loaded);
  if (first === loaded.length) return;
  const { answersInOrder } = await import('./run-threads.ts');
  process.on('SIGINT', interrupt);
  try {
    for await (const answer of answersInOrder({ count: most, kins: loaded.slice(first).map(kinOf), plan, taskOf }))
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

/** Prints and writes what the thread would have. */
async function entryFrom(answer: ThreadAnswer, one: LoadedScenario, plan: RunPlan, write: Write): Promise<ReportEntry> {
  if (answer === undefined) return runForEntry(one, plan, write);
  return unlessBroken(one, plan, () => {
    if (answer instanceof Error) throw answer;
    for (const [stream, text] of answer.printed) process[stream].write(text);
    for (const [path, text] of answer.files) write(path, text);
    return answer.entry;
  });
}
