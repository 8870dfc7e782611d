/**
 * Scenarios by name or by path. Names of the user's project go before those of bundled scenarios, where a command asks for them.
 *
 * A user's own file, TypeScript or JavaScript, is bundled and imported from a temporary place; `orrery` itself stays outside
 * the bundle and is this very instance, so that it works from any folder without an installation beside it.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { ConfigError, nearest, type Scenario } from '../../sim/index.ts';
import { bundler } from './bundler.ts';
import { decodedText } from './encoding-plugin.ts';
import { inPackage } from '../host/package-paths.ts';
import { DOORS, hasPrograms, inFolder, throughDoors } from './entry-points.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { withoutExit } from '../host/host-guard.ts';
import { wantNodeFlags } from '../host/node-flags.ts';
import { documentModules, isDocument, readDesign } from './yaml-designs.ts';
import { singleScenario } from './single-scenario.ts';
import { terminalOf } from '../host/terminal.ts';

export interface LoadedScenario {
  readonly scenario: Scenario;
  /** Absolute path of the user's file; absent for a bundled scenario. */
  readonly file?: string;
  /** That file as it was named. */
  readonly given?: string;
  /** The file holds others too: a command names this one `file#name`. */
  readonly isOneOfMany?: boolean;
  /** Digest of the bundled code, the same in any folder. */
  readonly code?: string;
  /** The bundled code itself, for other threads: they must not see what the file has become since. */
  readonly bundle?: string;
  /** Absolute paths of what the bundled code was made of. */
  readonly inputs?: readonly string[];
  /** What its pages need beside the part of the simulator that all have, where pages are to be written (page-engine.ts). */
  readonly pageScript?: string;
}

const EXTENSIONS = ['.ts', '.mts', '.js', '.mjs'];

