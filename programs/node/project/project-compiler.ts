/**
 * Compiles TypeScript with the project's own `typescript` package. Unlike esbuild, it knows the types of other files,
 * which decorator metadata, ambient const enums and re-exported types need. It does not report type errors.
 */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { VERSION } from '../../../sim/index.ts';
import { isInPackages } from '../../os/base/host-paths.ts';
import { CompilerCache, type CompilerFiles, type Output } from './compiler-cache.ts';
import { cached, hostFiles } from './file-view.ts';
import { nestPluginsOf, type NestPlugin } from './nest-plugins.ts';
import type { Tsconfig } from './tsconfig.ts';

type Options = Readonly<Record<string, unknown>>;

interface Diagnostic {
  readonly messageText: unknown;
  readonly start?: number;
}

interface TypedProgram {
  getSourceFile(file: string): object | undefined;
  getSyntacticDiagnostics(source: object): readonly Diagnostic[];
  emit(source: object, write: (name: string, text: string) => void, ...rest: unknown[]): unknown;
}

interface CompilerHost extends CompilerFiles {
  getSourceFile(file: string, how: { readonly impliedNodeFormat?: number }, ...rest: unknown[]): unknown;
}

/** The part of the API of TypeScript 4 to 6 that is used here. */
export interface TypeScript {
  readonly version: string;
  readonly sys: object;
  readonly ModuleKind: Readonly<Record<string, number>>;
  readonly ModuleResolutionKind: Readonly<Record<string, number>>;
  readonly ScriptTarget: Readonly<Record<string, number>>;
  getParsedCommandLineOfConfigFile(
    path: string,
    more: Options,
    host: object,
  ): { options: Options; fileNames: string[] };
  createDocumentRegistry(): { getKeyForCompilationSettings(options: Options): string };
  createCompilerHost(options: Options): CompilerHost;
  createProgram(roots: readonly string[], options: Options, host: CompilerHost): TypedProgram;
  transpileModule(
    text: string,
    options: object,
  ): { outputText: string; sourceMapText?: string; diagnostics?: readonly Diagnostic[] };
  flattenDiagnosticMessageText(text: unknown, newLine: string): string;
}

const installed = new Map<string, TypeScript | undefined>();

/** Returns the compiler that a project has installed, unless it lacks this API, as TypeScript 7 does. */
export const typeScriptOf = ({ path }: Tsconfig): TypeScript | undefined =>
  cached(installed, dirname(path), () => {
    try {
      const found = createRequire(path)('typescript') as Partial<TypeScript>;
      return found.createProgram === undefined ? undefined : (found as TypeScript);
    } catch {
      return undefined;
    }
  });

/** These options make the compiler emit exactly one JavaScript file and one source map per source file. */
const ONLY_JAVASCRIPT: Options = {
  noEmit: false,
  noEmitOnError: false,
  emitDeclarationOnly: false,
  outFile: undefined,
  noCheck: true,
  declaration: false,
  declarationMap: false,
  composite: false,
  incremental: false,
  sourceMap: true,
  inlineSourceMap: false,
  inlineSources: false,
  // A file that is compiled without types refers to const enums at run time.
  preserveConstEnums: true,
  // Global types do not change the output, and parsing them takes long.
  types: [],
};

