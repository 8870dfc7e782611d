/** Every command: how it is written, its options, and what it does. A command's code is loaded when it is given. */
import type { ArgumentsCamelCase, Argv } from 'yargs';
import { HISTORY_FORMATS } from '../../sim/history/read/history-format.ts';
import { checkHistoryOptions } from '../args/check-history-options.ts';
import { initOptions } from '../args/init-options.ts';
import { capacityOptions, compareOptions, EXPERIMENT_REPORTERS, sweepOptions } from '../args/experiment-options.ts';
import { estimateOptions } from '../args/estimate-options.ts';
import { exportOptions } from '../args/export-options.ts';
import { MODEL_NAMES } from '../load/history-models.ts';
import { journeyOptions } from '../args/journey-options.ts';
import { openOptions } from '../args/open-options.ts';
import { playgroundOptions } from '../args/playground-options.ts';
import { replayOptions, REPORTERS, runOptions } from '../args/run-options.ts';
import { BUNDLED, PARAM } from '../args/shared-options.ts';
import { weakPointsOptions } from '../args/weak-points-options.ts';
import { mergeOptions, PROFILE_NAMES, searchOptions } from '../args/search-options.ts';
import { workerOptions } from '../args/worker-options.ts';
import { completionScript, SHELLS } from '../args/completion-scripts.ts';
import { ExitCode } from '../host/exit-codes.ts';
import type { Configuration } from '../project/configuration.ts';
import type { Terminal } from '../host/terminal.ts';

/** What a command is called with, beside its arguments. */
export interface Call {
  /** The words as they were typed. */
  readonly argv: readonly string[];
  readonly terminal: Terminal;
  /** That of the project which it is called in. */
  readonly configuration?: Configuration | undefined;
  /** What the configuration gives for options that are not typed. */
  readonly defaults?: Readonly<Record<string, unknown>>;
}

interface Form {
  /** Its name, and the words after it: `run [scenarios..]`. */
  readonly usage: string;
  readonly describe: string;
  /** What the words after it can be, as far as that is known: bundled scenarios, or the words of a list. */
  readonly takes?: 'scenarios' | readonly string[];
  /** What can be given to options that yargs has no `choices` for. */
  readonly values?: Readonly<Record<string, readonly string[]>>;
}

export interface Command extends Form {
  readonly name: string;
  /** Declares its options alone. */
  readonly options: (parser: Argv) => Argv<unknown>;
  /** Makes the parser run it; `done` is told how it ended. */
  addTo(parser: Argv, call: Call, done: (code: ExitCode) => void): void;
}

const command = <T>(
  form: Form,
  options: (parser: Argv) => Argv<T>,
  run: (args: ArgumentsCamelCase<T>, call: Call) => Promise<ExitCode> | ExitCode,
): Command => ({
  ...form,
  name: form.usage.replace(/ .*/, ''),
  options,
  addTo(parser, call, done) {
    const withDefaults = (own: Argv): Argv<T> => options(own).config(call.defaults ?? {});
    parser.command(form.usage, form.describe, withDefaults, async (args) => done(await run(args, call)));
  },
});

/** One that takes names of scenarios: the project's own go first. */
const ofScenarios = <T>(
  form: Omit<Form, 'takes'>,
  options: (parser: Argv) => Argv<T>,
  run: Parameters<typeof command<T & { bundled: boolean }>>[2],
) =>
  command(
    { ...form, takes: 'scenarios' },
    (parser) => options(parser).option('bundled', BUNDLED) as Argv<T & { bundled: boolean }>,
    async (args, call) => {
      if (args.bundled) return run(args, call);
      const { inProject } = await import('../project/project-scenarios.ts');
      return inProject(call, () => run(args, call));
    },
  );