/** The file that a word names, and which of its scenarios; undefined: the word is a name. */
export function placeIn(word: string): { readonly path: string; readonly name?: string } | undefined {
  const [, path = word, name] = existsSync(word) ? [] : (/^(.*)#([^#]*)$/.exec(word) ?? []);
  if (!EXTENSIONS.includes(extname(path)) && !isDocument(path) && !/[\\/]/.test(word)) return undefined;
  return name === undefined ? { path } : { path, name };
}

/** Loaded when a name asks for them: they and all models take longer to load than a run of a user's own file. */
const bundledScenarios = async (): Promise<readonly Scenario[]> => (await import('../../scenarios/index.ts')).scenarios;

/** Scenarios that go by their names before the bundled ones do. */
export interface OwnScenarios {
  /** Asked when a name is looked for. Files that cannot be loaded are no reason to refuse the others. */
  readonly load: () => Promise<{ readonly loaded: readonly LoadedScenario[]; readonly failures: readonly Error[] }>;
  /** Tells what is hidden, or could not be looked at. */
  readonly tell: (line: string) => void;
}

const ownScenarios = new AsyncLocalStorage<OwnScenarios | undefined>();

/** Does `work`, in which the names of these scenarios go before those of the bundled ones; undefined: only bundled ones have names. */
export const withOwnScenarios = <T>(own: OwnScenarios | undefined, work: () => T): T => ownScenarios.run(own, work);

/** The scenarios that the words name: bundled names, `*` patterns, paths, `path#name` for one of a file's. No words: every bundled one. */
export async function resolveScenarios(words: readonly string[]): Promise<LoadedScenario[]> {
  // The registry holds none of its own: `scenarios/*.ts` means the files beside it.
  const named = words.filter((word) => resolve(word) !== inPackage('scenarios/index.ts'));
  if (named.length === 0) return (await bundledScenarios()).map((scenario) => ({ scenario }));
  const found: LoadedScenario[] = [];
  for (const word of named) {
    for (const loaded of placeIn(word) === undefined ? await byName(word) : await byPath(word)) {
      if (!found.some((one) => isSame(one, loaded))) found.push(loaded);
    }
  }
  return found;
}

/** A bundled scenario can have been loaded alone and with all others. */
const isSame = (a: LoadedScenario, b: LoadedScenario): boolean =>
  a.scenario === b.scenario || (!a.bundle && !b.bundle && a.scenario.name === b.scenario.name);

async function byPath(word: string): Promise<LoadedScenario[]> {
  const { path, name } = placeIn(word) ?? { path: word };
  const instead = existsSync(path) ? undefined : await bundledInstead(path);
  const loaded = instead === undefined ? await loadFile(path) : [instead];
  if (name === undefined) return loaded;
  const one = loaded.filter(({ scenario }) => scenario.name === name);
  if (one.length > 0) return one;
  throw new ConfigError('scenario', word, `after # one of ${loaded.map(({ scenario }) => scenario.name).join(', ')}`);
}

/**
 * The bundled scenario with the name of a file that is not there, if there is one: a file can hold several, and one may have been moved
 * since its path was written down. Says so on stderr.
 */
export async function bundledInstead(path: string): Promise<LoadedScenario | undefined> {
  const name = nameIn(path);
  const scenario = (await bundledScenarios()).find((one) => one.name === name);
  if (scenario === undefined) return undefined;
  terminalOf(process, process.argv).err(`there is no file ${path}: this is the bundled scenario ${name}`);
  return { scenario };
}

/** `scenarios/split-brain.ts` → `split-brain`. */
export const nameIn = (path: string): string => basename(path, EXTENSIONS.includes(extname(path)) ? extname(path) : '');

async function byName(word: string): Promise<readonly LoadedScenario[]> {
  const single = await singleScenario(word);
  const bundled = (single ? [single] : await bundledScenarios()).map((scenario): LoadedScenario => ({ scenario }));
  const own = ownScenarios.getStore();
  const { loaded, failures } = (await own?.load()) ?? { loaded: [], failures: [] };
  const [mine, theirs] = [loaded, bundled].map((all) => all.filter(({ scenario }) => isNamed(scenario, word)));
  if (mine?.length) {
    if (theirs?.length) own?.tell(`${word} names the project’s own here; --bundled asks for the bundled`);
    return mine;
  }
  const untold = failures.map(({ message }) => message);
  if (theirs?.length) {
    for (const message of untold) own?.tell(`warning: ${message}`);
    return theirs;
  }
  if (untold.length > 0) throw new Exit(ExitCode.usage, untold.join('\n'));
  if (word.includes('*'))
    throw new Exit(ExitCode.nothingMatched, `no scenario matches ${word}; orrery list shows them`);
  const meant = nearest(
    word,
    [...loaded, ...bundled].map(({ scenario }) => scenario.name),
  );
  if (existsSync(word))
    throw new Exit(
      ExitCode.usage,
      `${word} is no scenario file: these end with ${[...EXTENSIONS, '.yaml'].join(', ')}`,
    );
  const hint = meant === undefined ? 'orrery list shows them; a file is named by its path' : `did you mean ${meant}?`;
  throw new Exit(ExitCode.usage, `there is no scenario ${JSON.stringify(word)}: ${hint}`);
}

/** `*` stands for any letters. */
function isNamed({ name }: Scenario, word: string): boolean {
  if (!word.includes('*')) return name === word;
  return new RegExp(`^${word.replace(/[.+?^${}()|[\]\\]/g, '\\$&').replaceAll('*', '.*')}$`).test(name);
}

/** Loads a user's scenario file. Its default export is a scenario or a list of them. */
export async function loadFile(path: string): Promise<LoadedScenario[]> {
  const file = resolve(path);
  if (!existsSync(file)) throw new ConfigError('scenario file', path, 'an existing file');
  // Told all at once, under the name that it was given; the bundler would tell it in its own way.
  if (isDocument(file)) await readDesign(file, path);
  const { bundle, inputs } = await bundleOf(file);
  return (await loadBundle(bundle, path)).map((one) => ({ ...one, inputs }));
}

/** The default export of a user's file that holds no scenario. */
export const importFile = async (path: string): Promise<unknown> =>
  importCode((await bundleOf(resolve(path))).bundle, path);

/** Loads what `loadFile` has bundled. */
export async function loadBundle(bundle: string, path: string): Promise<LoadedScenario[]> {
  const file = resolve(path);
  const { createHash } = await import('node:crypto');
  const code = createHash('sha256').update(placeless(bundle)).digest('hex').slice(0, 16);
  const exported = await importCode(bundle, path);
  const list = Array.isArray(exported) ? (exported as unknown[]) : [exported];
  if (list.length === 0) throw new ConfigError(`${path}: default export`, exported, 'at least one scenario');
  const isOneOfMany = list.length > 1;
  const origin = { file, given: path, code, bundle, ...(isOneOfMany ? { isOneOfMany } : {}) };
  return list.map((scenario) => ({ scenario: checkScenario(scenario, path), ...origin }));
}

/** Without the map, and without the place where this instance of Orrery lies. */
function placeless(bundle: string): string {
  let text = bundle.replace(/\n\/\/# sourceMappingURL=.*\n?$/, '');
  for (const { name, url } of DOORS) text = text.replaceAll(JSON.stringify(url), JSON.stringify(name));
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
    throw new ConfigError(`${path}: default export`, value, 'a scenario made with defineScenario, or a list of them');
  }
  return scenario as Scenario;
}

async function bundleOf(file: string): Promise<{ readonly bundle: string; readonly inputs: readonly string[] }> {
  const esbuild = bundler();
  try {
    const built = await esbuild.build({
      // Names of files in the bundle are relative to it.
      absWorkingDir: dirname(file),
      entryPoints: [file],
      bundle: true,
      write: false,
      metafile: true,
      format: 'esm',
      platform: 'neutral',
      mainFields: ['module', 'main'],
      target: 'node20',
      logLevel: 'silent',
      // So that an error in the user's code names the user's own line.
      sourcemap: 'inline',
      sourcesContent: false,
      outfile: join(dirname(file), 'scenario.mjs'),
      sourceRoot: pathToFileURL(`${dirname(file)}/`).href,
      plugins: [throughDoors, documentModules, decodedText],
    });
    const inputs = Object.keys(built.metafile.inputs).map((path) => resolve(dirname(file), path));
    return { bundle: built.outputFiles[0]?.text ?? '', inputs };
  } catch (error) {
    const [first] =
      (error as { errors?: { text: string; location?: { file: string; line: number; column: number } | null }[] })
        .errors ?? [];
    const at = first?.location;
    const place = at ? `${resolve(dirname(file), at.file)}:${at.line}:${at.column + 1}` : file;
    throw new Exit(ExitCode.usage, `${place}: ${first?.text ?? (error as Error).message}`);
  }
}

async function importCode(code: string, path: string): Promise<unknown> {
  if (hasPrograms(code)) await wantNodeFlags();
  const folder = mkdtempSync(join(tmpdir(), 'orrery-'));
  try {
    const module = join(folder, 'scenario.mjs');
    writeFileSync(module, inFolder(code, dirname(resolve(path))));
    process.setSourceMapsEnabled(true);
    const loaded = (await withoutExit(() => import(pathToFileURL(module).href))) as { default?: unknown };
    return loaded.default;
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    throw new Exit(
      ExitCode.usage,
      `${path}: ${(error as Error | null | undefined)?.message ?? `it threw ${inspect(error)}`}`,
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
