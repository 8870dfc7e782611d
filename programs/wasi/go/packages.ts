/** The packages of a build, as `go list` reports them. */
import { runGo, type Toolchain } from './toolchain.ts';

export interface GoModule {
  readonly Path: string;
  readonly Version?: string;
  readonly Main?: boolean;
  readonly Dir?: string;
  readonly GoMod?: string;
}

export interface GoPackage {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: boolean;
  readonly DepOnly?: boolean;
  readonly Module?: GoModule;
  readonly GoFiles?: readonly string[];
  readonly IgnoredGoFiles?: readonly string[];
  readonly EmbedFiles?: readonly string[];
  readonly Imports?: readonly string[];
  readonly Error?: { readonly Err: string } | undefined;
  /** The ignored files that Orrery adds to the build. */
  readonly linuxFiles?: readonly string[];
}

const FIELDS = 'ImportPath,Name,Dir,Standard,DepOnly,Module,GoFiles,IgnoredGoFiles,EmbedFiles,Imports,Error';

/** Returns the packages outside the standard library, or none if Go cannot load the module. The build then says why. */
export function listPackages(toolchain: Toolchain, folder: string, args: readonly string[]): GoPackage[] {
  const { ok, stdout } = runGo(toolchain, folder, ['list', '-e', '-deps', `-json=${FIELDS}`, ...args]);
  if (!ok) return [];
  const packages = JSON.parse(`[${stdout.replaceAll(/^\}\r?\n\{/gm, '},{')}]`) as GoPackage[];
  return packages.filter(({ Standard }) => Standard !== true);
}
