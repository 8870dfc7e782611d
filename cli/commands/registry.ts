/** The definition of every command: its syntax, options and handler. A command's code is loaded only when it runs. */
import type { ArgumentsCamelCase, Argv } from 'yargs';
import { HISTORY_FORMATS } from '../../sim/history/read/history-format.ts';
import { checkHistoryOptions } from '../args/check-history-options.ts';
import { importOptions } from '../args/import-options.ts';
import { initOptions } from '../args/init-options.ts';
import { capacityOptions, compareOptions, EXPERIMENT_REPORTERS, sweepOptions } from '../args/experiment-options.ts';
import { estimateOptions } from '../args/estimate-options.ts';
import { exportOptions } from '../args/export-options.ts';
import { goOptions } from '../args/go-options.ts';
import { learnOptions, predictOptions } from '../args/learn-options.ts';
import { logsOptions } from '../args/logs-options.ts';
import { MODEL_NAMES } from '../load/history-models.ts';
import { journeyOptions } from '../args/journey-options.ts';
import { maelstromOptions } from '../args/maelstrom-options.ts';
import { NEMESES } from '../../programs/maelstrom/options.ts';
import { openOptions } from '../args/open-options.ts';
import { playgroundOptions } from '../args/playground-options.ts';
import { replayOptions, REPORTERS, runOptions } from '../args/run-options.ts';
import { BUNDLED, PARAM } from '../args/shared-options.ts';
import { weakPointsOptions } from '../args/weak-points-options.ts';
import { mergeOptions, PROFILE_NAMES, searchOptions } from '../args/search-options.ts';
import { workerOptions } from '../args/worker-options.ts';
import { completionScript, SHELLS } from '../args/completion-scripts.ts';
import { EXAMPLES } from './examples.ts';
import { WATCH_SESSION } from '../host/caller.ts';
import { ExitCode } from '../host/exit-codes.ts';
import type { Configuration } from '../project/configuration.ts';
import type { Terminal } from '../host/terminal.ts';

/** The context that a command receives besides its parsed arguments. */
export interface Call {
  /** The raw command-line arguments. */
  readonly argv: readonly string[];
  readonly terminal: Terminal;
  /** The configuration of the enclosing project. */
  readonly configuration?: Configuration | undefined;
  /** The option defaults that the configuration provides. */
  readonly defaults?: Readonly<Record<string, unknown>>;
}

interface Form {
  /** The command name and its positional arguments, such as `run [scenarios..]`. */
  readonly usage: string;
  readonly describe: string;
  /**
   * The positional argument that defaults to the project's only scenario. The command always receives a value, so the
   * argument is declared with `demandOption`, which affects only the type of a positional.
   */
  readonly inferred?: string;
  /** Set if the output is a file's content, whatever the options. */
  readonly printsData?: true;
  /** Completion candidates for the positional arguments: the bundled scenarios, or a fixed list. */
  readonly takes?: 'scenarios' | readonly string[];
  /** Completion candidates for options that have no yargs `choices`. */
  readonly values?: Readonly<Record<string, readonly string[]>>;
}

export interface Command extends Form {
  readonly name: string;
  /** Declares the command's options without registering the command. */
  readonly options: (parser: Argv) => Argv<unknown>;
  /** Registers the command with the parser. `done` receives its exit code. */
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
    const withDefaults = (own: Argv): Argv<T> => {
      if (call.argv.includes('--help') || call.argv.includes('-h')) addHelpFooter(own, this);
      return options(own).config(call.defaults ?? {});
    };
    parser.command(form.usage, form.describe, withDefaults, async (args) =>
      done(await run({ ...args, ...(await inferArgument(this, args, call)) }, call)),
    );
  },
});

async function inferArgument({ name, inferred }: Command, args: ArgumentsCamelCase, call: Call): Promise<object> {
  if (inferred === undefined || [args[inferred] ?? []].flat().length > 0) return {};
  const { onlyScenario } = await import('../project/project-scenarios.ts');
  const word = await onlyScenario(name, call, args['bundled'] === true);
  return { [inferred]: Array.isArray(args[inferred]) ? [word] : word };
}

/** Adds a command's examples and default scenario to its help. */
function addHelpFooter(parser: Argv, described: Command): void {
  if (described.inferred !== undefined) parser.epilogue('Without an argument, it uses the project’s only scenario.');
  parser.example(EXAMPLES[described.name] ?? []);
}

/** Defines a command that takes scenario names. The project's scenarios take precedence over bundled ones. */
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

