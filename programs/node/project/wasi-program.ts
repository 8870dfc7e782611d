/** Locates a WebAssembly program, and the folder of the host that its machine sees. */
import { dirname, join, posix, relative, resolve } from 'node:path';
import { ConfigError } from '../../../sim/index.ts';
import { goBinaryFor, isGoPackage } from '../../wasi/go/build.ts';
import type { Binary, Program } from '../../os/base/program.ts';
import { binaryAt } from '../../wasi/binary/binary.ts';
import { BinaryError } from '../../wasi/binary/reader.ts';
import { foldersFrom, isInside } from '../../os/base/host-paths.ts';
import { APP } from '../../os/base/system.ts';
import type { FileView } from './file-view.ts';
import { copiesFrom } from './mounted.ts';
import { Mounts } from '../../os/base/mounts.ts';

interface WasiOptions {
  readonly cwd?: string;
  readonly tags?: readonly string[];
  readonly mounts?: Readonly<Record<string, string>>;
}

const MANIFESTS = ['go.mod', 'Cargo.toml', 'package.json'];

/** A folder with both Go files and a Node entry point is a Node program. */
export const isWasiProgram = (path: string, view: FileView): boolean =>
  path.endsWith('.wasm') ||
  (isGoPackage(path) &&
    view.manifest(path)?.main === undefined &&
    !view.isFile(join(path, 'index.js')) &&
    !view.isFile(join(path, 'index.ts')));

/**
 * `where` is the place of the program's options, and `origin` is the path that `main` names.
 * @throws ConfigError if the program cannot run.
 */
export function wasiStartOf(
  origin: string,
  { cwd, tags, mounts: given = {} }: WasiOptions,
  where: string,
  { seenFrom, view }: { readonly seenFrom: string; readonly view: FileView },
): Pick<Program, 'main' | 'cwd' | 'root' | 'mounts' | 'wasi'> {
  const shown = relative(seenFrom, origin);
  if (tags !== undefined && !isGoPackage(origin))
    throw new ConfigError(`${where}.tags`, tags, 'no value, because a .wasm file is already built');
  const copies = copiesFrom(given, where, seenFrom, view);
  const main = isGoPackage(origin) ? goBinaryFor(origin, `${where}.main`, tags?.join()) : origin;
  if (!view.isFile(main)) throw new ConfigError(`${where}.main`, shown, `an existing file; there is no ${main}`);
  const own = view.isFile(origin) ? dirname(origin) : origin;
  const project = foldersFrom(own).find((one) => MANIFESTS.some((name) => view.isFile(join(one, name)))) ?? own;
  const start = cwd === undefined ? project : view.real(resolve(seenFrom, cwd));
  const binary = checkedBinaryAt(main, `${where}.main`, shown);
  const isVisible = isInside(start, project) || isInside(start, seenFrom);
  if (binary.suspension !== 'go') {
    // The C library always starts in the root directory.
    if (isVisible)
      return {
        main,
        cwd: '/',
        root: '/',
        mounts: new Mounts(start, { at: '/' }).withCopies(copies),
        wasi: { binary, origin },
      };
    throw new ConfigError(`${where}.cwd`, cwd, "a folder of the project, which becomes the program's root directory");
  }
  const folder = isVisible && !isInside(start, project) ? start : project;
  const mounts = new Mounts(folder).withCopies(copies);
  const inside = !isVisible && cwd?.startsWith('/') ? posix.resolve(cwd) : mounts.toMachine(start);
  return { main, cwd: inside, root: APP, mounts, wasi: { binary, origin } };
}

function checkedBinaryAt(file: string, where: string, shown: string): Binary {
  try {
    return binaryAt(file);
  } catch (error) {
    if (!(error instanceof BinaryError)) throw error;
    throw new ConfigError(where, shown, `a WASI program, but the file ${error.message}`);
  }
}
