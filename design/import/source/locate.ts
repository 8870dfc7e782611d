/** Finds the source code of each workload: in its build context, in the folders that it mounts, or by its name. */
import { formatList, groupByEach, unique } from '../../../project/base/data.ts';
import { dashed } from '../../../project/base/products.ts';
import { baseName, joinPath, type Files } from '../../../project/base/sources.ts';
import type { Warn, Workload } from '../../../project/base/system.ts';
import { isCode, isInside, SourceReader, type SourceFile } from './tree.ts';

export interface Code {
  readonly files: readonly SourceFile[];
  /** Set if other programs run the same files, which then do not show what this one does. */
  readonly isShared: boolean;
}

export interface SourceOptions {
  readonly files?: Files | undefined;
  /** Folders whose subfolders are matched to services by name, image or command. */
  readonly sourceFolders?: readonly string[] | undefined;
}

const GENERIC = /^(?:service|svc|srv|server|api|app|microservice|deployment|v?\d+)$/;

const wordsOf = (name: string): string[] => dashed(name).split('-').filter(Boolean);
const exactKey = (name: string): string => wordsOf(name).join('');
const stemKey = (name: string): string =>
  wordsOf(name)
    .filter((word) => !GENERIC.test(word))
    .join('')
    .replace(/(?<=...)(?:service|svc)$/, '');

/** Returns the stems of `shop-cart` and `cart`: a project often puts its own name before those of its folders or images. */
const suffixKeys = (name: string): string[] => wordsOf(name).map((_, i, all) => stemKey(all.slice(i).join('-')));

const tagged = (tag: string, keys: readonly string[]): string[] => keys.filter(Boolean).map((key) => `${tag} ${key}`);

function keysOfFolder(folder: string): readonly string[] {
  const name = baseName(folder);
  return [...tagged('exact', [exactKey(name)]), ...tagged('stem', [stemKey(name)]), ...tagged('end', suffixKeys(name))];
}

/** Returns the keys that a folder of the workload could have, the most reliable first. */
function keysOfWorkload({ name, image, command }: Workload): readonly string[] {
  const imageName = baseName(image.split('@')[0] ?? '').split(':')[0] ?? '';
  const program = command.split(/\s+/).find((word) => !/^(?:-|(?:node|python3?|java|dotnet|sh|bash)$)/.test(word));
  const names = [name, imageName, baseName(program ?? '').replace(/\.\w+$/, '')];
  return [
    ...tagged('exact', names.map(exactKey)),
    ...tagged('stem', names.map(stemKey)),
    ...tagged('end', [stemKey(name)]),
    ...tagged('stem', suffixKeys(imageName.slice(-100))),
  ];
}

const depthOf = (path: string): number => path.split('/').length;
const MAX_MATCH_DEPTH = 4;

class Locator {
  private readonly reader: SourceReader;
  private readonly indexes = new Map<string, ReadonlyMap<string, readonly string[]>>();

  constructor(reader: SourceReader) {
    this.reader = reader;
  }

  hasCode(folder: string): boolean {
    return this.reader.tree(folder).files.some(isCode);
  }

  private index(root: string): ReadonlyMap<string, readonly string[]> {
    const top = root === '.' ? 0 : depthOf(root);
    const isNear = (folder: string): boolean => depthOf(folder) - top <= MAX_MATCH_DEPTH;
    const index =
      this.indexes.get(root) ?? groupByEach([root, ...this.reader.tree(root).folders.filter(isNear)], keysOfFolder);
    this.indexes.set(root, index);
    return index;
  }

  /** Returns the best matches that are nearest to the root, such as both `cmd/cart` and `internal/cart`. */
  named(workload: Workload, roots: readonly string[]): readonly string[] {
    const matches = keysOfWorkload(workload).map((key) =>
      roots.flatMap((root) => this.index(root).get(key) ?? []).filter((one) => this.hasCode(one)),
    );
    const best = matches.find((found) => found.length > 0) ?? [];
    // A package inside one of the weaker matches belongs to it, as `shop-cart/src/cart` does.
    const outer = best.map(
      (one) => matches.flat().find((other) => !roots.includes(other) && isInside(one, other)) ?? one,
    );
    const nearest = Math.min(...outer.map(depthOf));
    return unique(outer.filter((one) => depthOf(one) === nearest));
  }

