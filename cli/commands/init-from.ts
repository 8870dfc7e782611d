/** `orrery init --from`: writes a scenario that runs the services of a Compose project. It never overwrites a file. */
import { lstatSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { LUA_PACKAGE, LUA_PACKAGE_VERSION } from '../../services/redis/lua/binary.ts';
import { ConfigError } from '../../sim/index.ts';
import { planOf } from '../../programs/compose/plan.ts';
import { readContainers } from '../../programs/compose/containers.ts';
import { noteText, scenarioText } from '../../programs/compose/scenario-text.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { checkWritable, readText, writeAtomically } from '../host/files.ts';
import type { Terminal } from '../host/terminal.ts';
import { quoted } from '../load/command-text.ts';
import { installPlan } from '../project/init-plan.ts';
import { inputFiles, PROJECT_FILES } from './import.ts';
import { withSlashes } from '../../programs/os/base/host-paths.ts';

interface InitFromArguments {
  readonly folder: string;
  readonly from: readonly string[];
  readonly profile?: readonly string[] | undefined;
  readonly envFile?: readonly string[] | undefined;
  readonly test?: string | undefined;
}

/** The optional packages that each service needs, with their exact versions. */
const PACKAGES: Readonly<Record<string, readonly string[]>> = { redis: [`${LUA_PACKAGE}@${LUA_PACKAGE_VERSION}`] };

export function initFromCompose(given: InitFromArguments, terminal: Terminal): ExitCode {
  const { from, profile, envFile, test } = given;
  if (given.folder === '') throw new ConfigError('folder', given.folder, 'a folder, such as test');
  if (test !== undefined) throw new ConfigError('--test', test, 'no value together with --from, which writes no test');
  const folder = resolve(given.folder);
  const shown = relative('.', join(folder, 'compose.orrery.ts'));
  const absolute = (path: string): string => withSlashes(resolve(path));
  const sources = from.flatMap(inputFiles).map((path) => ({ name: absolute(path), text: readText(path, '--from') }));
  const options = { files: PROJECT_FILES, profiles: profile, envFiles: envFile?.map(absolute) };
  const plan = planOf(readContainers(sources, options), PROJECT_FILES, withSlashes(folder));
  checkWritable(given.folder, 'folder');
  if (lstatSync(shown, { throwIfNoEntry: false }) !== undefined)
    throw new ConfigError('output', shown, 'a file that does not exist yet; rename it, or name another folder');
  writeAtomically(shown, scenarioText(plan));
  terminal.out(`created  ${shown}`);
  const width = Math.max(...[...plan.setup, ...plan.entries].map(({ name }) => name.length));
  for (const { name, options: own } of plan.setup)
    terminal.out(`  ${name.padEnd(width)}  ${noteText(own['command'] as string)}, as a set-up step`);
  for (const { name, factory, options: own } of plan.entries) {
    const instances = own['instances'] === undefined ? '' : `, ${own['instances'] as number} instances`;
    const what = factory === undefined ? `${own['command'] as string}${instances}` : `${factory}()`;
    terminal.out(`  ${name.padEnd(width)}  ${noteText(what)}`);
  }
  if (plan.notes.length > 0)
    terminal.out(['', 'Left out or guessed:', ...plan.notes.map((note) => `  - ${noteText(note)}`)].join('\n'));
  const factories = plan.entries.flatMap(({ factory }) => factory ?? []);
  const { install, exec } = installPlan(folder, [...new Set(factories.flatMap((one) => PACKAGES[one] ?? []))]);
  if (factories.includes('postgres'))
    terminal.out(
      '\npostgres() runs the PostgreSQL that is installed. Without one it needs @electric-sql/pglite, which has one session.',
    );
  const next = [
    ...(install === undefined ? [] : [install]),
    ...['run', 'search'].map((one) => `${exec} orrery ${one} ${quoted(shown)}`),
  ];
  terminal.out(['', 'Next:', ...next.map((command) => `  ${command}`)].join('\n'));
  return ExitCode.asExpected;
}
