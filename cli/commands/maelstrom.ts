/** `orrery maelstrom test`: writes Maelstrom's flags as a scenario file, and runs or searches that scenario. */
import { ConfigError } from '../../sim/index.ts';
import type { MaelstromArguments } from '../args/maelstrom-options.ts';
import { parseWallTime, requireInteger, seedFrom } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import { PLAIN_SEARCH } from '../args/search-options.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { ensureNodeFlags } from '../host/node-flags.ts';
import { checkNodeProgram } from '../maelstrom/node-program.ts';
import { writeScenarioFile } from '../maelstrom/scenario-file.ts';
import { testOptionsOf, withFlagName } from '../maelstrom/test-options.ts';
import { chosenReporters, folderOf } from '../run/reporters.ts';
import { execute } from '../run/run-threads.ts';
import type { Call } from './registry.ts';

export async function testMaelstromNode(args: MaelstromArguments, call: Call): Promise<ExitCode> {
  if (args.action === 'serve')
    throw new Exit(ExitCode.usage, 'reports need no server: add -r html to a test, and open orrery-report/index.html');
  if (args.action !== 'test') throw new ConfigError('maelstrom', args.action, 'the action test');
  const { bin } = args;
  if (bin === undefined) throw new Exit(ExitCode.usage, 'maelstrom test needs --bin (see orrery maelstrom --help)');
  checkNodeProgram(bin);
  const schedules = schedulesOf(args);
  await ensureNodeFlags();
  const afterDashes = call.argv.includes('--') ? call.argv.slice(call.argv.indexOf('--') + 1) : [];
  const seed = seedFrom(args.seed);
  const options = testOptionsOf({ ...args, bin }, [...args.args, ...afterDashes]);
  try {
    const path = writeScenarioFile(options, args.out);
    const code = await (schedules === undefined
      ? runOnce(path, { ...args, seed }, call)
      : search(path, { ...args, seed, schedules }, call));
    if (code !== ExitCode.violated) return code;
    call.terminal.err(`scenario file: ${path}`);
    if (schedules === undefined)
      call.terminal.err(
        'add -r html to the replay command for a report, or --schedules 20 to this one for a shrunk failure',
      );
    return code;
  } catch (error) {
    throw withFlagName(error, options);
  }
}

/** Returns the size of the search, or undefined for a single run. */
function schedulesOf({ schedules, testCount = 1 }: MaelstromArguments): number | undefined {
  if (requireInteger('--test-count', testCount) === 1) return schedules;
  if (schedules !== undefined) throw new Exit(ExitCode.usage, 'pass either --test-count or --schedules, not both');
  return testCount;
}

type Seeded = MaelstromArguments & { readonly seed: string };

const wantsLog = (args: MaelstromArguments): boolean => args.logStderr || args.logNetSend || args.logNetRecv;

async function runOnce(path: string, args: Seeded, call: Call): Promise<ExitCode> {
  if (wantsLog(args)) {
    const plan = { ...args, limit: parseWallTime('--timeout', args.timeout) };
    for (const line of await execute('log', await oneScenario(path), plan)) call.terminal.err(line);
  }
  const { runScenarios } = await import('./run.ts');
  const { seed, reporter, json, out, jobs, timeout } = args;
  const usual = { pages: 'recorded', watch: false, bundled: false } as const;
  return runScenarios({ ...usual, scenarios: [path], seed, reporter, json, out, jobs, timeout }, call);
}

async function search(path: string, args: Seeded, { terminal }: Call): Promise<ExitCode> {
  if (wantsLog(args)) terminal.err('warning: a search prints no log; the report of each failure contains it');
  const { searchScenario } = await import('./search.ts');
  const { seed, schedules, shrink, budget, json, verbose, jobs, timeout } = args;
  const bail = args.bail || (args.testCount ?? 1) > 1;
  const reporters = chosenReporters(args, process.env['GITHUB_ACTIONS'] === 'true');
  const out = folderOf(reporters, args.out) ?? args.out;
  return searchScenario(
    {
      ...PLAIN_SEARCH,
      pages: 'recorded',
      scenario: path,
      seed,
      schedules,
      bail,
      shrink,
      budget,
      json,
      verbose,
      out,
      jobs,
      timeout,
    },
    terminal,
    reporters,
  );
}
