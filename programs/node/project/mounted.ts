/** Moves a Node program from the host's paths to its machine's. */
import { isAbsolute, posix, resolve } from 'node:path';
import { ConfigError } from '../../../sim/index.ts';
import { isInside, pathFrom } from '../../os/base/host-paths.ts';
import { Mounts } from '../../os/base/mounts.ts';
import type { Program } from '../../os/base/program.ts';
import { APP } from '../../os/base/system.ts';
import { cached, type FileView } from './file-view.ts';
import { workspaceAbove } from './workspace.ts';

export type Start = Pick<
  Program,
  | 'main'
  | 'args'
  | 'execArgv'
  | 'env'
  | 'cwd'
  | 'root'
  | 'mounts'
  | 'files'
  | 'alias'
  | 'seenFrom'
  | 'wasi'
  | 'hostPorts'
>;

/** Like the sources of a program, its folders are looked up once for all runs. */
const known = new Map<string, Mounts>();

/** Where a program's files are on its machine. */
export interface Placing {
  /** The place of the program's options, for error messages. */
  readonly where: string;
  readonly workdir: string | undefined;
  /** Pairs of a machine's path and a real path of the host. */
  readonly copies: readonly (readonly [at: string, onHost: string])[];
}

/** @throws ConfigError if the option `mounts` is invalid. */
export const copiesFrom = (given: Program['env'], where: string, seenFrom: string, view: FileView): Placing['copies'] =>
  Object.entries(given).map(([path, source]) => {
    const place = `${where}.mounts.${path}`;
    const real = view.real(resolve(seenFrom, source));
    if (!path.startsWith('/') || posix.resolve(path) === '/')
      throw new ConfigError(place, path, "an absolute path below the root directory, such as '/etc/api'");
    if (view.kind(real) === undefined) throw new ConfigError(place, source, `a file or a folder; there is no ${real}`);
    return [posix.resolve(path), real] as const;
  });

type Folders = Pick<Start, 'root' | 'cwd' | 'seenFrom'>;

/** The working directory is visible if it is in the scenario's folder, so that `cwd: '/var/lib'` exposes nothing. */
export function projectOf({ root, cwd, seenFrom }: Folders): { project: string; visible: string[] } {
  const workspace = workspaceAbove(root);
  const visible = isInside(cwd, seenFrom) ? [root, workspace, cwd] : [root, workspace];
  const outermost = visible.findLast((folder) => isInside(workspace, folder)) ?? workspace;
  // An installed package belongs to the project that has installed it.
  return { project: resolve(outermost.replace(/(?<=[/\\])node_modules[/\\].*/, '')), visible };
}

/** Returns the machine's path for the host's `folder` with which `cwd` is at `workdir`, if there is one below the root. */
export function placeFor(folder: string, cwd: string, workdir: string): string | undefined {
  const at = posix.resolve(workdir, pathFrom(cwd, folder));
  const fits = isInside(cwd, folder) && posix.join(at, pathFrom(folder, cwd)) === posix.resolve(workdir);
  return fits && at !== '/' ? at : undefined;
}

function mountsOf(start: Folders, { where, workdir, copies }: Placing): Mounts {
  const { cwd, seenFrom } = start;
  const { project, visible } = projectOf(start);
  const at = workdir === undefined ? APP : placeFor(project, cwd, workdir);
  if (at === undefined) {
    const example = posix.join('/srv', pathFrom(project, cwd));
    throw new ConfigError(`${where}.workdir`, workdir, `a path at which the whole project fits, such as ${example}`);
  }
  // A mount that has the project in the right place takes over, so that no module has two paths.
  const whole = copies.filter(([path, folder]) => placeFor(folder, project, at) === path);
  const [home, outermost] = whole.toSorted(([a], [b]) => a.length - b.length)[0] ?? [at, project];
  const create = (): Mounts =>
    new Mounts(outermost, { at: home, visible: outermost === project ? visible : [...visible, outermost] })
      .withPackages(seenFrom)
      .withCopies(copies.filter((copy) => !whole.includes(copy)));
  return cached(known, JSON.stringify([seenFrom, visible, at, copies]), create);
}

/**
 * The keys of `start.files`, `givenCwd` and the scenario's `folder` are as the scenario wrote them. An absolute path in
 * them is the machine's, unless it is in the project.
 */
export function mounted(
  start: Omit<Start, 'mounts'>,
  givenCwd: string | undefined,
  folder: string,
  placing: Placing,
): Start {
  const mounts = mountsOf(start, placing);
  const translate = (text: string): string => mounts.translate(text, [start.seenFrom, resolve(folder)]);
  const isOfMachine =
    givenCwd?.startsWith('/') && translate(start.cwd) === start.cwd && !isInside(start.cwd, start.root);
  const cwd = isOfMachine ? posix.resolve(givenCwd ?? '') : mounts.toMachine(start.cwd);
  const placeOf = (file: string): string => posix.resolve(cwd, translate(file));
  const givenMain = Object.keys(start.files).find((file) => resolve(start.cwd, file) === start.main);
  return {
    ...start,
    mounts,
    cwd,
    main: givenMain === undefined ? mounts.toMachine(start.main) : placeOf(givenMain),
    root: mounts.toMachine(start.root),
    args: start.args.map(translate),
    execArgv: start.execArgv.map(translate),
    env: mapValues(start.env, translate),
    alias: mapValues(start.alias, (target) => (isAbsolute(target) ? mounts.toMachine(target) : target)),
    files: Object.fromEntries(Object.entries(start.files).map(([file, text]) => [placeOf(file), translate(text)])),
  };
}

const mapValues = (values: Program['env'], change: (value: string) => string): Program['env'] =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [key, change(value)]));
