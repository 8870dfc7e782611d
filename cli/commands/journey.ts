/** `orrery journey`: compares the successive designs of a growing system under the same load and faults. */
import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Tinypool } from 'tinypool';
import { paramsOf } from '../../design/parameters.ts';
import { warningsOf } from '../../design/scenario.ts';
import { counted } from '../../explain/base/quantity.ts';
import { journeyCsv, journeyPage, journeyText, type JourneyStep } from '../../reports/index.ts';
import { ConfigError, findParam, readParams, type ParamSpecs } from '../../sim/index.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { deliver, experimentJson, outputTargetsOf } from '../experiment/output.ts';
import { commandText } from '../experiment/plan.ts';
import { printScenarioWarnings } from '../experiment/scenario-warnings.ts';
import { readText } from '../host/files.ts';
import { inPackage } from '../host/package-paths.ts';
import type { StepDone, StepTask } from '../experiment/journey-worker.ts';
import { pageStyle } from '../html/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { designFile, readDesign } from '../load/yaml-designs.ts';
import { STACK } from '../host/run-thread.ts';
import { disableHelperThreads } from '../host/worker-threads.ts';
import type { Terminal } from '../host/terminal.ts';
import type { JourneyArguments } from '../args/journey-options.ts';
import { requireInteger } from '../args/parse-values.ts';

const WORKER = pathToFileURL(inPackage('dist/cli/experiment/journey-worker.js')).href;

export async function showJourney(
  args: JourneyArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const outlets = outputTargetsOf(args, 'journey');
  const jobs = requireInteger('--jobs', args.jobs ?? availableParallelism());
  const tasks = await tasksOf(args);
  const { seed } = args;
  terminal.err(`seed ${seed} · ${counted(tasks.length, 'step')}`);
  for (const { design, params, path } of tasks)
    printScenarioWarnings(
      { params: paramsOf(design), diagnostics: warningsOf(design) },
      [params],
      terminal,
      `${path}, `,
    );
  const steps = await measured(tasks, Math.min(jobs, tasks.length), terminal);
  const head = {
    title: 'journey',
    question: args.designs?.length ? '' : 'How does a site grow from one server to millions of users?',
    seed,
    command: commandText(argv, seed),
  };
  deliver(
    outlets,
    {
      table: () => journeyText(steps),
      json: () => experimentJson('journey', { seed, steps: steps.map(({ map: _map, text: _text, ...step }) => step) }),
      csv: () => journeyCsv(steps),
      html: () => journeyPage(head, steps, pageStyle()),
    },
    terminal,
  );
  return ExitCode.asExpected;
}

async function tasksOf({ designs = [], seed, spike, param = [] }: JourneyArguments): Promise<readonly StepTask[]> {
  if (!(spike > 1)) throw new ConfigError('--spike', spike, 'a number above 1');
  const folder = inPackage('examples/journey');
  const paths =
    designs.length > 0
      ? designs.map(designFile)
      : readdirSync(folder)
          .toSorted()
          .map((file) => join(folder, file));
  const given = Object.entries(parseParamArguments(param));
  const tasks: StepTask[] = [];
  const unknown = new Map<string, ConfigError>();
  for (const path of paths) {
    const design = await readDesign(path);
    const specs = paramsOf(design);
    // A parameter applies to the steps that have its field.
    const own = given.filter(([name, value]) => {
      const error = unknownParam(specs, name, value);
      if (error !== undefined) unknown.set(name, error);
      return error === undefined;
    });
    const params = Object.fromEntries(own);
    checkParams(specs, params, path);
    tasks.push({ design, path, text: readText(path, 'design'), params, seed, crowd: spike });
  }
  for (const [name, error] of unknown) if (!tasks.some(({ params }) => Object.hasOwn(params, name))) throw error;
  return tasks;
}

function unknownParam(specs: ParamSpecs, name: string, value: unknown): ConfigError | undefined {
  try {
    findParam(specs, name, value, `--param ${name}`);
    return undefined;
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}

/** Validates the parameters, so that the command fails before any step runs. */
function checkParams(specs: ParamSpecs, params: StepTask['params'], path: string): void {
  try {
    readParams(specs, params);
  } catch (error) {
    throw error instanceof ConfigError ? new Exit(ExitCode.usage, `${path}: ${error.message}`) : error;
  }
}

async function measured(
  tasks: readonly StepTask[],
  threads: number,
  terminal: Terminal,
): Promise<readonly JourneyStep[]> {
  disableHelperThreads();
  const pool = new Tinypool({
    filename: WORKER,
    runtime: 'worker_threads',
    minThreads: threads,
    maxThreads: threads,
    resourceLimits: STACK,
  });
  let done = 0;
  try {
    return await Promise.all(
      tasks.map(async (task): Promise<JourneyStep> => {
        const step = (await pool.run(task)) as StepDone;
        terminal.live?.(`  ${++done} of ${tasks.length} steps`);
        if ('refused' in step) throw new Exit(ExitCode.usage, `${task.path}: ${step.refused}`);
        return step;
      }),
    );
  } finally {
    terminal.live?.('');
    await pool.destroy();
  }
}