const RUNS: readonly Command[] = [
  command(
    {
      usage: 'list [words..]',
      describe: 'the scenarios of your project, or else the bundled ones: name, question, parameters',
    },
    (parser) =>
      parser
        .positional('words', {
          type: 'string',
          array: true,
          default: [] as string[],
          defaultDescription: 'all scenarios',
          describe: 'Words to search for in names, tags and questions',
        })
        .option('json', { type: 'boolean', default: false, describe: 'as JSON' })
        .option('bundled', BUNDLED),
    async (args, call) => (await import('./list.ts')).listScenarios(args, call),
  ),
  ofScenarios(
    {
      usage: 'run [scenarios..]',
      describe:
        'run scenarios by name, pattern (*) or path; without one those of your project, or else all bundled ones',
      values: { reporter: REPORTERS },
    },
    runOptions,
    async (args, call) => (await import('./run.ts')).runScenarios(args, call),
  ),
  command(
    {
      usage: 'replay <file>',
      describe:
        'run a repro again (a repro file, or a report page that holds one; `last` for the latest) and say whether it is identical',
      takes: ['last'],
      values: { reporter: REPORTERS },
    },
    replayOptions,
    async (args, { terminal }) => (await import('./replay.ts')).replayFile(args, terminal),
  ),
  ofScenarios(
    {
      usage: 'export <what>',
      describe: 'a run for another tool: Perfetto, ShiViz, OpenTelemetry, CSV',
    },
    exportOptions,
    async (args, { terminal }) => (await import('./export.ts')).exportRun(args, terminal),
  ),
];

const SEARCHES: readonly Command[] = [
  ofScenarios(
    {
      usage: 'search <scenario>',
      describe: 'draw fault schedules, or orders of events, until one breaks a scenario, and make it small',
      values: { profile: PROFILE_NAMES },
    },
    searchOptions,
    async (args, { terminal }) => (await import('./search.ts')).searchScenario(args, terminal),
  ),
  ofScenarios(
    {
      usage: 'worker [scenarios..]',
      describe: 'lend this machine to searches that others have begun with --fleet, until Ctrl-C',
    },
    workerOptions,
    async (args, { terminal }) => (await import('./worker.ts')).workForFleet(args, terminal),
  ),
  command(
    {
      usage: 'merge <files..>',
      describe: 'one report out of the shards of a search',
    },
    mergeOptions,
    async (args, { terminal }) => (await import('./merge.ts')).mergeSearches(args, terminal),
  ),
];

const EXPERIMENTS: readonly Command[] = [
  ofScenarios(
    {
      usage: 'sweep <scenario>',
      describe: 'run every combination of parameters, with confidence intervals',
      values: { reporter: EXPERIMENT_REPORTERS },
    },
    sweepOptions,
    async (args, { argv, terminal }) => (await import('./sweep.ts')).sweepScenario(args, argv, terminal),
  ),
  ofScenarios(
    {
      usage: 'compare <first> <second>',
      describe: 'two designs under the same draws: what differs beyond chance',
      values: { reporter: EXPERIMENT_REPORTERS },
    },
    compareOptions,
    async (args, { argv, terminal }) => (await import('./compare.ts')).compareScenarios(args, argv, terminal),
  ),
  ofScenarios(
    {
      usage: 'capacity <scenario>',
      describe: 'the highest load that meets service level objectives',
      values: { reporter: EXPERIMENT_REPORTERS },
    },
    capacityOptions,
    async (args, { argv, terminal }) => (await import('./capacity.ts')).findCapacity(args, argv, terminal),
  ),
  ofScenarios(
    {
      usage: 'weak-points <scenario>',
      describe: 'strike each part, and each pair: what takes the service down, and what merely hurts',
      values: { reporter: EXPERIMENT_REPORTERS },
    },
    weakPointsOptions,
    async (args, { argv, terminal }) => (await import('./weak-points.ts')).findWeakPoints(args, argv, terminal),
  ),
];

