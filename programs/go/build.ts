/** Builds Go packages for the WASI host with the user's toolchain, and caches the binaries. */
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ConfigError } from '../../sim/index.ts';
import { cachePath, hashOf, pruneCache, touch, withLock, writeAtomically } from './cache.ts';
import { areUnchanged, inputsOf, type Input } from './inputs.ts';
import { withMemoryMaps } from './memory-maps.ts';
import { overlayFiles } from './overlay.ts';
import { listPackages } from './packages.ts';
import { GoError, runGo, toolchainFor, type Toolchain } from './toolchain.ts';

interface Target {
  /** The folder in which Go runs. */
  readonly folder: string;
  /** The flags and the package, as `go build` and `go list` take them. */
  readonly args: readonly string[];
}

interface Build {
  /** The path of the binary. Its name is a hash of its content. */
  readonly binary: string;
  readonly inputs: readonly Input[];
}

/** The latest build of each target in this thread. */
const builds = new Map<string, Build>();

/** Returns whether a path is a .go file, or a folder that contains one. */
export function isGoPackage(path: string): boolean {
  try {
    return statSync(path).isDirectory() ? readdirSync(path).some((name) => name.endsWith('.go')) : path.endsWith('.go');
  } catch {
    return false;
  }
}

/**
 * Returns the path of the binary of a Go package, which is a folder or a .go file. It is built unless the cache has it.
 * `where` is the place of the path, for error messages.
 * @throws ConfigError if it cannot be built.
 */
export function goBinaryFor(path: string, where: string, tags?: string): string {
  const name = JSON.stringify([path, tags, environment()]);
  const known = builds.get(name);
  if (known !== undefined && isCurrent(known)) return known.binary;
  try {
    const build = findOrBuild(targetOf(path, tags));
    builds.set(name, build);
    return build.binary;
  } catch (error) {
    if (error instanceof GoError) throw new ConfigError(where, path, error.message);
    throw error;
  }
}

const environment = (): string[] =>
  Object.keys(process.env)
    .filter((name) => /^(GO|PATH$|XDG_CACHE_HOME$)/i.test(name))
    .map((name) => `${name}=${process.env[name]}`);

const isCurrent = ({ binary, inputs }: Build): boolean => areUnchanged(inputs) && touch(binary);

function targetOf(path: string, tags: string | undefined): Target {
  const real = realpathSync(path);
  const isFile = !statSync(real).isDirectory();
  const flags = ['-trimpath', '-buildvcs=false', ...(tags === undefined ? [] : [`-tags=${tags}`])];
  return { folder: isFile ? dirname(real) : real, args: [...flags, isFile ? `./${basename(real)}` : '.'] };
}

function findOrBuild(target: Target): Build {
  const toolchain = toolchainFor(target.folder);
  const library = withMemoryMaps(overlayFiles(toolchain), toolchain);
  // GOGCCFLAGS contains a random path.
  const key = hashOf(JSON.stringify([target, { ...toolchain.settings, GOGCCFLAGS: '' }, library]));
  const record = cachePath(`${key}.json`);
  return (
    recordedIn(record) ??
    withLock(key, () => {
      const build = recordedIn(record) ?? compile(target, toolchain, library);
      writeAtomically(record, JSON.stringify(build));
      pruneCache();
      return build;
    })
  );
}

function recordedIn(record: string): Build | undefined {
  try {
    const build = JSON.parse(readFileSync(record, 'utf8')) as Build;
    return isCurrent(build) && touch(record) ? build : undefined;
  } catch {
    return undefined;
  }
}

function compile({ folder, args }: Target, toolchain: Toolchain, library: Record<string, string>): Build {
  const packages = listPackages(toolchain, folder, args);
  const inputs = inputsOf(toolchain, folder, packages);
  const scratch = mkdtempSync(cachePath('build-'));
  try {
    const Replace: Record<string, string> = {};
    for (const [i, [path, text]] of Object.entries(library).entries())
      writeFileSync((Replace[path] = join(scratch, String(i))), text);
    const [overlay, output] = [join(scratch, 'overlay.json'), join(scratch, 'main.wasm')];
    writeFileSync(overlay, JSON.stringify({ Replace }));
    const { ok, stderr } = runGo(toolchain, folder, ['build', '-overlay', overlay, '-o', output, ...args]);
    if (!ok) throw new GoError(`a Go package that compiles:\n${stderr.trim()}`);
    const binary = cachePath(`${hashOf(readFileSync(output))}.wasm`);
    renameSync(output, binary);
    return { binary, inputs };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
