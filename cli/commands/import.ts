/** `orrery import` converts Compose files or Kubernetes manifests to a YAML design. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { importOptions } from '../args/import-options.ts';
import type { ArgumentsOf } from '../args/shared-options.ts';
import { importDesign } from '../../design/import/index.ts';
import { ConfigError } from '../../sim/index.ts';
import { fileListIn } from '../../project/compose/file-list.ts';
import { withSlashes } from '../../programs/os/base/host-paths.ts';
import { COMPOSE_NAMES } from '../compose/files.ts';
import { decoded } from '../../harness/host/decode.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { readText } from '../../harness/host/files.ts';
import { PROJECT_FILES, statOf } from '../host/project-files.ts';
import type { Terminal } from '../host/terminal.ts';

type ImportArguments = ArgumentsOf<typeof importOptions>;

export async function importFiles(
  { files, profile, envFile, source }: ImportArguments,
  terminal: Terminal,
): Promise<ExitCode> {
  const missing = source?.find((path) => statOf(path)?.isDirectory() !== true);
  if (missing !== undefined)
    throw new ConfigError('--source', missing, 'a folder with the source code of the services');
  const sources = [];
  for (const path of files.flatMap(inputFiles)) {
    if (path === '-') sources.push({ name: 'stdin', text: decoded(await buffer(process.stdin), 'stdin', 'input') });
    else sources.push({ name: path, text: readText(path, 'input') });
  }
  const { text, warnings } = importDesign(sources, {
    files: PROJECT_FILES,
    environment: process.env,
    profiles: profile,
    envFiles: envFile,
    sourceFolders: source,
  });
  terminal.out(text.trimEnd());
  for (const warning of warnings) terminal.err(`warning: ${warning}`);
  return ExitCode.asExpected;
}

const MAX_DEPTH = 8;

/**
 * Returns a file itself. For a folder, returns the files of `COMPOSE_FILE`, its Compose file with its override,
 * or else all manifests in it.
 */
export function inputFiles(path: string): readonly string[] {
  if (path === '-' || statOf(path)?.isDirectory() !== true) return [path];
  const existing = (names: readonly string[]): string[] =>
    names
      .map((name) => join(path, name))
      .filter((one) => statOf(one)?.isFile())
      .slice(0, 1);
  const listed = fileListIn(withSlashes(path), PROJECT_FILES);
  if (listed !== undefined) return listed.paths;
  const compose = existing(COMPOSE_NAMES);
  if (compose.length > 0)
    return [...compose, ...existing(COMPOSE_NAMES.map((name) => name.replace('.', '.override.')))];
  if (existing(['Chart.yaml']).length > 0)
    throw new ConfigError(
      'input',
      path,
      'manifests, not a Helm chart. Render it: helm template CHART | orrery import -',
    );
  const manifests = filesBelow(path, MAX_DEPTH).filter(
    (one) => /\.(?:ya?ml|json)$/i.test(one) && /\bapiVersion\b/.test(readText(one, 'input')),
  );
  if (manifests.length === 0)
    throw new ConfigError('input', path, 'a folder with a compose.yaml or with Kubernetes manifests');
  return manifests;
}

function filesBelow(folder: string, depth: number): readonly string[] {
  let names: string[];
  try {
    names = readdirSync(folder).filter((name) => !name.startsWith('.') && name !== 'node_modules');
  } catch {
    return [];
  }
  return names.sort().flatMap((name) => {
    const path = join(folder, name);
    const stats = statOf(path);
    if (stats?.isDirectory() === true) return depth > 0 ? filesBelow(path, depth - 1) : [];
    return stats?.isFile() === true ? [path] : [];
  });
}