  /** A context that builds several programs holds each in the folder of its Dockerfile, or in one with its name. */
  built(context: string, sharing: readonly Workload[]): readonly (readonly [Workload, readonly string[]])[] {
    const byFolder = groupByEach(sharing, ({ build }) => [build?.dockerfileFolder]);
    const isOneProgram = sharing.every((one) => isTwin(one, sharing[0] ?? one));
    const found = sharing.map((workload) => {
      const folder = workload.build?.dockerfileFolder ?? context;
      const isOwn = folder !== context && byFolder.get(folder)?.every((one) => isTwin(one, workload)) === true;
      if (isOwn && this.hasCode(folder)) return [workload, [folder]] as const;
      return [workload, isOneProgram ? [] : this.named(workload, [context])] as const;
    });
    // If most have their own folders, the rest of the context belongs to none of them.
    const isDivided = 2 * found.filter(([, own]) => own.length > 0).length > sharing.length;
    const rest = !isDivided && this.hasCode(context) ? [context] : [];
    return found.map(([workload, own]) => [workload, own.length > 0 ? own : rest]);
  }
}

const isTwin = (a: Workload, b: Workload): boolean => a.code === b.code && a.command === b.command;
const versionless = ({ name }: Workload): string => name.replace(/-v\d+$/, '');

export function locateCode(
  programs: readonly Workload[],
  { files, sourceFolders = [] }: SourceOptions,
  warn: Warn,
): ReadonlyMap<Workload, Code> {
  if (files === undefined) return new Map();
  const reader = new SourceReader(files, warn);
  const locator = new Locator(reader);
  const roots = sourceFolders.map((folder) => joinPath('.', folder));
  const byContext = groupByEach(programs, ({ build }) => (build === undefined ? [] : [build.context]));
  const isOneProgram = unique(programs.map(({ code }) => code)).length === 1;
  const built = new Map([...byContext].flatMap(([context, sharing]) => locator.built(context, sharing)));
  const foldersOf = (workload: Workload): readonly string[] => {
    const own = built.get(workload) ?? [];
    if (own.length > 0) return own;
    const named = programs.length === 1 ? [] : locator.named(workload, roots);
    const mounted = workload.mounts.filter((one) => locator.hasCode(one));
    const found = unique([...(named.length === 0 && isOneProgram ? roots : named), ...mounted]);
    const context = workload.build?.context ?? '';
    // The context of a prebuilt program can still hold its configuration.
    const hasConfig = byContext.get(context)?.length === 1 && reader.tree(context).files.length > 0;
    return found.length === 0 && hasConfig ? [context] : found;
  };
  const folders = new Map(programs.map((one) => [one, foldersOf(one)]));
  const owners = groupByEach(programs, (one) => folders.get(one) ?? []);
  // Spring Cloud Config keeps the configuration of each service in a file with its name.
  const configs = groupByEach(
    roots.flatMap((root) => reader.tree(root).files),
    (path) => /([^/]+)\.(?:ya?ml|properties)$/.exec(path)?.slice(1) ?? [],
  );
  const located = new Map<Workload, Code>();
  for (const [workload, own] of folders) {
    if (own.length === 0) continue;
    const others = [...owners.keys()].filter((one) => !own.includes(one) && own.some((top) => isInside(one, top)));
    const paths = own
      .flatMap((folder) => reader.tree(folder).files)
      .filter((path) => !others.some((folder) => isInside(path, folder)));
    const isShared = own.every((folder) =>
      owners.get(folder)?.some((one) => !isTwin(one, workload) && versionless(one) !== versionless(workload)),
    );
    const all = unique([...paths, ...(configs.get(workload.name) ?? [])]);
    located.set(workload, { files: reader.read(all, workload.name), isShared });
  }
  const missing = programs.filter((one) => !located.has(one) && one.routes.length === 0).map(({ name }) => name);
  if (roots.length > 0 && missing.length > 0)
    warn(`No source folder was found for ${formatList(missing)}. Name a folder after the service or its image.`);
  return located;
}