/** The commands by task, in the order in which help lists them. */
export const COMMAND_GROUPS: Readonly<Record<string, readonly Command[]>> = {
  'Run scenarios and find failures': [
    ofScenarios(
      {
        usage: 'run [scenarios..]',
        describe: 'Run scenarios and evaluate their checks',
        values: { reporter: REPORTERS },
      },
      runOptions,
      async (args, call) => (await import('./run.ts')).runScenarios(args, call),
    ),
    ofScenarios(
      {
        usage: 'search [scenario]',
        inferred: 'scenario',
        describe: 'Search fault schedules or event orders for failures, and shrink them',
        values: { profile: PROFILE_NAMES },
      },
      searchOptions,
      async (args, call) => {
        if (!args.watch) return (await import('./search.ts')).searchScenario(args, call.terminal);
        if (WATCH_SESSION === null) return (await import('./search-watch.ts')).watchSearch(args, call);
        return (await import('./watched-searches.ts')).serveWatch(args, WATCH_SESSION, call.terminal);
      },
    ),
    command(
      {
        usage: 'replay [file]',
        describe: 'Replay a repro file or HTML report, and verify that the run is identical',
        takes: ['last'],
        values: { reporter: REPORTERS },
      },
      replayOptions,
      async (args, { terminal }) => (await import('./replay.ts')).replayFile(args, terminal),
    ),
    command(
      {
        usage: 'logs [file]',
        describe: 'Print the output, requests, faults and exits of a repro as one log',
        takes: ['last'],
      },
      logsOptions,
      async (args, { terminal }) => (await import('./logs.ts')).printLog(args, terminal),
    ),
    command(
      {
        usage: 'list [words..]',
        describe: 'List or search your project’s scenarios, or the bundled ones',
      },
      (parser) =>
        parser
          .positional('words', {
            type: 'string',
            array: true,
            default: [] as string[],
            defaultDescription: 'all scenarios',
            describe:
              'A topic, a name or a symptom to search for; an exact name shows the explanation and the parameters',
          })
          .option('json', {
            type: 'boolean',
            default: false,
            describe: 'Print the list as JSON; missingWords has the words that a partial match lacks',
          })
          .option('bundled', BUNDLED),
      async (args, call) => (await import('./list.ts')).listScenarios(args, call),
    ),
  ],
  'Create a project or a design': [
    command(
      {
        usage: 'init [folder]',
        describe: 'Set up a tutorial, a starter or a Compose project, with CI, keeping existing files',
      },
      initOptions,
      async ({ from, ...args }, { terminal }) =>
        from === undefined
          ? (await import('./init.ts')).askAndInit(args, terminal)
          : (await import('./init-from.ts')).initFromCompose({ ...args, from }, terminal),
    ),
    command(
      {
        usage: 'import <files..>',
        printsData: true,
        describe: 'Convert Compose files or Kubernetes manifests to a YAML design',
      },
      importOptions,
      async (args, { argv, terminal }) => {
        // yargs drops a lone `-` from a list of files.
        const files = argv.includes('-') ? [...args.files, '-'] : args.files;
        return (await import('./import.ts')).importFiles({ ...args, files }, terminal);
      },
    ),
    command(
      {
        usage: 'learn <recordings..>',
        printsData: true,
        describe: 'Learn a YAML design from OpenTelemetry, Jaeger or Zipkin traces',
        values: { reporter: EXPERIMENT_REPORTERS },
      },
      learnOptions,
      async (args, { argv, terminal }) => {
        // yargs drops a lone `-` from a list of files.
        const recordings = argv.includes('-') ? [...args.recordings, '-'] : args.recordings;
        return (await import('./learn.ts')).learnFromRecordings({ ...args, recordings }, argv, terminal);
      },
    ),
    command(
      {
        usage: 'explain [design]',
        printsData: true,
        inferred: 'design',
        describe: 'Convert a YAML design to a TypeScript scenario',
      },
      (parser) =>
        parser
          .positional('design', { type: 'string', demandOption: true, describe: 'YAML design to convert' })
          .option('param', PARAM),
      async (args, { terminal }) => (await import('./convert.ts')).explainDesign(args, terminal),
    ),
  ],
  'Measure capacity and availability': [
    ofScenarios(
      {
        usage: 'capacity [scenario]',
        inferred: 'scenario',
        describe: 'Find the highest load that meets your SLOs',
        values: { reporter: EXPERIMENT_REPORTERS },
      },
      capacityOptions,
      async (args, { argv, terminal }) => (await import('./capacity.ts')).findCapacity(args, argv, terminal),
    ),
    ofScenarios(
      {
        usage: 'weak-points [scenario]',
        inferred: 'scenario',
        describe: 'Find single points of failure by failing each component and each pair',
        values: { reporter: EXPERIMENT_REPORTERS },
      },
      weakPointsOptions,
      async (args, { argv, terminal }) => (await import('./weak-points.ts')).findWeakPoints(args, argv, terminal),
    ),
    ofScenarios(
      {
        usage: 'compare <first> <second>',
        describe: 'Compare two designs and report statistically significant differences',
        values: { reporter: EXPERIMENT_REPORTERS },
      },
      compareOptions,
      async (args, { argv, terminal }) => (await import('./compare.ts')).compareScenarios(args, argv, terminal),
    ),
    ofScenarios(
      {
        usage: 'sweep [scenario]',
        inferred: 'scenario',
        describe: 'Run a parameter sweep, with confidence intervals',
        values: { reporter: EXPERIMENT_REPORTERS },
      },
      sweepOptions,
      async (args, { argv, terminal }) => (await import('./sweep.ts')).sweepScenario(args, argv, terminal),
    ),
    command(
      {
        usage: 'predict [design]',
        inferred: 'design',
        describe: 'Predict latency, errors and saturation under more load or after a change',
        values: { reporter: EXPERIMENT_REPORTERS },
      },
      predictOptions,
      async (args, { argv, terminal }) => (await import('./predict.ts')).predictDesign(args, argv, terminal),
    ),
    command(
      {
        usage: 'journey [designs..]',
        describe: 'Compare the availability, cost and capacity of a growing system’s designs',
        values: { reporter: EXPERIMENT_REPORTERS },
      },
      journeyOptions,
      async (args, { argv, terminal }) => (await import('./journey.ts')).showJourney(args, argv, terminal),
    ),
    command(
      {
        usage: 'estimate [file]',
        describe: 'Estimate request rate, storage, server count and availability',
      },
      estimateOptions,
      async (args, { terminal }) => (await import('./estimate.ts')).estimateLoad(args, terminal),
    ),
  ],
  'Test programs and recorded histories': [
    command(
      {
        usage: 'maelstrom <action> [args..]',
        describe: 'Test a Maelstrom (Gossip Glomers) node in virtual time, with Maelstrom’s flags',
        takes: ['test'],
        values: { reporter: REPORTERS, nemesis: NEMESES, availability: ['total'] },
      },
      maelstromOptions,
      async (args, call) => (await import('./maelstrom.ts')).testMaelstromNode(args, call),
    ),
    command(
      {
        usage: 'go <action> [package]',
        describe: 'Build a Go package as a .wasm file for scenarios',
        takes: ['build'],
      },
      goOptions,
      async (args, { terminal }) => (await import('./go.ts')).buildGoPackage(args, terminal),
    ),
    command(
      {
        usage: 'check-history <files..>',
        describe:
          'Check recorded histories (JSON Lines, Jepsen EDN, Porcupine) for linearizability and other consistency models',
        values: { model: MODEL_NAMES, format: HISTORY_FORMATS },
      },
      checkHistoryOptions,
      async (args, { argv, terminal }) => {
        // yargs drops a lone `-` from a list of files.
        const files = argv.includes('-') ? [...args.files, '-'] : args.files;
        return (await import('./check-history.ts')).checkHistories({ ...args, files }, terminal);
      },
    ),
  ],
  'Explore and share results': [
    command(
      {
        usage: 'open [designs..]',
        inferred: 'designs',
        describe: 'Write the workbench: an offline HTML page to edit and run a YAML design and inject faults',
      },
      openOptions,
      async (args, { terminal }) => (await import('./open.ts')).openDesigns(args, terminal),
    ),
    command(
      {
        usage: 'playground [folder]',
        describe: 'Write a static site with the workbench, example designs and reports of the bundled scenarios',
      },
      playgroundOptions,
      async (args, call) => (await import('./playground.ts')).writePlayground(args, call),
    ),
    ofScenarios(
      {
        usage: 'export [source]',
        printsData: true,
        inferred: 'source',
        describe: 'Export a run for Perfetto, ShiViz or OpenTelemetry, or as CSV',
      },
      exportOptions,
      async (args, { terminal }) => (await import('./export.ts')).exportRun(args, terminal),
    ),
  ],
  'Search on many machines': [
    ofScenarios(
      {
        usage: 'worker [scenarios..]',
        describe: 'Run a worker for distributed searches (search --fleet), until Ctrl-C',
      },
      workerOptions,
      async (args, { terminal }) => (await import('./worker.ts')).workForFleet(args, terminal),
    ),
    command(
      {
        usage: 'merge <files..>',
        describe: 'Merge the shards of a search into one report',
      },
      mergeOptions,
      async (args, { terminal }) => (await import('./merge.ts')).mergeSearches(args, terminal),
    ),
  ],
  'Set up your shell': [
    command(
      {
        usage: 'completion [shell]',
        describe: 'Print a shell completion script',
        takes: SHELLS,
      },
      (parser) =>
        parser.positional('shell', {
          type: 'string',
          describe: `Shell: ${SHELLS.join(' | ')}`,
          defaultDescription: 'your current shell',
        }),
      ({ shell }, { terminal }) => {
        terminal.out(completionScript(shell, process.env));
        return ExitCode.asExpected;
      },
    ),
  ],
};

/** All commands except `help`. */
export const COMMANDS: readonly Command[] = Object.values(COMMAND_GROUPS).flat();

/** Returns the command named by the first argument that is a command name, as yargs does. */
export const commandIn = (words: readonly string[]): Command | undefined =>
  words.flatMap((word) => COMMANDS.find(({ name }) => name === word) ?? [])[0];
