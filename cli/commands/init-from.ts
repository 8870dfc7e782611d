/** `orrery init --from`: writes a scenario that runs the services of a Compose project. It never overwrites a file. */
import { lstatSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { ConfigError } from '../../sim/index.ts';
import { scenarioText, unsupportedText } from '../../compose/scenario-text.ts';
import { withOverrides } from '../compose/files.ts';
import { installCommands } from '../compose/needs.ts';
import { planMask, planText, readPlan, type ComposeFlags } from '../compose/read-plan.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { checkWritable, writeAtomically } from '../../harness/host/files.ts';
import type { Terminal } from '../host/terminal.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { installPlan } from '../project/init-plan.ts';
import { inputFiles } from './import.ts';

interface InitFromArguments extends ComposeFlags {
  readonly folder: string;
  readonly from: readonly string[];
  readonly test?: string | undefined;
  readonly async?: boolean;
  readonly template?: string | undefined;
}

export function initFromCompose(given: InitFromArguments, terminal: Terminal): ExitCode {
  const { from, template, test } = given;
  if (given.folder === '') throw new ConfigError('folder', given.folder, 'a folder, such as test');
  if (given.async === true) throw new ConfigError('--async', true, 'no such flag with --from, which runs programs');
  if (template !== undefined)
    throw new ConfigError('--template', template, 'no value together with --from, which uses your own project');
  if (test !== undefined) throw new ConfigError('--test', test, 'no value together with --from, which writes no test');
  const folder = resolve(given.folder);
  const shown = relative('.', join(folder, 'compose.orrery.ts'));
  const paths = from.flatMap(inputFiles);
  const plan = readPlan(from.length === 1 ? withOverrides(paths[0] as string) : paths, folder, given);
  checkWritable(given.folder, 'folder');
  if (lstatSync(shown, { throwIfNoEntry: false }) !== undefined)
    throw new ConfigError('output', shown, 'a file that does not exist yet; rename it, or name another folder');
  const text = scenarioText(plan, folder);
  writeAtomically(shown, text);
  terminal.out(`created  ${shown}`);
  terminal.out(planText(plan));
  const mask = planMask(plan);
  const copies = text
    .split('\n')
    .flatMap((line, i) => (mask.text(line) === line || line.startsWith('//') ? [] : i + 1));
  if (copies.length > 0)
    terminal.out(`Before you commit ${shown}, check these lines for parts of secrets: ${copies.join(', ')}.`);
  if (plan.unsupported.length > 0) terminal.out(unsupportedText(plan));
  const { install, exec } = installPlan(folder);
  const next = [
    ...installCommands(plan, folder),
    ...(install === undefined ? [] : [install]),
    ...['run', 'search'].map((one) => `${exec} orrery ${one} ${quoted(shown)}`),
  ];
  terminal.out(['', 'Next:', ...next.map((command) => `  ${command}`)].join('\n'));
  return ExitCode.asExpected;
}
