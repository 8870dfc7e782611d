/**
 * `orrery playground`: writes a static site with a gallery of designs, the workbench and the reports of all bundled
 * scenarios.
 */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { playgroundOptions } from '../args/playground-options.ts';
import type { ArgumentsOf } from '../args/shared-options.ts';
import { ConfigError } from '../../sim/index.ts';
import type { GallerySection } from '../../reports/workbench/gallery.ts';
import { CLASSICS } from '../load/classic-designs.ts';
import type { Call } from './registry.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { checkWritable, writeAtomically } from '../../harness/host/files.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import { isYamlFile } from '../../harness/load/loaded-scenario.ts';
import { readNamed, renderWorkbench } from '../html/workbench.ts';

type PlaygroundArguments = ArgumentsOf<typeof playgroundOptions>;

const SCENARIOS = { href: 'scenarios/index.html', text: 'Scenarios' } as const;

export async function writePlayground(args: PlaygroundArguments, call: Call): Promise<ExitCode> {
  const { folder, from, scenarios } = args;
  if (folder === '') throw new ConfigError('folder', folder, 'a folder, such as public');
  const sections = from === undefined ? bundledSections() : [{ title: 'Designs', documents: documentsIn(from) }];
  const documents = sections.flatMap((section) => section.documents);
  const page = { links: scenarios ? [SCENARIOS] : [], gallery: documents.length > 1 ? sections : undefined };
  checkWritable(folder, 'folder');
  writeAtomically(join(folder, 'index.html'), renderWorkbench(documents, page));
  const code = scenarios ? await writeScenarios(join(folder, 'scenarios'), call) : ExitCode.asExpected;
  call.terminal.out(resolve(folder, 'index.html'));
  return code;
}

const bundledSections = (): readonly GallerySection[] => [
  {
    title: 'Incidents',
    description: 'Failure patterns from public postmortems and guides. Each runs with and without its fix.',
    documents: documentsIn(inPackage('examples/incidents')).map((document) => ({ ...document, folder: 'incidents' })),
  },
  {
    title: 'Classic systems',
    documents: documentsIn(inPackage(CLASSICS)).map((document) => ({ ...document, folder: 'classics' })),
  },
  {
    title: 'Designs',
    description: 'Small systems, each with two variants to compare.',
    documents: documentsIn(inPackage('examples/designs')),
  },
];

function documentsIn(folder: string): GallerySection['documents'] {
  let names: readonly string[];
  try {
    names = readdirSync(folder);
  } catch {
    throw new ConfigError('--from', folder, 'a readable folder');
  }
  const found = names.filter(isYamlFile).toSorted();
  if (found.length === 0)
    throw new ConfigError('--from', folder, 'a folder that contains YAML designs (.yaml or .yml)');
  return found.map((name) => readNamed(join(folder, name)));
}

async function writeScenarios(out: string, call: Call): Promise<ExitCode> {
  const { runScenarios } = await import('./run.ts');
  const asked = { scenarios: [], reporter: ['silent', 'html'], json: false, watch: false, bundled: true } as const;
  return runScenarios({ ...asked, out, pages: 'recorded', timeout: '10m' }, call);
}
