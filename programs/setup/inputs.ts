/** Records what a set-up step or an exploration has read of the host's files, and finds out whether that has changed. */
import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { parseTsconfig } from 'get-tsconfig';
import { currentHostFiles, hostFiles } from '../node/project/file-view.ts';
import { parsedTsconfigs } from '../node/project/tsconfig.ts';
import { asHost } from '../os/base/as-host.ts';
import { ifReadable, isInPackages, pathFrom } from '../os/base/host-paths.ts';
import type { HostRead } from '../os/base/program.ts';
import { observingHostReads, REPORTS } from '../os/files/image.ts';

const digestOf = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex').slice(0, 16);

/** The reads of a machine's file system. */
const DISK: Readonly<Record<HostRead, (path: string) => string>> = {
  entry(path) {
    const stats = lstatSync(path);
    if (stats.isSymbolicLink()) return `link ${readlinkSync(path)}`;
    return stats.isDirectory() ? 'folder' : `file ${stats.size} ${stats.mode & 0o100}`;
  },
  listing(path) {
    const entries = readdirSync(path, { withFileTypes: true }).filter(({ name }) => name !== REPORTS);
    return digestOf(
      entries
        .map((one) => `${one.name}/${one.isFile()}/${one.isDirectory()}`)
        .sort()
        .join('\0'),
    );
  },
  content: (path) => digestOf(readFileSync(path)),
};

const PROBES = {
  ...DISK,
  kind: (path: string) => currentHostFiles().kind(path),
  real: (path: string) => currentHostFiles().real(path),
  digest: (path: string) => currentHostFiles().digest(path),
  tsconfig: (path: string) => JSON.stringify(parseTsconfig(path)),
};

/** One read and its result. A file that was not found is an input too. */
export type Input = readonly [probe: keyof typeof PROBES, path: string, result: string | undefined];

export const isUnchanged = ([probe, path, result]: Input): boolean => ifReadable(() => PROBES[probe](path)) === result;

/** Whether the program has read this of the project through its file system, rather than as a module. */
export const isProjectData = ([probe, path]: Input): boolean => probe in DISK && !isInPackages(path);

/** Returns the digests of the project's data files and folders, by their paths from `folder`. */
export const dataDigests = (inputs: readonly Input[], folder: string): Record<string, string> =>
  Object.fromEntries(
    inputs
      .filter(isProjectData)
      .flatMap(([probe, path, result]) =>
        probe === 'entry' || result === undefined
          ? []
          : [[pathFrom(folder, path) + (probe === 'listing' ? '/' : ''), result]],
      ),
  );

export class InputLog {
  private readonly reads = new Map<string, Input>();

  add(probe: HostRead, path: string): void {
    const key = `${probe} ${path}`;
    if (!this.reads.has(key)) this.reads.set(key, [probe, path, asHost(() => ifReadable(() => DISK[probe](path)))]);
  }

  /** The module loader's caches hide repeated reads, so everything that it has read in this thread counts. */
  all(): Input[] {
    const configs = parsedTsconfigs().map(({ path, json }): Input => ['tsconfig', path, json]);
    return [...this.reads.values(), ...hostFiles.results(), ...configs];
  }
}

/** Adds the inputs of all machines to the result of `run`. */
export function withInputs<T>(run: () => T): T & { readonly inputs: readonly Input[] } {
  const log = new InputLog();
  return { ...observingHostReads(log.add.bind(log), run), inputs: log.all() };
}
