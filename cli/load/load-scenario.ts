/**
 * Loads scenarios by name or path. If the command enables it, the project's scenario names take precedence over bundled
 * ones.
 *
 * A user's TypeScript or JavaScript file is bundled and imported from a temporary folder. `orrery` stays external and
 * resolves to this instance, so the file works in any folder without a local installation.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { bundleOptions, firstProblem } from '../../sim/async/bundling.ts';
import { matchesWildcards } from '../../sim/base/text.ts';
import { ConfigError, textDigest, type Scenario } from '../../sim/internal.ts';
import { digestedText } from '../../sim/migration/index.ts';
import { watchLastingState } from '../../sim/run/lasting-state.ts';
import { watchSharedMemory } from '../../sim/run/reject-shared-memory.ts';
import { withWorld } from '../../sim/run/with-world.ts';
import type { ActorWarning } from '../../sim/world/guards/actor-warning.ts';
import { accepting, acceptingBundled, withAcceptedComment, withoutAcceptedComment } from './accepted-comment.ts';
import { bundler } from './bundler.ts';
import { classicFile } from './classic-designs.ts';
import { COMMONJS_VARIABLES, withCommonJsVariables } from './commonjs-variables.ts';
import { DataFiles, IMPORT_META, importMetaPlugin, OWN_FOLDER } from './data-files.ts';
import { isMissingFunction, nodeModulesPlugin, withModuleAdvice } from './node-modules.ts';
import { wasmPlugin } from './wasm-plugin.ts';
import { designBundle, designJsonIn, scenarioOfJson } from './design-bundle.ts';
import { encodingPlugin } from './encoding-plugin.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import { ENTRY_POINTS, inFolder, entryPointPlugin, withEntryNames, withRunningEngine } from './entry-points.ts';
import { noteUsedFiles } from '../host/caller.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { withoutExit } from '../host/host-guard.ts';
import { ensureNodeFlags } from '../host/node-flags.ts';
import { yamlDesignPlugin, readDesign } from './yaml-designs.ts';
import { isYamlFile, isComposeFile, hasPrograms, type LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { withSimulatedHost } from './loading-host.ts';
import { singleScenario } from './single-scenario.ts';
import { terminalOf } from '../host/terminal.ts';
import { unusedFlows } from './unused-flows.ts';
import { secretsOfBundle, secretsOfFile, withSecrets } from '../../harness/load/secrets.ts';
import { type Secret } from '../../sim/secrets/values.ts';

const EXTENSIONS = ['.ts', '.mts', '.js', '.mjs'];

/** Parses `path` or `path#name`. Returns undefined if the argument is a scenario name. */
export function parseFileArgument(word: string): { readonly path: string; readonly name?: string } | undefined {
  const [, path = word, name] = existsSync(word) ? [] : (/^(.*)#([^#]*)$/.exec(word) ?? []);
  if (!EXTENSIONS.includes(extname(path)) && !isYamlFile(path) && !/[\\/]/.test(word)) return undefined;
  return name === undefined ? { path } : { path, name };
}

/**
 * Loads the bundled scenarios on demand. With all their models, they take longer to load than a typical user's scenario
 * takes to run.
 */
const bundledScenarios = async (): Promise<readonly Scenario[]> =>
  (await import('./bundled-scenarios.ts')).allScenarios;

/** The scenarios whose names take precedence over the bundled ones. */
export interface ProjectScenarios {
  /** Called when a name is looked up. A file that fails to load does not block the others. */
  readonly load: () => Promise<{ readonly loaded: readonly LoadedScenario[]; readonly failures: readonly Error[] }>;
  /** Reports a shadowed name or a file that failed to load. */
  readonly notify: (line: string) => void;
}

const ownScenarios = new AsyncLocalStorage<ProjectScenarios | undefined>();

/**
 * Runs `work` with these scenarios taking precedence over the bundled ones. With undefined, names refer only to bundled
 * scenarios.
 */
export const withProjectScenarios = <T>(own: ProjectScenarios | undefined, work: () => T): T =>
  ownScenarios.run(own, work);

/**
 * Resolves names, `*` patterns, paths and `path#name` to scenarios. Without arguments, returns all bundled scenarios.
 * With `onInvalid`, a file that fails to load does not block the others.
 */
export async function resolveScenarios(
  words: readonly string[],
  onInvalid?: (word: string, error: unknown) => void,
): Promise<LoadedScenario[]> {
  // Skip the registry, which defines no scenario, so that `scenarios/*.ts` works.
  const named = words.filter((word) => resolve(word) !== inPackage('scenarios/index.ts'));
  if (named.length === 0) return (await bundledScenarios()).map((scenario) => ({ scenario }));
  const found: LoadedScenario[] = [];
  for (const word of named.map((given) => classicFile(given) ?? given)) {
    const skip = (error: unknown): readonly LoadedScenario[] => {
      if (onInvalid === undefined) throw error;
      onInvalid(word, error);
      return [];
    };
    for (const loaded of await (parseFileArgument(word) === undefined ? byName(word) : byPath(word).catch(skip))) {
      if (!found.some((one) => isSame(one, loaded))) found.push(loaded);
    }
  }
  return found;
}

/** A bundled scenario may have been loaded twice: alone and with all the others. */
const isSame = (a: LoadedScenario, b: LoadedScenario): boolean =>
  a.scenario === b.scenario || (!a.bundle && !b.bundle && a.scenario.name === b.scenario.name);

async function byPath(word: string): Promise<LoadedScenario[]> {
  const { path, name } = parseFileArgument(word) ?? { path: word };
  const instead = existsSync(path) ? [] : await bundledFallback(path);
  const loaded = instead.length === 0 ? await loadFile(path) : instead;
  if (name === undefined) return loaded;
  const one = loaded.filter(({ scenario }) => scenario.name === name);
  if (one.length > 0) return one;
  throw new ConfigError(
    'scenario',
    word,
    `a name after #, one of ${loaded.map(({ scenario }) => scenario.name).join(', ')}`,
  );
}

/** Falls back to the bundled scenario that a missing file stands for, if there is one, and reports that on stderr. */
export async function bundledFallback(path: string, name = nameIn(path)): Promise<LoadedScenario[]> {
  const scenario = (await bundledScenarios()).find((one) => one.name === name);
  if (scenario === undefined) return [];
  terminalOf(process, process.argv).err(`${path} does not exist; using the bundled scenario ${name}`);
  return [{ scenario }];
}

/** `scenarios/split-brain.ts` → `split-brain`. */
export const nameIn = (path: string): string => basename(path, EXTENSIONS.includes(extname(path)) ? extname(path) : '');

async function byName(word: string): Promise<readonly LoadedScenario[]> {
  const single = await singleScenario(word);
  const bundled = (single ? [single] : await bundledScenarios()).map((scenario): LoadedScenario => ({ scenario }));
  const own = ownScenarios.getStore();
  const { loaded, failures } = (await own?.load()) ?? { loaded: [], failures: [] };
  const mine = loaded.filter(({ scenario }) => matchesWildcards(scenario.name, word));
  const theirs = bundled.filter(({ scenario }) => matchesWildcards(scenario.name, word));
  if (mine.length > 0) {
    if (theirs.length > 0) own?.notify(`using the project’s scenario ${word}; pass --bundled for the bundled one`);
    return mine;
  }
  const unreported = failures.map(({ message }) => message);
  if (theirs.length > 0) {
    for (const message of unreported) own?.notify(`warning: ${message}`);
    return acceptingBundled(theirs);
  }
  if (unreported.length > 0) throw new Exit(ExitCode.usage, unreported.join('\n'));
  if (word.includes('*')) throw new Exit(ExitCode.nothingMatched, `no scenario matches ${word}; see orrery list`);
  if (existsSync(word))
    throw new Exit(
      ExitCode.usage,
      `${word} is not a scenario file; expected one of the extensions ${[...EXTENSIONS, '.yaml'].join(', ')}`,
    );
  const { suggestScenarios } = await import('./suggest-scenarios.ts');
  const hint = suggestScenarios(
    word,
    [...loaded, ...bundled].map(({ scenario }) => scenario),
  );
  throw new Exit(ExitCode.usage, `unknown scenario ${JSON.stringify(word)}: ${hint}`);
}

/** Loads a user's scenario file. Its default export is a scenario or a list of them. */
export async function loadFile(path: string): Promise<LoadedScenario[]> {
  const file = resolve(path);
  if (!existsSync(file)) throw new ConfigError('scenario file', path, 'an existing file');
  if (isComposeFile(path)) return loadCompose(path);
  // Validate first, to report all problems under the path as typed. esbuild would use its own format.
  const design = isYamlFile(file) ? await readDesign(file, path) : undefined;
  const isData = design !== undefined && Object.keys(design.uses).length === 0;
  const { bundle, inputs } = isData ? { bundle: designBundle(design), inputs: [file] } : await bundleOf(file);
  noteUsedFiles(inputs);
  const loaded = await loadBundle(await withAcceptedComment(bundle, file), path);
  return loaded.map((one) => ({ ...one, inputs: [...inputs, ...(one.inputs ?? [])] }));
}

/** Loads the scenario that `init --from` would write next to the file. */
async function loadCompose(path: string): Promise<LoadedScenario[]> {
  await ensureNodeFlags();
  const { plan, text, files } = (await import('../compose/read-plan.ts')).composeScenario(resolve(path));
  const { bundle } = await bundleOf(resolve(path), text);
  const loaded = await loadBundle(await withAcceptedComment(bundle, resolve(path)), path);
  return loaded.map((one) => ({ ...one, inputs: files, compose: plan }));
}

/** Returns the default export of a user's file other than a scenario file. */
export const importFile = async (path: string): Promise<unknown> =>
  importCode((await bundleOf(resolve(path))).bundle, path, new DataFiles(dirname(resolve(path))));

/** Loads a bundle that `loadFile` has produced. `executed` is the form of it that runs, which may count its lines. */
export async function loadBundle(bundle: string, path: string, executed = bundle): Promise<LoadedScenario[]> {
  const file = resolve(path);
  const plain = withoutAcceptedComment(bundle);
  const json = designJsonIn(plain);
  const data = new DataFiles(dirname(file));
  const dropped: ActorWarning[] = [];
  const exported = await (json === undefined
    ? importCode(executed, path, data, dropped)
    : loading(path, () => scenarioOfJson(json)));
  const code =
    json === undefined ? await codeDigest(bundle, data) : textDigest(designJsonIn(digestedText(plain)) as string);
  const list = Array.isArray(exported) ? (exported as unknown[]) : [exported];
  if (list.length === 0) throw new ConfigError(`${path}: default export`, exported, 'at least one scenario');
  const inSource = { mistakes: unusedFlows(bundle), gaps: dropped };
  const scenarios = list.map((one) =>
    accepting(
      withSecrets(
        withWorld(data.recordedIn(checkScenario(one, path), bundle), ({ guards }) => (guards.inSource = inSource)),
        secretsTaker(plain, data),
      ),
      bundle,
    ),
  );
  scenarios.forEach(watchLastingState);
  scenarios.forEach(watchSharedMemory);
  const several = list.length > 1 && { namesInFile: scenarios.map(({ name }) => name) };
  return scenarios.map((scenario) => ({ scenario, file, given: path, code, bundle, inputs: data.paths, ...several }));
}

/** Returns a function that returns the secrets of the code once, and those of each data file once it has been read. */
function secretsTaker(bundle: string, { contents }: DataFiles): () => readonly Secret[] {
  let taken = -1;
  return () => {
    const own = taken < 0 ? secretsOfBundle(bundle) : [];
    const files = taken === contents.size ? [] : [...contents].slice(Math.max(0, taken));
    taken = contents.size;
    return [...own, ...files.flatMap(([path, bytes]) => secretsOfFile(path, bytes.toString()))];
  };
}

async function codeDigest(bundle: string, data: DataFiles): Promise<string> {
  const { createHash } = await import('node:crypto');
  return createHash('sha256')
    .update(digestedText(placeless(bundle)) + data.fingerprint)
    .digest('hex')
    .slice(0, 16);
}

/** Removes the source map, the accepted warnings and the location of this Orrery instance from a bundle. */
function placeless(bundle: string): string {
  let text = withoutAcceptedComment(bundle).replace(/\n\/\/# sourceMappingURL=.*\n?$/, '');
  for (const { name, url } of ENTRY_POINTS) text = text.replaceAll(JSON.stringify(url), JSON.stringify(name));
  return text;
}

function checkScenario(value: unknown, path: string): Scenario {
  const scenario = value as Partial<Scenario> | null | undefined;
  if (
    typeof scenario !== 'object' ||
    scenario === null ||
    typeof scenario.build !== 'function' ||
    typeof scenario.checks !== 'function'
  ) {
    throw new ConfigError(
      `${path}: default export`,
      value,
      'a scenario created with defineScenario, or a list of them',
    );
  }
  return scenario as Scenario;
}

/** `contents` is TypeScript that takes the place of the file. */
async function bundleOf(
  file: string,
  contents?: string,
): Promise<{ readonly bundle: string; readonly inputs: readonly string[] }> {
  const esbuild = bundler();
  try {
    const built = await esbuild.build({
      ...bundleOptions(dirname(file)),
      ...(contents === undefined
        ? { entryPoints: [file] }
        : { stdin: { contents, loader: 'ts', resolveDir: dirname(file) }, tsconfigRaw: {} }),
      format: 'esm',
      platform: 'neutral',
      conditions: ['node', 'module-sync'],
      mainFields: ['module', 'main'],
      // The source map lets errors point to the line in the user's file.
      sourcemap: 'inline',
      outfile: join(dirname(file), 'scenario.mjs'),
      sourceRoot: pathToFileURL(`${dirname(file)}/`).href,
      define: contents === undefined ? { ...IMPORT_META, ...COMMONJS_VARIABLES } : OWN_FOLDER,
      plugins: [entryPointPlugin, nodeModulesPlugin, importMetaPlugin, wasmPlugin, yamlDesignPlugin, encodingPlugin],
    });
    const errors = built.warnings.filter(isMissingFunction);
    if (errors.length > 0) throw Object.assign(new Error('a missing function'), { errors });
    const paths = Object.keys(built.metafile.inputs);
    const bundle = withCommonJsVariables(built.outputFiles[0]?.text ?? '', new Set(paths));
    // esbuild appends the attributes of an import to its path.
    return { bundle, inputs: paths.map((path) => resolve(dirname(file), path.replace(/ with \{.*\}$/, ''))) };
  } catch (error) {
    const { path, place, text } = firstProblem(error, file);
    noteUsedFiles([path]);
    throw new Exit(ExitCode.usage, `${place}: ${withModuleAdvice(text)}`);
  }
}

/** Node keeps the modules that a bundle loads at run time, with their variables, and the subscribers of diagnostics channels. */
const LOADS_PAST_BUNDLE = /\bimport\(|\.requireIn\(|\bcreateRequire|diagnostics_channel/;
let hasLoadedPastBundle = false;

/** Returns whether a file that this thread loads again may get modules that it has used before. */
export const mayShareModules = (): boolean => hasLoadedPastBundle;

/** With `dropped`, the code is a scenario, and its top level sees the simulated host. */
async function importCode(code: string, path: string, data: DataFiles, dropped?: ActorWarning[]): Promise<unknown> {
  if (hasPrograms(code)) await ensureNodeFlags();
  hasLoadedPastBundle ||= LOADS_PAST_BUNDLE.test(code);
  const folder = mkdtempSync(join(tmpdir(), 'orrery-'));
  try {
    const load = async (served: string): Promise<unknown> => {
      const module = join(folder, 'scenario.mjs');
      writeFileSync(module, inFolder(withRunningEngine(served, folder), dirname(resolve(path))));
      process.setSourceMapsEnabled(true);
      const evaluate = (): Promise<unknown> => withoutExit(() => import(pathToFileURL(module).href));
      const isSimulated = dropped !== undefined && !hasPrograms(code);
      const loaded = (await (isSimulated ? withSimulatedHost(evaluate, dropped) : evaluate())) as { default?: unknown };
      return loaded.default;
    };
    return await loading(path, () => data.serve(code, load));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Runs `load`, and reports its errors as problems of the user's file. */
async function loading(path: string, load: () => Promise<unknown>): Promise<unknown> {
  try {
    return await load();
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    const message = (error as Error | null | undefined)?.message ?? `it threw ${inspect(error)}`;
    throw new Exit(ExitCode.usage, `${path}: ${withEntryNames(String(message))}`);
  }
}
