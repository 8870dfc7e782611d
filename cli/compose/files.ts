/** Recognises Compose files, and finds the files that make up one project. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { fileListIn, fileListWith } from '../../project/compose/file-list.ts';
import { withSlashes } from '../../programs/os/base/host-paths.ts';
import { PROJECT_FILES } from '../host/project-files.ts';
import { isComposeFile } from '../../harness/load/loaded-scenario.ts';

/** In the order in which Compose looks for them. */
export const COMPOSE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

const STEMS = ['compose', 'docker-compose'];

/** Returns the first file that Compose would read in a folder. */
export const composeFileIn = (folder: string): string | undefined =>
  fileListIn(withSlashes(folder), PROJECT_FILES)?.paths[0] ??
  COMPOSE_NAMES.map((name) => join(folder, name)).find((path) => existsSync(path));

/**
 * Returns the files of a project, given any one of them: those of `COMPOSE_FILE` if it lists the file, or else
 * `NAME.yaml` and `NAME.override.yaml`. `NAME.orrery.yaml` comes last.
 */
export function withOverrides(path: string): readonly string[] {
  const named = withSameName(path);
  const absolute = (one: string): string => withSlashes(resolve(one));
  const listed = fileListWith(absolute(isSettings(path) ? (named[0] ?? path) : path), PROJECT_FILES)?.paths;
  if (listed === undefined) return named;
  const settings = listed.flatMap(withSameName).filter(isSettings).map(absolute);
  return [...new Set([...listed, ...settings])].map((one) => join(dirname(path), relative(dirname(path), one)));
}

const isSettings = (path: string): boolean => /\.orrery\.ya?ml$/i.test(path);

/** Returns those of `NAME.yaml`, `NAME.override.yaml` and `NAME.orrery.yaml` that exist, given any one of them. */
function withSameName(path: string): readonly string[] {
  const [, stem, own = ''] = /^(.+?)(\.override|\.orrery)?\.ya?ml$/i.exec(basename(path)) ?? [];
  if (stem === undefined) return [path];
  const stems = STEMS.includes(stem) ? [stem, ...STEMS] : [stem];
  return ['', '.override', '.orrery'].flatMap((kind) => {
    if (kind === own.toLowerCase()) return path;
    const paths = stems.flatMap((one) => ['yaml', 'yml'].map((type) => join(dirname(path), `${one}${kind}.${type}`)));
    // `orrery import` may have written a design under such a name.
    const isPart = (one: string): boolean => (kind === '.orrery' ? isComposeFile(one) : existsSync(one));
    return paths.find(isPart) ?? [];
  });
}
