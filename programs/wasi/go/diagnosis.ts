/** Turns the output of a failed build into its cause and a remedy. Each text continues "expected …". */
import { isAbsolute, relative, resolve } from 'node:path';
import { MOVED_MODULES } from './dependencies.ts';
import { declares, missingSymbols, RENAMED, sourceOf } from './linux-files.ts';
import type { GoPackage } from './packages.ts';

const MAX_LINES = 12;
const MISSING_MODULE =
  /no required module provides|missing go\.sum entry|updates to go\.mod needed|module lookup disabled|cannot find (module|package)|inconsistent vendoring|: (reading|Get) "?\w+:\/\//;
const NO_MODULE = /go\.mod file not found|cannot find main module/;
const EXCLUDED = 'build constraints exclude all Go files';
const OTHER_FILE = 'a file with the constraint "//go:build wasip1"';

/** Returns the reason if the package to build is a library. */
export function notAProgram(packages: readonly GoPackage[]): string | undefined {
  const own = packages.find(({ DepOnly }) => DepOnly !== true);
  if (own?.Name === undefined || own.Name === 'main' || own.Error !== undefined) return undefined;
  return `a main package, but this is package ${own.Name}. Give the folder that has func main, such as ./cmd/server`;
}

export function diagnose(stderr: string, packages: readonly GoPackage[], folder: string): string {
  const output = excerpt(stderr.replaceAll(RENAMED, '.go'), folder);
  if (NO_MODULE.test(stderr))
    return `a package in a Go module, but there is no go.mod in or above ${folder}. Run "go mod init" there, or give a single .go file`;
  if (MISSING_MODULE.test(stderr))
    return `a package whose modules are available. Run "go mod tidy" or "go mod download" in ${folder}, or "go mod vendor" if it has a vendor folder:\n${output}`;
  const culprit = culpritOf(stderr, packages);
  if (culprit === undefined) return `a package that "go build" accepts:\n${output}`;
  const symbols = missingSymbols(stderr);
  const cgo = cgoPackageOf(culprit, symbols, packages);
  if (cgo !== undefined)
    return `a program without cgo, which WebAssembly does not support, but ${describe(cgo, packages)} imports "C". Use a pure Go alternative, or replace that code in ${OTHER_FILE}:\n${output}`;
  const isExcluded = culprit.Error?.Err.includes(EXCLUDED) === true;
  const isOwn = culprit.Module?.Main === true || culprit.DepOnly !== true;
  const isOfPlatform = isExcluded || symbols.some((name) => isPlatformSymbol(name, culprit));
  if (isOwn && !isOfPlatform) return `a Go package that compiles:\n${output}`;
  const lack = symbols.length > 0 ? `lacks ${symbols.slice(0, 4).join(', ')} there` : 'has compile errors there';
  const remedy = isOwn
    ? `Provide that code in ${OTHER_FILE}, and exclude the original with "//go:build !wasip1"`
    : `Upgrade the module, keep its import out of this build with "//go:build !wasip1", or point a replace directive at a copy that you adapt`;
  return `code that compiles for GOOS=wasip1, but ${describe(culprit, packages)} ${isExcluded ? 'has no files for it' : lack}. ${constraintsOf(culprit, symbols, stderr)}${remedy}:\n${output}`;
}

function culpritOf(stderr: string, packages: readonly GoPackage[]): GoPackage | undefined {
  const failed = /^# (\S+)/m.exec(stderr)?.[1];
  return failed === undefined
    ? packages.find(({ Error, Dir, ImportPath }) => {
        return Error?.Err.includes(EXCLUDED) && (stderr.includes(`in ${Dir}\n`) || stderr.includes(`${ImportPath}:`));
      })
    : packages.find(({ ImportPath }) => ImportPath === failed);
}

const ignoredFiles = ({ IgnoredGoFiles = [] }: GoPackage): string[] =>
  IgnoredGoFiles.filter((name) => !name.endsWith('_test.go'));

const ignoredTexts = (one: GoPackage): string[] => ignoredFiles(one).map((name) => sourceOf(one, name));

/** Names the files for other systems that have what is missing, or that were added and do not compile. */
function constraintsOf(one: GoPackage, symbols: readonly string[], stderr: string): string {
  const isRelevant = (file: string): boolean =>
    one.linuxFiles?.includes(file)
      ? stderr.replaceAll(RENAMED, '.go').includes(`${file}:`)
      : one.Error !== undefined || symbols.some((name) => !name.includes('.') && declares(sourceOf(one, file), name));
  const sentenceOf = (file: string): string => {
    const constraint = /^\/\/go:build .*/m.exec(sourceOf(one, file))?.[0];
    return `${file} is restricted by ${constraint === undefined ? 'its name' : `"${constraint}"`}. `;
  };
  return ignoredFiles(one).filter(isRelevant).slice(0, 3).map(sentenceOf).join('');
}

const isPlatformSymbol = (name: string, one: GoPackage): boolean =>
  /^(syscall|unix)\./.test(name) || ignoredTexts(one).some((text) => declares(text, name));

/** Without cgo, Go skips the files that import "C", so the error shows only that their declarations are missing. */
function cgoPackageOf(
  culprit: GoPackage,
  symbols: readonly string[],
  packages: readonly GoPackage[],
): GoPackage | undefined {
  const cgoTexts = (one: GoPackage): string[] => ignoredTexts(one).filter((text) => /^import "C"/m.test(text));
  if (culprit.GoFiles === undefined) return cgoTexts(culprit).length > 0 ? culprit : undefined;
  for (const symbol of symbols) {
    const [name = '', qualifier] = symbol.split('.').toReversed();
    const owner =
      qualifier === undefined
        ? culprit
        : packages.find(({ Name, ImportPath }) => Name === qualifier && culprit.Imports?.includes(ImportPath));
    if (owner !== undefined && cgoTexts(owner).some((text) => declares(text, name))) return owner;
  }
  return undefined;
}

function describe({ ImportPath, Module, DepOnly }: GoPackage, packages: readonly GoPackage[]): string {
  if (DepOnly !== true) return 'the main package';
  const importer = packages.find(({ Imports }) => Imports?.includes(ImportPath));
  const details = [
    ...(Module === undefined || Module.Main ? [] : [`module ${Module.Path} ${Module.Version ?? ''}`.trim()]),
    ...(importer === undefined ? [] : [`imported by ${importer.ImportPath}`]),
  ];
  return `package ${ImportPath}${details.length > 0 ? ` (${details.join(', ')})` : ''}`;
}

/** Returns Go's first lines, with file names that are valid in the working directory. */
function excerpt(stderr: string, folder: string): string {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('go: downloading'));
  const shown = lines.slice(0, MAX_LINES).map((line) =>
    line.replace(/^[^\s:]+\.go(?=:\d)/, (file) => {
      if (file.includes(MOVED_MODULES)) return file.slice(file.indexOf(MOVED_MODULES) + MOVED_MODULES.length + 1);
      const near = relative('.', resolve(folder, file));
      return isAbsolute(file) || near.startsWith('..') ? resolve(folder, file) : near;
    }),
  );
  if (lines.length > MAX_LINES) shown.push(`… and ${lines.length - MAX_LINES} more lines`);
  return shown.map((line) => `  ${line}`).join('\n');
}
