/** A Node program sees its whole package. This reports the parts that it uses, but that its container does not have. */
import { posix } from 'node:path';
import picomatch from 'picomatch/posix.js';
import { formatList, listAt, textAt, unique } from '../../project/base/data.ts';
import type { Files } from '../../project/base/sources.ts';
import { invocationOf } from '../../programs/node/project/command.ts';
import { currentHostFiles } from '../../programs/node/project/file-view.ts';
import { isInside, pathFrom, withSlashes } from '../../programs/os/base/host-paths.ts';
import { containerPathOf } from '../base/container-files.ts';
import type { Draft } from '../draft/draft.ts';
import { ignoredBy } from './ignored-files.ts';
import { runText, stagesOf, type Image } from '../base/image.ts';
import type { Container } from '../base/model.ts';
import type { NodeProgram } from '../commands/node-programs.ts';

/** A build can write these, so the project's files do not tell whether an image has them. */
export const BUILD_OUTPUT: RegExp =
  /(?:^|\/)(?:dist|build|out|target|_*generated_*|node_modules|vendor|\.next|\.output)(?:\/|$)/;

const IMPORT = /(?:\b(?:require|import) *\( *|\bfrom +|^import +)['"](\.\.?(?:\/[^'"\n]*)?)['"]/gm;
const NOT_RUN = /^[ \t]*(?:\/\/.*|\/\*[^]*?\*\/|(?:import|export) type [^'"]*['"].*)/gm;
const DATA_FOLDER = /(?<=['"`](?:\.{0,2}\/)*)(?:views|templates|public|static|locales|migrations)(?=['"`/])/g;
const MAX_FILES = 500;

function mainOf({ command, folder, env }: NodeProgram): string | undefined {
  try {
    return withSlashes(invocationOf(command, { files: currentHostFiles(), cwd: folder, env }).main);
  } catch {
    // The reader of the command reports why it cannot run.
    return undefined;
  }
}

function fileFor(path: string): string | undefined {
  const view = currentHostFiles();
  const endings = ['', '.js', '.ts', '.json', '/index.js', '/index.ts'];
  return [...endings.map((ending) => path + ending), path.replace(/js$/, 'ts')].find((one) => view.isFile(one));
}

/** Returns the entry file, the files that it imports by relative paths, and the folders of data that they name. */
function usedBy(main: string, folder: string, files: Files): readonly string[] {
  const used = new Set([main]);
  const folders = new Set<string>();
  for (const file of used) {
    const text = file.endsWith('.json') ? '' : (files.read(file) ?? '').replaceAll(NOT_RUN, '');
    for (const name of text.match(DATA_FOLDER) ?? []) folders.add(`${folder}/${name}`);
    for (const [, request = ''] of used.size < MAX_FILES ? text.matchAll(IMPORT) : []) {
      const found = fileFor(posix.join(posix.dirname(file), request).replace(/\/$/, ''));
      if (found !== undefined) used.add(found);
    }
  }
  return [...used, ...[...folders].filter((path) => files.entries(path).length > 0)];
}

/** Whether any stage or mount takes a path, or a part of it, from the project. */
function isTaken(path: string, image: Image): boolean {
  return stagesOf(image)
    .flatMap(({ copies, runs }) => [...copies, ...runs.flatMap((run) => run.copies)])
    .some(
      ({ from, source }) =>
        from === undefined &&
        (isInside(path, source) ||
          isInside(source, path) ||
          (/[*?[]/.test(source) && picomatch([source, `${source}/**`], { dot: true })(path))),
    );
}

export function noteMissingSources(plan: Draft, container: Container, program: NodeProgram): void {
  const { name, service } = container;
  const { folder } = program;
  const image = plan.imageOf(container);
  const main = fileFor(mainOf(program) ?? '');
  const runs = runText(stagesOf(image));
  if (main === undefined || image.copies.length === 0 || /\bgit clone\b/.test(runs)) return;
  const view = currentHostFiles();
  const isIgnored = ignoredBy(service, plan.files);
  const binds = listAt(service, 'volumes')
    .map((one) => ({ source: textAt(one, 'source'), target: posix.resolve('/', textAt(one, 'target')) }))
    .sort((a, b) => b.target.length - a.target.length);
  const home = containerPathOf(folder, image);
  const placeOf = (path: string): string => posix.join(home, pathFrom(folder, path));
  // The place of a file is known if the sources run as they are, and no command moves them.
  const isInPlace =
    image.sourcesOf(placeOf(main)).includes(main) && !main.endsWith('.ts') && !/\b(?:cp|mv|ln) /.test(runs);
  const causeOf = (path: string): string | undefined => {
    const place = placeOf(path);
    const isCopied = image.sourcesOf(place).some((one) => view.kind(one) !== undefined);
    const { source = '', target = '' } = binds.find((one) => isInside(place, one.target)) ?? {};
    if (source !== '' && isInPlace && isCopied && !view.kind(posix.join(source, posix.relative(target, place))))
      return `the mount at ${target} hides`;
    if (binds.some((one) => one.source !== '' && isInside(path, one.source)) || source !== '') return undefined;
    const isFile = view.isFile(path);
    if (!isTaken(path, image) || (isInPlace && isFile && !isCopied)) return 'no COPY or mount provides';
    return isFile && isIgnored(path) ? '.dockerignore excludes' : undefined;
  };
  const missing = usedBy(main, folder, plan.files)
    .filter((path) => !BUILD_OUTPUT.test(pathFrom(folder, path)))
    .map((path) => ({ path: pathFrom(plan.folder, path), cause: causeOf(path) }));
  // A build can write an entry file to any folder, and Docker then ignores the project's copy.
  if (missing[0]?.cause === '.dockerignore excludes' && /\b(?:build|compile|tsc|babel)\b/.test(runs)) return;
  for (const cause of unique(missing.flatMap((one) => one.cause ?? []))) {
    const paths = missing.flatMap((one) => (one.cause === cause ? one.path : []));
    plan.note(name, `${cause} ${formatList(paths, 4)}, which the program uses here but lacks under Docker.`);
  }
}