const withoutMapUrl = (code: string): string => code.replace(/\/\/# sourceMappingURL=.*$/, '');

/** The syntax trees of each compiler. The services of a monorepo share most of theirs, the declarations of packages. */
const parsedFiles = new Map<TypeScript, Map<string, unknown>>();
const programs = new Map<ProjectCompiler, TypedProgram>();
let hasCompiled = false;
/** The digests of the compilers' reads. As with modules, a thread reads each file once. */
const digests = new Map<string, string>();

/**
 * Call it after each run. Frees the syntax trees and types after a run that has compiled nothing. They take hundreds of
 * megabytes, which each garbage collection would have to visit.
 */
export function releaseIdleCompilers(): void {
  if (!hasCompiled) for (const kept of [parsedFiles, programs]) kept.clear();
  hasCompiled = false;
}

/** Compiles the files of one tsconfig.json to one module format. */
export class ProjectCompiler {
  private readonly ts: TypeScript;
  private readonly options: Options;
  private readonly cache: CompilerCache;
  private readonly files: readonly string[];
  private readonly host: CompilerHost;
  private readonly plugins: readonly NestPlugin[];
  private readonly roots = new Set<string>();
  private entry: string | undefined;

  constructor(ts: TypeScript, { path }: Tsconfig, isModule: boolean) {
    const reading = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: () => undefined };
    const { options, fileNames } = ts.getParsedCommandLineOfConfigFile(path, {}, reading);
    this.ts = ts;
    this.plugins = nestPluginsOf(path);
    this.files = fileNames;
    this.options = { ...options, ...ONLY_JAVASCRIPT, ...outputOptions(ts, options, isModule) };
    const host = ts.createCompilerHost(this.options);
    const { readFile } = host;
    host.readFile = (file) => {
      // A file with only types can change the output, so it is an input of a set-up step.
      if (!isInPackages(file) && hostFiles.isFile(file)) hostFiles.read(file);
      return readFile(file);
    };
    this.cache = new CompilerCache(
      [VERSION, ts.version, this.options, fileNames, this.plugins.map(({ id }) => id)],
      host,
      digests,
    );
    const settings = ts.createDocumentRegistry().getKeyForCompilationSettings(this.options);
    const getSourceFile: CompilerHost['getSourceFile'] = (file, how, ...rest) => {
      const scope = isInPackages(file) ? `${settings} ${how.impliedNodeFormat}` : `${isModule} ${path}`;
      const parsed = cached(parsedFiles, ts, () => new Map<string, unknown>());
      const source = cached(parsed, `${scope}\0${file}`, () => host.getSourceFile(file, how, ...rest));
      // The file is an input of this project, even if another one has parsed it.
      this.cache.dependOn(file);
      return source;
    };
    this.host = { ...host, getSourceFile };
  }

  /** Compiles a file of the host, using the types of the files that it imports. */
  withTypes(text: string, file: string): Output {
    this.entry ??= file;
    return this.cache.outputOf(file, text, () => this.emit(text, file));
  }

  private emit(text: string, file: string): Output {
    hasCompiled = true;
    // The entry file's imports can declare global types, even if its own output was cached.
    this.programWith(this.entry ?? file);
    const program = this.programWith(file);
    const source = program.getSourceFile(file);
    if (source === undefined) return this.alone(text, file);
    this.assertParsed(program.getSyntacticDiagnostics(source), text, file);
    const output = { code: '', map: '' };
    const write = (name: string, emitted: string): void => {
      if (name.endsWith('.map')) output.map = emitted;
      else output.code = withoutMapUrl(emitted);
    };
    program.emit(source, write, undefined, false, {
      before: this.plugins.map((plugin) => plugin.transformer(program)),
    });
    return output.map === '' ? this.alone(text, file) : output;
  }

  /** Compiles a file without looking at any other. */
  alone(text: string, file: string): Output {
    const options = { fileName: file, compilerOptions: this.options, reportDiagnostics: true };
    const { outputText, sourceMapText = '', diagnostics = [] } = this.ts.transpileModule(text, options);
    this.assertParsed(diagnostics, text, file);
    return { code: withoutMapUrl(outputText), map: sourceMapText };
  }

  /** The entry file usually imports all others. If it does not, all of the project's files are added at once. */
  private programWith(file: string): TypedProgram {
    const known = programs.get(this);
    if (known?.getSourceFile(file) !== undefined) return known;
    // A program that has been released is created again with the same roots.
    if (known !== undefined || this.roots.size === 0) {
      const more = known === undefined ? this.files.filter((name) => /\.d\.[cm]?ts$/.test(name)) : this.files;
      for (const root of [file, ...more]) this.roots.add(root);
    }
    const program = this.ts.createProgram([...this.roots], this.options, this.host);
    programs.set(this, program);
    return program;
  }

  private assertParsed(diagnostics: readonly Diagnostic[], text: string, file: string): void {
    // A diagnostic without a position is about the options.
    const first = diagnostics.find(({ start }) => start !== undefined);
    if (first === undefined) return;
    const line = text.slice(0, first.start).split('\n').length;
    throw new SyntaxError(`${file}:${line}: ${this.ts.flattenDiagnosticMessageText(first.messageText, ' ')}`);
  }
}

function outputOptions(
  { ModuleKind, ModuleResolutionKind, ScriptTarget }: TypeScript,
  given: Options,
  isModule: boolean,
): Options {
  const module = Number(given['module']);
  const followsNode = module >= Number(ModuleKind['Node16']) && module <= Number(ModuleKind['NodeNext']);
  // With a later target, TypeScript would leave decorators, which Node lacks.
  const newest = ScriptTarget['ES2022'] ?? Number(ScriptTarget['ES2020']);
  const target = Math.min(Number(given['target'] ?? (followsNode ? newest : ScriptTarget['ES2020'])), newest);
  if (!isModule) return { target, module: followsNode ? module : ModuleKind['CommonJS'] };
  const moduleResolution = ModuleResolutionKind['Bundler'] ?? ModuleResolutionKind['NodeJs'];
  return { target, module: ModuleKind['ESNext'], moduleResolution };
}
