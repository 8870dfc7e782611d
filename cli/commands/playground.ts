/**
 * `orrery playground`: writes a static site with the workbench, a set of designs and the reports of all bundled
 * scenarios.
 */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ConfigError } from '../../sim/index.ts';
import type { Call } from './registry.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { checkWritable, writeAtomically } from '../host/files.ts';
import { inPackage } from '../host/package-paths.ts';
import { isYamlFile } from '../load/yaml-designs.ts';
import { readNamed, renderWorkbench } from '../html/workbench.ts';

interface PlaygroundArguments {
  readonly folder: string;
  readonly from?: string | undefined;
  readonly scenarios: boolean;
}

const SCENARIOS = { href: 'scenarios/index.html', text: 'Scenarios' } as const;

export async function writePlayground(args: PlaygroundArguments, call: Call): Promise<ExitCode> {
  const { folder, from = inPackage('examples/designs'), scenarios } = args;
  if (folder === '') throw new ConfigError('folder', folder, 'a folder, such as public');
  const documents = documentsIn(from).map(readNamed);
  checkWritable(folder, 'folder');
  writeAtomically(join(folder, 'index.html'), renderWorkbench(documents, scenarios ? [SCENARIOS] : []));
  const code = scenarios ? await writeScenarios(join(folder, 'scenarios'), call) : ExitCode.asExpected;
  call.terminal.out(resolve(folder, 'index.html'));
  return code;
}

function documentsIn(folder: string): readonly string[] {
  let names: readonly string[];
  try {
    names = readdirSync(folder);
  } catch {
    throw new ConfigError('--from', folder, 'a readable folder');
  }
  const found = names.filter(isYamlFile).toSorted();
  if (found.length === 0)
    throw new ConfigError('--from', folder, 'a folder that contains YAML designs (.yaml or .yml)');
  return found.map((name) => join(folder, name));
}

async function writeScenarios(out: string, call: Call): Promise<ExitCode> {
  const { runScenarios } = await import('./run.ts');
  const asked = { scenarios: [], reporter: ['silent', 'html'], json: false, watch: false, bundled: true } as const;
  return runScenarios({ ...asked, out, pages: 'recorded', timeout: '10m' }, call);
}
