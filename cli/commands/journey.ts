/** `orrery journey`: compares the successive designs of a growing system under the same load and faults. */
import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { paramsOf } from '../../design/parameters.ts';
import { warningsOf } from '../../design/scenario.ts';
import { counted } from '../../explain/base/quantity.ts';
import { journeyCsv, journeyPage, journeyText } from '../../reports/index.ts';
import { ConfigError, findParam, readParams, type ParamSpecs } from '../../sim/internal.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { deliver, outputTargetsOf } from '../experiment/output.ts';
import { commandText } from '../experiment/plan.ts';
import { commonWarnings } from '../../sim/experiment/run-notes.ts';
import { readText } from '../../harness/host/files.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import type { StepTask } from '../experiment/journey-step.ts';
import { pageStyle } from '../../harness/pages/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { designFile, readDesign } from '../load/yaml-designs.ts';
import type { Terminal } from '../host/terminal.ts';
import type { JourneyArguments } from '../args/journey-options.ts';
import { requireInteger, parseWallTime } from '../../harness/host/parse-values.ts';
import { withThreads } from '../run/run-threads.ts';
import { experimentOutline } from '../../reports/experiment/outline.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { withContext } from '../host/print-error.ts';

export async function showJourney(
  args: JourneyArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const outlets = outputTargetsOf(args, 'journey');
  const jobs = requireInteger('--jobs', args.jobs ?? availableParallelism());
  const tasks = await tasksOf(args);
  const { seed } = args;
  terminal.err(`seed ${seed} · ${counted(tasks.length, 'step')}`);
  let done = 0;
  const measured = await withThreads(jobs, terminal.live, (onThread) =>
    Promise.all(
      tasks.map(async ({ design, ...task }) => {
        const { path, params } = task;
        const policy = await warningPolicyOf({ file: resolve(path), scenario: design }, {});
        const notices = commonWarnings({ params: paramsOf(design), warnings: warningsOf(design) }, [params]).map(
          (one) => ({ ...one, message: `${path}, ${one.message}` }),
        );
        const step = await withContext(path, onThread('journey', design, { ...task, limit }));
        terminal.live?.(`  ${++done} of ${tasks.length} steps`);
        const failures = step.trials
          .filter(({ kind, nodes }) => kind === 'machines' && nodes.length === 1)
          .map((trial) => ({ ...trial, label: `${step.name} without ${trial.nodes[0]}` }));
        return { step, notices, policy, configurations: [{ ...step, label: step.name }, ...failures] };
      }),
    ),
  );
  const steps = measured.map(({ step }) => step);
  const report = experimentOutline('passed', ...measured);
  const head = {
    review: report,
    title: 'journey',
    question: args.designs?.length ? '' : 'How does a site grow from one server to millions of users?',
    seed,
    command: commandText(argv, seed),
  };
  return deliver(
    outlets,
    {
      table: () => journeyText(steps),
      kind: 'journey',
      data: { seed, steps: steps.map(({ map: _map, text: _text, ...step }) => step) },
      report,
      csv: () => journeyCsv(steps),
      html: () => journeyPage(head, steps, pageStyle()),
    },
    terminal,
  );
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
