/** Validates the options that say how to start a program, and locates its files. */
import { dirname, isAbsolute, posix, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';
import { ConfigError } from '../../../sim/index.ts';
import { invocationOf, type Invocation } from './command.ts';
import { executableAt } from './executable.ts';
import { currentHostFiles, type FileView } from './file-view.ts';
import { CommandError } from './launchers.ts';
import { nodeArgumentsOf, NOT_A_PROGRAM, parseNodeOptions } from './node-options.ts';
import { buildAdvice, isRelative } from './resolver.ts';
import { sourceOfOutput } from './tsconfig.ts';
import { isWasiProgram, wasiStartOf } from './wasi-program.ts';
import { pathFrom } from '../../os/base/host-paths.ts';
import { APP } from '../../os/base/system.ts';
import { copiesFrom, mounted, type Placing, type Start } from './mounted.ts';

export interface StartOptions {
  /**
   * The program's entry file, in JavaScript or TypeScript: a URL, or a path relative to the file that imports `machines`. It can be an
   * executable in `node_modules/.bin`. It can also be a Go package, or a `.wasm` file for WASI preview 1. Specify either `main` or `command`.
   */
  readonly main?: string | URL;
  /**
   * A shell command that starts one Node program, such as `'npm start'` or `'node -r dotenv/config dist/main.js'`. It is
   * interpreted in `cwd`; no real process is started.
   */
  readonly command?: string;
  /**
   * The command-line arguments. They follow those of `command`.
   * @defaultValue `[]`
   */
  readonly args?: readonly string[];
  /**
   * Node's own options, such as `['--import', './tracing.js', '--env-file=.env']`. NODE_OPTIONS in `env` also works.
   * @defaultValue `[]`
   */
  readonly execArgv?: readonly string[];
  /**
   * The environment variables. The host's environment is not inherited. As in a container, `HOME`, `HOSTNAME` and
   * `PATH` have defaults.
   * @defaultValue `{}`
   */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * The working directory, relative to the scenario file.
   * @defaultValue The folder of the nearest package.json above `main`, or with `command` above the scenario file. For
   * Go and WebAssembly, go.mod and Cargo.toml count too.
   */
  readonly cwd?: string;
  /**
   * The path that `cwd` has on the machine of a Node program, like `WORKDIR` in a Dockerfile. The rest of its project
   * lies around it.
   * @defaultValue The project is at `/app`.
   */
  readonly workdir?: string;
  /**
   * Files that exist on the machine's disk from the start, such as a configuration or a certificate. The keys are paths,
   * absolute or relative to `cwd`, and the values are their text.
   * @defaultValue `{}`
   */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * Modules to load instead of others, such as `{ 'node-sass': 'sass', re2: './stubs/re2.js' }`. Each value is the name
   * of a package, or a path relative to the scenario file.
   * @defaultValue `{}`
   */
  readonly alias?: Readonly<Record<string, string>>;
  /** The build tags of a Go package. They replace those of `GOFLAGS`. */
  readonly tags?: readonly string[];
  /**
   * Further files and folders that the program sees, such as `{ '/etc/api': './config' }`. They hide the project's. Each value is
   * relative to the scenario file. Writes never reach the host.
   */
  readonly mounts?: Readonly<Record<string, string>>;
  /**
   * For a program that normally runs on the host beside its containers: the machine behind each TCP port of localhost,
   * such as `{ 5433: 'db:5432' }`. With this option, other machines also reach a server that listens only on localhost.
   */
  readonly hostPorts?: Readonly<Record<number, string>>;
}

/**
 * `where` is the place of the options for error messages, and `folder` is the folder of the scenario file.
 * @throws ConfigError if an option is invalid.
 */
export function startOf(given: StartOptions, where: string, folder: string): Start {
  checkTypes(given, where);
  const { hostPorts } = given;
  return { ...locate(given, where, folder), ...(hostPorts && { hostPorts }) };
}

function locate(given: StartOptions, where: string, folder: string): Start {
  // A test may create a project after an earlier run has looked for it.
  const view = currentHostFiles();
  const seenFrom = view.real(folder);
  const path = given.main === undefined ? undefined : pathOf(given.main, seenFrom);
  if (path !== undefined && isWasiProgram(path, view))
    return startOfWasi(view.real(path), given, where, seenFrom, view);
  if (given.tags !== undefined)
    throw new ConfigError(`${where}.tags`, given.tags, 'no value, because the option is not for Node programs');
  const { workdir } = given;
  const copies = copiesFrom(given.mounts ?? {}, where, seenFrom, view);
  const early = { ...mountedEnvFiles(copies, workdir ?? APP, view), ...given.files };
  const invoked =
    given.command === undefined
      ? invocationOfMain(given, seenFrom, view)
      : invocationOfCommand({ ...given, files: early }, where, seenFrom, view);
  const cwd = view.real(invoked.cwd);
  const files = Object.fromEntries(Object.entries(early).map(([path, text]) => [resolve(cwd, path), text]));
  const entry = Object.hasOwn(files, invoked.main)
    ? { main: invoked.main, env: {} }
    : entryOf(invoked.main, given, where, view);
  const isOfProject = given.command !== undefined || BIN.test(invoked.main);
  const root = isOfProject ? (view.scope(cwd)?.folder ?? cwd) : rootOf(entry.main, view);
  const execArgv = [...(given.execArgv ?? []), ...invoked.execArgv];
  const read = (file: string): string | undefined => files[file] ?? (view.isFile(file) ? view.read(file) : undefined);
  const env = { ...envFilesOf(execArgv, cwd, read, where), ...entry.env, ...invoked.env };
  checkNodeOptions(nodeArgumentsOf(env, []), `${where}.env.NODE_OPTIONS`);
  const args = [...invoked.args, ...(given.args ?? [])];
  const alias = aliasesOf(given, where, seenFrom, view);
  const start = { main: entry.main, args, execArgv, env, cwd, root, files: given.files ?? {}, alias, seenFrom };
  // A command can change its folder.
  const below = given.command === undefined ? '.' : pathFrom(view.real(firstFolderOf(given, seenFrom, view)), cwd);
  return mounted(start, given.cwd, folder, { where, workdir: workdir && posix.join(workdir, below), copies });
}

/** Returns the mounted files that a command may read before the machine exists, by their relative and absolute paths. */
const mountedEnvFiles = (copies: Placing['copies'], workdir: string, view: FileView): Record<string, string> =>
  Object.fromEntries(
    copies
      .filter(([at, source]) => posix.basename(at).includes('env') && view.isFile(source))
      .flatMap(([at, source]) => [at, posix.relative(workdir, at)].map((path) => [path, view.read(source)])),
  );

const firstFolderOf = ({ cwd }: StartOptions, folder: string, view: FileView): string =>
  resolve(folder, cwd ?? view.scope(folder)?.folder ?? '.');

function startOfWasi(path: string, given: StartOptions, where: string, seenFrom: string, view: FileView): Start {
  for (const name of ['execArgv', 'alias', 'workdir'] as const)
    if (Object.keys(given[name] ?? {}).length > 0)
      throw new ConfigError(`${where}.${name}`, given[name], 'no value, because the option is only for Node programs');
  const start = wasiStartOf(path, given, where, { seenFrom, view });
  const files = Object.entries(given.files ?? {}).map(
    ([name, text]) => [posix.resolve(start.cwd, name), text] as const,
  );
  const { args = [], env = {} } = given;
  return { ...start, args, env, files: Object.fromEntries(files), execArgv: [], alias: {}, seenFrom };
}

const pathOf = (main: string | URL, folder: string): string =>
  main instanceof URL ? fileURLToPath(main) : resolve(folder, main);

const BIN = /[/\\]node_modules[/\\]\.bin[/\\][^/\\]+$/;

const rootOf = (main: string, view: FileView): string => view.scope(dirname(main))?.folder ?? dirname(main);

function checkTypes(given: StartOptions, where: string): void {
  const { main, command, cwd, workdir } = given;
  if (main !== undefined && command !== undefined)
    throw new ConfigError(`${where}.command`, command, 'either main or command, not both');
  if (command === undefined && typeof main !== 'string' && !(main instanceof URL))
    throw new ConfigError(`${where}.main`, main, "the path of the entry file, or a command such as 'npm start'");
  for (const [name, value] of Object.entries({ command, cwd }))
    if (value !== undefined && typeof value !== 'string') throw new ConfigError(`${where}.${name}`, value, 'a string');
  if (workdir !== undefined && (typeof workdir !== 'string' || !workdir.startsWith('/')))
    throw new ConfigError(`${where}.workdir`, workdir, "an absolute path, such as '/usr/src/app'");
  for (const name of ['args', 'execArgv', 'env', 'files', 'alias', 'tags', 'mounts', 'hostPorts'] as const) {
    const values = given[name];
    if (values === undefined) continue;
    const isList = name === 'args' || name === 'execArgv' || name === 'tags';
    if (typeof values !== 'object' || values === null || Array.isArray(values) !== isList)
      throw new ConfigError(
        `${where}.${name}`,
        values,
        isList ? 'a list of strings' : 'an object whose values are strings',
      );
    for (const [key, value] of Object.entries(values))
      if (typeof value !== 'string')
        throw new ConfigError(`${where}.${name}${isList ? `[${key}]` : `.${key}`}`, value, 'a string');
  }
  const isPort = (text = ''): boolean => /^[1-9]\d*$/.test(text) && Number(text) < 65_536;
  for (const [port, target] of Object.entries(given.hostPorts ?? {}))
    if (!isPort(port) || !isPort(/^[\w.-]+:(.*)$/.exec(target)?.[1]))
      throw new ConfigError(
        `${where}.hostPorts.${port}`,
        target,
        "a port with its target, such as { 5433: 'db:5432' }",
      );
  checkNodeOptions(given.execArgv ?? [], `${where}.execArgv`);
}

function checkNodeOptions(words: readonly string[], where: string): void {
  const { length, names } = parseNodeOptions(words);
  if (length > words.length) throw new ConfigError(where, words.join(' '), `a value after ${words.at(-1)}`);
  const wrong = words[length] ?? [...NOT_A_PROGRAM, '--run'].find((option) => names.has(option));
  if (wrong !== undefined)
    throw new ConfigError(
      where,
      wrong,
      "an option with which Node runs an entry file, such as '--require=./tracing.js'",
    );
}

function invocationOfMain({ main = '', cwd, env = {} }: StartOptions, folder: string, view: FileView): Invocation {
  const path = pathOf(main, folder);
  const project = BIN.test(path) ? path.replace(BIN, '') : rootOf(view.real(path), view);
  return { main: path, args: [], execArgv: [], env, cwd: resolve(folder, cwd ?? project) };
}

function invocationOfCommand(options: StartOptions, where: string, folder: string, view: FileView): Invocation {
  const { command = '', cwd, env = {}, files = {} } = options;
  const start = firstFolderOf(options, folder, view);
  if (view.kind(start) !== 'folder')
    throw new ConfigError(`${where}.cwd`, cwd, `an existing folder; there is no ${start}`);
  try {
    const given = Object.fromEntries(Object.entries(files).map(([path, text]) => [resolve(start, path), text]));
    return invocationOf(command, { files: view, given, cwd: start, env });
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw new ConfigError(`${where}.command`, command, `a command that starts one Node program, but ${error.message}`);
  }
}

const ENDINGS = ['', '.js', '.cjs', '.mjs', '.ts', `${sep}index.js`, `${sep}index.ts`];

/** Finds the entry file as Node does: `node .` runs the `main` of the package.json, and extensions are optional. */
function entryOf(path: string, given: StartOptions, where: string, view: FileView): Pick<Invocation, 'main' | 'env'> {
  const [place, value] =
    given.command === undefined ? [`${where}.main`, String(given.main)] : [`${where}.command`, given.command];
  const declared = view.kind(path) === 'folder' && !view.isFile(`${path}.js`) ? view.manifest(path)?.main : undefined;
  const wanted = typeof declared === 'string' ? resolve(path, declared) : path;
  const file = [wanted, path].flatMap((stem) => ENDINGS.map((ending) => stem + ending)).find((one) => view.isFile(one));
  if (file === undefined) {
    const source = sourceOfOutput(wanted);
    const instead = source && `; build the project first, or set main to ${relative(rootOf(wanted, view), source)}`;
    const expected = given.command === undefined ? 'an existing file' : 'a command whose entry file exists';
    throw new ConfigError(place, value, `${expected}; there is no ${wanted}${instead ?? buildAdvice(view, wanted)}`);
  }
  const found = executableAt(view, file);
  if (found !== undefined) return found;
  throw new ConfigError(
    place,
    value,
    `a Node program, but ${file} is a shell script or a binary; give the file that it starts, or instead of a native executable its Go package or a .wasm file`,
  );
}

/** Later files take precedence, as in Node. */
function envFilesOf(
  execArgv: readonly string[],
  cwd: string,
  read: (file: string) => string | undefined,
  where: string,
): Record<string, string> {
  const env: Record<string, string> = {};
  for (const { path, isOptional } of parseNodeOptions(execArgv).envFiles) {
    const text = read(resolve(cwd, path));
    if (text === undefined && !isOptional)
      throw new ConfigError(
        `${where}: --env-file`,
        path,
        `an existing file; create ${resolve(cwd, path)}, or give its text in the option files`,
      );
    Object.assign(env, parseEnv(text ?? ''));
  }
  return env;
}

function aliasesOf(
  { alias = {} }: StartOptions,
  where: string,
  folder: string,
  view: FileView,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(alias).map(([name, target]) => {
      const isPath = isRelative(target) || isAbsolute(target);
      const path = resolve(folder, target);
      if (target === '' || (isPath && view.kind(path) === undefined))
        throw new ConfigError(
          `${where}.alias.${name}`,
          target,
          `the name of a package or an existing file; there is no ${path}`,
        );
      return [name.replace(/^node:/, ''), isPath ? view.real(path) : target];
    }),
  );
}
