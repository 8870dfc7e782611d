/** Compiles a TypeScript file as the project's own tools would. Types are not checked. */
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname } from 'node:path';
import { nodeRequire } from '../realm/internals.ts';
import { cached, hostFiles } from './file-view.ts';
import type { MachineView } from './machine-view.ts';
import { ProjectCompiler, typeScriptOf } from './project-compiler.ts';
import { tsconfigFor, type Tsconfig } from './tsconfig.ts';
import { asHost } from '../../os/base/as-host.ts';

export interface TypeScriptSettings {
  /** The tool with which the project runs its TypeScript files, if the command names one. */
  readonly runner: 'tsx' | 'ts-node' | undefined;
  /** The path of the tsconfig file that the command names. */
  readonly tsconfig: string | undefined;
}

const MODULE_SYNTAX =
  /^\s*(import\s*[{*'"]|import\s+(?!\w+\s*=)\w|export\s+(default|const|let|var|function|class|abstract|async|type|interface|enum)|export\s*[{*])/m;
const ONLY_IN_MODULES = /\bimport\.meta\b|^(?:(?:export )?(?:const|let|var) [^\n=]*=\s*|for )?await[\s(]/m;
const ONLY_IN_COMMONJS = /(?<![.\w])(?:__dirname|__filename|require\s*\(|require\.main|module\.exports)/;

/** Whether a TypeScript file runs as an ES module. */
export function isTypeScriptModule(files: MachineView, file: string, settings: TypeScriptSettings): boolean {
  if (/\.[cm]ts$/.test(file)) return file.endsWith('.mts');
  const type = files.scope(dirname(file))?.type;
  if (type === 'module' || type === 'commonjs') return type === 'module';
  const text = files.read(file).replace(/^\s*(?:\/\/|\/?\*).*$/gm, '');
  if (ONLY_IN_MODULES.test(text)) return true;
  const module = tsconfigFor(files.mounts.toHost(file), settings.tsconfig)?.options.module ?? '';
  if (settings.runner !== undefined || /^(commonjs|node)/i.test(module)) return false;
  return MODULE_SYNTAX.test(text) && !ONLY_IN_COMMONJS.test(text);
}

interface Compilation {
  readonly text: string;
  readonly file: string;
  readonly isModule: boolean;
  /** Set to get the source map instead of the code. */
  readonly wantsMap?: true;
}

/** Returns the JavaScript for a TypeScript file. */
export function compileTypeScript(source: Compilation, settings: TypeScriptSettings): string {
  const config = tsconfigFor(source.file, settings.tsconfig);
  return asHost(() => (config && withProjectCompiler(source, config, settings)) ?? withEsbuild(source, config));
}

/** Compiles a file again, and returns the source map of its JavaScript. */
export const sourceMapOf = (source: Compilation, settings: TypeScriptSettings): SourceMap =>
  new SourceMap(JSON.parse(compileTypeScript({ ...source, wantsMap: true }, settings)) as SourceMapPayload);

const compilers = new Map<string, ProjectCompiler>();

/** Returns undefined if esbuild gives the same result, or if the project has no compiler. */
function withProjectCompiler(
  source: Compilation,
  config: Tsconfig,
  { runner }: TypeScriptSettings,
): string | undefined {
  const { text, file, isModule } = source;
  const { emitDecoratorMetadata, experimentalDecorators, isolatedModules, verbatimModuleSyntax } = config.options;
  const hasMetadata = emitDecoratorMetadata === true && experimentalDecorators === true;
  const needsTypes = hasMetadata || !(isolatedModules === true || verbatimModuleSyntax === true);
  // The compiler's CommonJS differs from esbuild's in circular imports and in `import * as`. tsx is based on esbuild.
  if (!hasMetadata && (runner === 'tsx' || (isModule && !needsTypes))) return undefined;
  const ts = typeScriptOf(config);
  if (ts === undefined) {
    if (!hasMetadata || runner === 'tsx' || !/^\s*@\w/m.test(text)) return undefined;
    const advice = 'Install typescript 5 or 6 in the project, or build the project first and run its output.';
    throw new Error(`${config.path} sets emitDecoratorMetadata, which needs the TypeScript compiler API. ${advice}`);
  }
  const compiler = cached(compilers, `${isModule} ${config.path}`, () => new ProjectCompiler(ts, config, isModule));
  const isOnHost = hostFiles.isFile(file) && hostFiles.read(file) === text;
  const { code, map } = needsTypes && isOnHost ? compiler.withTypes(text, file) : compiler.alone(text, file);
  return source.wantsMap === true ? map : code;
}

interface Esbuild {
  transformSync(text: string, options: object): { readonly code: string; readonly map: string };
}

interface EsbuildFailure {
  readonly errors?: readonly { readonly text: string; readonly location: { readonly line: number } | null }[];
}

function withEsbuild({ text, file, isModule, wantsMap }: Compilation, config: Tsconfig | undefined): string {
  try {
    const { code, map } = (nodeRequire('esbuild') as Esbuild).transformSync(text, {
      loader: file.endsWith('x') ? 'tsx' : 'ts',
      format: isModule ? 'esm' : 'cjs',
      // This platform annotates CommonJS output with its export names, so that ES modules can import them.
      platform: 'node',
      target: 'node26',
      keepNames: config?.options.experimentalDecorators === true,
      sourcefile: file,
      sourcemap: wantsMap === true,
      tsconfigRaw: { compilerOptions: config?.options ?? {} },
    });
    return wantsMap === true ? map : code;
  } catch (error) {
    const [first] = (error as EsbuildFailure).errors ?? [];
    throw first === undefined ? error : new SyntaxError(`${file}:${first.location?.line ?? 1}: ${first.text}`);
  }
}