const JOURNEY = command(
  {
    usage: 'journey [designs..]',
    describe:
      'the designs that a system grows through: what each survives, costs and bears. Default: from one server on',
    values: { reporter: EXPERIMENT_REPORTERS },
  },
  journeyOptions,
  async (args, { argv, terminal }) => (await import('./journey.ts')).showJourney(args, argv, terminal),
);

const ESTIMATE = command(
  {
    usage: 'estimate [file]',
    describe: 'what so many users come to in requests, bytes and machines, and how available parts are together',
  },
  estimateOptions,
  async (args, { terminal }) => (await import('./estimate.ts')).estimateLoad(args, terminal),
);

const CHECK_HISTORY = command(
  {
    usage: 'check-history <files..>',
    describe: 'hold recorded histories (JSON lines, Jepsen’s EDN, Porcupine’s logs) against what their objects promise',
    values: { model: MODEL_NAMES, format: HISTORY_FORMATS },
  },
  checkHistoryOptions,
  async (args, { argv, terminal }) => {
    // yargs leaves a lone - out of a list of files.
    const files = argv.includes('-') ? [...args.files, '-'] : args.files;
    return (await import('./check-history.ts')).checkHistories({ ...args, files }, terminal);
  },
);

const INIT = command(
  {
    usage: 'init [folder]',
    describe: 'a project of your own: a first design, its test, a recipe for CI. No file that is there is changed',
  },
  initOptions,
  async (args, { terminal }) => (await import('./init.ts')).initProject(args, terminal),
);

const DOCUMENTS: readonly Command[] = [
  command(
    {
      usage: 'explain <document>',
      describe: 'the scenario of a design in YAML as TypeScript, for who outgrows the document',
    },
    (parser) =>
      parser
        .positional('document', { type: 'string', demandOption: true, describe: 'a .yaml file' })
        .option('param', PARAM),
    async (args, { terminal }) => (await import('./convert.ts')).explainDocument(args, terminal),
  ),
  command(
    {
      usage: 'import <file>',
      describe: 'a first design out of a docker-compose file: orrery import compose.yaml > design.yaml',
    },
    (parser) => parser.positional('file', { type: 'string', demandOption: true, describe: 'a docker-compose file' }),
    async (args, { terminal }) => (await import('./convert.ts')).importCompose(args, terminal),
  ),
];

const WORKBENCH: readonly Command[] = [
  command(
    {
      usage: 'open <designs..>',
      describe: 'a page in which a design (a YAML document) is drawn, changed, run and broken, without a network',
    },
    openOptions,
    async (args, { terminal }) => (await import('./open.ts')).openDesigns(args, terminal),
  ),
  command(
    {
      usage: 'playground [folder]',
      describe: 'the same page for many designs, and those of the bundled scenarios, as a folder for any static host',
    },
    playgroundOptions,
    async (args, call) => (await import('./playground.ts')).writePlayground(args, call),
  ),
];

const COMPLETION = command(
  {
    usage: 'completion [shell]',
    describe: 'a script that completes commands, scenarios and options: orrery completion >> ~/.bashrc',
    takes: SHELLS,
  },
  (parser) =>
    parser.positional('shell', { type: 'string', describe: `${SHELLS.join(' | ')}. Default: the one that you use` }),
  ({ shell }, { terminal }) => {
    terminal.out(completionScript(shell, process.env));
    return ExitCode.asExpected;
  },
);

/** All but `help`, in the order of the usage text. */
export const COMMANDS: readonly Command[] = [
  INIT,
  ...WORKBENCH,
  ...RUNS,
  ...DOCUMENTS,
  ...SEARCHES,
  ...EXPERIMENTS,
  JOURNEY,
  ESTIMATE,
  CHECK_HISTORY,
  COMPLETION,
];

/** The command that the words name: the first of them that is one, as yargs has it. */
export const commandIn = (words: readonly string[]): Command | undefined =>
  words.flatMap((word) => COMMANDS.find(({ name }) => name === word) ?? [])[0];
