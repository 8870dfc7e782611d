/** Gives a package its files for Linux, if a build has failed because they have no counterpart for wasip1. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listPackages, type GoPackage } from './packages.ts';
import type { Toolchain } from './toolchain.ts';

/** Ends the new name of a file whose own name restricts it to Linux. */
export const RENAMED = '_orrery.go';

const MISSING = /(?:undefined:|has no field or method|missing method) ([\w.]+)/g;

/** Returns the symbols that the compiler has not found. Those of other packages have a qualifier, except methods. */
export const missingSymbols = (stderr: string): string[] => [
  ...new Set([...stderr.matchAll(MISSING)].map(([, name]) => name as string)),
];

export const sourceOf = ({ Dir = '' }: GoPackage, file: string): string => readFileSync(join(Dir, file), 'utf8');

/** Returns the top-level names of a formatted Go file. A method is `Type.name`. */
function declarationsIn(text: string): string[] {
  const groups = [...text.matchAll(/^(?:var|const|type) \(\r?$(.*?)^\)/gms)].map(([, body]) => body).join('');
  const lists = [
    ...text.matchAll(/^(?:func|var|const|type) (\w+(?:, \w+)*)/gm),
    ...groups.matchAll(/^\t(\w+(?:, \w+)*)/gm),
  ];
  const methods = [...text.matchAll(/^func \((?:\w+ )?\*?(\w+)[^)]*\) (\w+)/gm)];
  return [
    ...lists.flatMap(([, names = '']) => names.split(', ')).filter((name) => name !== '_' && name !== 'init'),
    ...methods.map(([, type, name]) => `${type}.${name}`),
  ];
}

const unqualified = (symbol: string): string => symbol.slice(symbol.lastIndexOf('.') + 1);

export const declares = (text: string, symbol: string): boolean =>
  declarationsIn(text).some((name) => unqualified(name) === unqualified(symbol));

/** Returns the files for Linux that declare nothing that the package already has. */
function filesToAdd(one: GoPackage, onLinux: GoPackage | undefined): string[] {
  const files = onLinux?.GoFiles?.filter((file) => !one.GoFiles?.includes(file)) ?? [];
  if (files.length === 0) return [];
  const declared = new Set(one.GoFiles?.flatMap((file) => declarationsIn(sourceOf(one, file))));
  return files.filter((file) => !declarationsIn(sourceOf(one, file)).some((name) => declared.has(name)));
}

/**
 * Returns the packages with `linuxFiles` set where those have what a build lacked, and with the imports of these files.
 * Returns undefined if there are no such files. The last of `args` is the main package.
 */
export function withLinuxFiles(
  toolchain: Toolchain,
  { folder, args }: { readonly folder: string; readonly args: readonly string[] },
  packages: readonly GoPackage[],
  stderr: string,
): GoPackage[] | undefined {
  const linux = listPackages({ ...toolchain, env: { ...toolchain.env, GOOS: 'linux' } }, folder, args);
  const symbols = missingSymbols(stderr).filter((symbol) => !/^(syscall|unix)\./.test(symbol));
  const exported = symbols.filter((symbol) => /^[A-Z]/.test(unqualified(symbol)));
  const extended = packages.map((one): GoPackage => {
    // These packages call the kernel directly.
    if (one.linuxFiles !== undefined || one.ImportPath.startsWith('golang.org/x/sys/')) return one;
    const onLinux = linux.find(({ ImportPath }) => ImportPath === one.ImportPath);
    const linuxFiles = filesToAdd(one, onLinux);
    const wanted = stderr.includes(`# ${one.ImportPath}\n`) ? symbols : exported;
    const isNeeded = (file: string): boolean =>
      one.GoFiles === undefined || wanted.some((symbol) => declares(sourceOf(one, file), symbol));
    if (!linuxFiles.some(isNeeded)) return one;
    const both = (list: 'Imports' | 'EmbedFiles'): string[] => [...(one[list] ?? []), ...(onLinux?.[list] ?? [])];
    return {
      ...onLinux,
      ...one,
      Error: undefined,
      Imports: both('Imports'),
      EmbedFiles: both('EmbedFiles'),
      linuxFiles,
    };
  });
  const changed = extended.filter((one, i) => one !== packages[i]);
  if (changed.length === 0) return undefined;
  const known = new Set(packages.map(({ ImportPath }) => ImportPath));
  const imported = listPackages(toolchain, folder, [
    ...args.slice(0, -1),
    ...changed.flatMap((one) => one.Imports ?? []),
  ]);
  for (const one of imported) if (!known.has(one.ImportPath)) extended.push({ ...one, DepOnly: true });
  return extended;
}

/** Returns the text of a package's `linuxFiles` without their build constraints, by name. */
export const unconstrainedFiles = (one: GoPackage): Record<string, string> =>
  Object.fromEntries(
    (one.linuxFiles ?? []).map((file) => [
      file.replace(/_linux(\..+)?\.go$/, (_, middle = '') => `_linux${middle.replaceAll('.', '-')}${RENAMED}`),
      sourceOf(one, file).replaceAll(/^\/\/(go:build| ?\+build) .*$/gm, ''),
    ]),
  );
