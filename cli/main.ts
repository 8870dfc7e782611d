/** Parses a command line, runs the command and returns its exit code (host/exit-codes.ts). */
import yargs from 'yargs';
import { VERSION } from '../sim/run/version.ts';
import { COMMANDS, commandIn, type Call } from './commands/registry.ts';
import { COMPLETION_FLAG, completions } from './commands/completion.ts';
import { Exit, ExitCode } from './host/exit-codes.ts';
import { commonOptions, optionsOf, withoutHelpCache } from './args/known-options.ts';
import { withPlainDashes } from './args/maelstrom-options.ts';
import { rejectMisparsedOptions } from './args/misparsed-options.ts';
import { findUp, CONFIGURATIONS } from '../harness/host/find-up.ts';
import { rejectRepeatedOptions } from './args/repeated-options.ts';
import { printError } from './host/print-error.ts';
import { terminalOf, type Terminal } from './host/terminal.ts';
import { asksForOverview, overviewText } from './commands/help.ts';
import { usageText } from './commands/usage-errors.ts';
import { RequestedDocuments } from './commands/requested-documents.ts';
import { checkRuntime } from '../sim/base/runtime.ts';

/** Runs one command line and returns its exit code. Never throws. */
export async function main(argv: readonly string[], terminal?: Terminal): Promise<ExitCode> {
  const at = terminal ?? terminalOf(process, argv);
  try {
    checkRuntime();
    if (argv[0] === COMPLETION_FLAG) {
      const answers = await completions(argv.slice(1));
      if (answers.length > 0) at.out(answers.join('\n'));
      return ExitCode.asExpected;
    }
    const words = withHelpAsked(argv);
    if (!asksForOverview(words)) return await execute(words, at);
    at.out(overviewText(helpWidth()));
    return ExitCode.asExpected;
  } catch (error) {
    return printError(error, at);
  }
}

const helpWidth = (): number => Math.min(120, process.stdout.columns ?? 100);

/** Rewrites `orrery` to `orrery help`, and `orrery help run` to `orrery run --help`. */
function withHelpAsked(argv: readonly string[]): readonly string[] {
  if (argv.length === 0) return ['help'];
  const [first, second = 'help'] = argv;
  if (first !== 'help' || second.startsWith('-')) return argv;
  if (second === 'help') return ['help'];
  return commandIn([second]) === undefined ? [second] : [second, '--help'];
}

/** Builds the command's context. Loads the project's configuration only if the command uses it. */
async function callOf(argv: readonly string[], known: readonly string[], terminal: Terminal): Promise<Call> {
  const command = commandIn(argv);
  const isAsked = command?.inferred !== undefined || known.some((name) => name === 'bundled' || name === 'out');
  if (command === undefined || !isAsked || argv.includes('--help') || argv.includes('-h')) return { argv, terminal };
  const root = findUp(process.cwd(), CONFIGURATIONS);
  if (root === undefined) return { argv, terminal };
  const { configurationIn, optionsFrom } = await import('./project/configuration.ts');
  const configuration = await configurationIn(root);
  const defaults = optionsFrom(configuration, { command: command.name, known, argv });
  return { argv, terminal, configuration, defaults };
}

async function execute(typed: readonly string[], terminal: Terminal): Promise<ExitCode> {
  const named = commandIn(typed);
  const known = named === undefined ? [] : optionsOf(named).map(({ name }) => name);
  const argv = named?.name === 'maelstrom' ? withPlainDashes(typed) : typed;
  const requestedBy = (call: Call): RequestedDocuments | undefined =>
    named && new RequestedDocuments(named, known, call);
  let documents: RequestedDocuments | undefined;
  try {
    const call = await callOf(argv, known, terminal);
    documents = requestedBy(call);
    // yargs prints the help and the version with `console.log`.
    const isInformation = argv.some((word) => ['--help', '-h', '--version'].includes(word));
    terminal.reserve?.(!isInformation && documents?.usesStdout === true);
    return await dispatch({ ...call, terminal: documents?.terminal ?? terminal });
  } catch (error) {
    await (documents ?? requestedBy({ argv, terminal }))?.writeError(error);
    throw error;
  }
}

async function dispatch(call: Call): Promise<ExitCode> {
  const { argv } = call;
  let exitCode: ExitCode = ExitCode.asExpected;
  const parser = commonOptions(withoutHelpCache(yargs([...argv])))
    .scriptName('orrery')
    // commands/usage-errors.ts matches yargs' English messages.
    .locale('en');
  for (const command of COMMANDS) {
    command.addTo(parser, call, (code) => {
      exitCode = code;
    });
  }
  parser
    .demandCommand(1, 'a command is required')
    .strict()
    .check(
      (given, options) => rejectRepeatedOptions(given, options) && rejectMisparsedOptions(given, options, argv),
      true,
    )
    .version(VERSION)
    .wrap(helpWidth())
    .exitProcess(false)
    .showHelpOnFail(false)
    .fail((message, error) => {
      if (error !== undefined && error.name !== 'YError') throw error;
      throw new Exit(ExitCode.usage, usageText(message ?? error?.message ?? '', argv));
    });
  await parser.parseAsync();
  return exitCode;
}
