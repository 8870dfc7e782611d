/**
 * Translates the commands that only start another command, such as `dotenv`, `nodemon` and `tsx`. Machines cannot
 * start processes, so each of them is replaced by the command that it would start.
 */
import { join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { installedExecutable } from './executable.ts';
import { withoutBom, type FileView } from './file-view.ts';
import { parseNodeOptions } from './node-options.ts';
import { isTypeScript } from './tsconfig.ts';
import type { Dialect } from '../shell/model.ts';
import { lineOf } from '../shell/words.ts';

export interface Shell {
  readonly files: FileView;
  /** The files that hide the project's, by absolute path. */
  readonly given?: Readonly<Record<string, string>>;
  /** The shell that runs package scripts. */
  readonly sh?: Dialect;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

/** The command line that a launcher runs, and what it changes first. */
export interface LaunchStep {
  readonly line: string;
  /** Whether the launcher gives the line to `sh -c`. */
  readonly isScript?: boolean;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
}

export type Launcher = (args: readonly string[], shell: Shell) => LaunchStep;

/** A command cannot be translated. The message completes the sentence "expected a command that starts one Node program, but". */
export class CommandError extends Error {}

/** A command names an executable that is not installed. */
export class MissingExecutable extends CommandError {
  readonly executable: string;

  constructor(executable: string) {
    const advice = "install the project's packages, or use the option main";
    super(`"${executable}" is neither Node nor an executable in node_modules/.bin; ${advice}`);
    this.executable = executable;
  }
}

export { lineOf };

export interface Arguments {
  /** Returns the values of an option under any of its names. */
  values(...names: readonly string[]): string[];
  /** The options that are not in `own`. */
  readonly others: readonly string[];
  readonly rest: readonly string[];
}

/**
 * Takes a launcher's own options from its arguments. `own` lists their names, with `=` after those that take a value.
 * The options end at the first other word, or with `isMixed` at `--`.
 */
export function argumentsOf(args: readonly string[], own: string, isMixed = false): Arguments {
  const known = own.split(' ');
  const found: [string, string][] = [];
  const others: string[] = [];
  const rest: string[] = [];
  let i = 0;
  while (i < args.length && (isMixed || args[i]?.startsWith('-') === true)) {
    const word = args[i++] as string;
    if (word === '--') break;
    const [, name = word, value] = /^(-[^=]+)=(.*)$/s.exec(word) ?? [];
    if (known.includes(`${name}=`)) found.push([name, value ?? args[i++] ?? '']);
    else if (known.includes(name)) found.push([name, value ?? '']);
    else if (!word.startsWith('-') || rest.length > 0) rest.push(word);
    else others.push(word, ...(parseNodeOptions([word, '']).length === 2 ? args.slice(i, ++i) : []));
  }
  const values = (...names: readonly string[]): string[] =>
    found.flatMap(([name, value]) => (names.includes(name) ? value : []));
  return { values, others, rest: [...rest, ...args.slice(i)] };
}

function jsonIn<T>({ files, cwd }: Shell, name: string): T | undefined {
  const file = resolve(cwd, name);
  try {
    return files.isFile(file) ? (JSON.parse(withoutBom(files.read(file))) as T) : undefined;
  } catch (error) {
    throw new CommandError(`${file} is not valid JSON: ${(error as Error).message}`);
  }
}

const envIn = ({ files, given, cwd }: Shell, paths: readonly string[]): Record<string, string> =>
  Object.assign(
    {},
    ...paths
      .map((path) => resolve(cwd, path))
      .map((file) => parseEnv(given?.[file] ?? (files.isFile(file) ? files.read(file) : ''))),
  ) as Record<string, string>;

const dotenv: Launcher = (args, shell) => {
  const given = argumentsOf(
    args[0] === 'run' ? args.slice(1) : args,
    '-e= -f= --env-file= -c= -v= -o --override --overload',
  );
  const named = given.values('-e', '-f', '--env-file');
  const cascade = given.values('-c').flatMap((name) => [`.env.${name}.local`, '.env.local', `.env.${name}`]);
  // The first file wins.
  const loaded = envIn(shell, [...cascade, ...(named.length > 0 ? named : ['.env'])].reverse());
  const env = given.values('-o', '--override', '--overload').length > 0 ? loaded : { ...loaded, ...shell.env };
  return { line: lineOf(['env', ...given.values('-v'), ...given.rest]), env };
};

const envCmd: Launcher = (args, shell) => {
  const given = argumentsOf(args, '-f= --file= --no-override');
  const loaded = envIn(shell, [given.values('-f', '--file')[0] ?? '.env']);
  return {
    line: lineOf(['env', ...given.rest]),
    env: given.values('--no-override').length > 0 ? { ...loaded, ...shell.env } : loaded,
  };
};

const tsx: Launcher = (args, { cwd }) => {
  const own = '--tsconfig= --no-cache --clear-screen --include= --exclude= --ignore=';
  const given = argumentsOf(args[0] === 'watch' ? args.slice(1) : args, own);
  const [tsconfig] = given.values('--tsconfig');
  const env = tsconfig === undefined ? {} : { TSX_TSCONFIG_PATH: resolve(cwd, tsconfig) };
  return { line: lineOf(['node', '--import', 'tsx', ...given.others, ...given.rest]), env };
};

const TS_NODE_OPTIONS = [
  '-P= --project= -O= --compiler-options= -C= --compiler= -I= --ignore= -D= --ignore-diagnostics= --transpiler=',
  '-T --transpile-only --transpileOnly --files --esm --swc --pretty --log-error --prefer-ts-exts --type-check -H',
  '--watch= --ignore-watch= --debounce= --interval= --respawn --poll --rs --clear --cls --exit-child --no-notify',
  '--notify --no-deps --deps --all-deps --quiet --debug --tree-kill',
].join(' ');

const tsNode: Launcher = (args, { cwd }) => {
  const given = argumentsOf(args, TS_NODE_OPTIONS);
  const [project] = given.values('-P', '--project');
  const env = project === undefined ? {} : { TS_NODE_PROJECT: resolve(cwd, project) };
  return { line: lineOf(['node', '--require', 'ts-node/register', ...given.others, ...given.rest]), env };
};

interface NodemonConfig {
  readonly exec?: string;
  readonly script?: string;
  readonly execMap?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, unknown>>;
}

const NODEMON_OPTIONS = [
  '-x= --exec= --config= -w= --watch= -e= --ext= -i= --ignore= -d= --delay= -s= --signal= -P= --polling-interval=',
  '-L --legacy-watch -q --quiet -V --verbose -I --no-stdin -C --on-change-only --exitcrash --no-colors --spawn',
].join(' ');

const nodemon: Launcher = (args, shell) => {
  const given = argumentsOf(args, NODEMON_OPTIONS, true);
  const manifest = shell.files.manifest(shell.cwd);
  const config =
    jsonIn<NodemonConfig>(shell, given.values('--config')[0] ?? 'nodemon.json') ??
    ((manifest?.nodemonConfig ?? {}) as NodemonConfig);
  const exec = given.values('-x', '--exec')[0] ?? config.exec;
  const main = config.script ?? (typeof manifest?.main === 'string' ? manifest.main : 'index.js');
  const isComplete = given.rest.length > 0 || (exec?.trim().includes(' ') === true && config.script === undefined);
  const words = isComplete ? given.rest : [main];
  const [script = ''] = words;
  const runner = exec ?? config.execMap?.[script.replace(/.*\./, '')] ?? (isTypeScript(script) ? 'ts-node' : 'node');
  const env = Object.fromEntries(Object.entries(config.env ?? {}).map(([name, value]) => [name, String(value)]));
  return { line: `${runner} ${lineOf([...given.others, ...words])}`, env };
};

interface NestProject {
  readonly sourceRoot?: string;
  readonly entryFile?: string;
  readonly projects?: Readonly<Record<string, NestProject>>;
}

/** `nest start` compiles the sources and runs the output, so the sources are run. */
const nest: Launcher = ([command, ...args], shell) => {
  if (command !== 'start')
    throw new CommandError(`"nest ${command ?? ''}" does not start the application; use "nest start"`);
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const own =
    '-c= --config= -p= --path= -b= --builder= -e= --exec= --entryFile= --sourceRoot= --env-file= -w --watch -d --debug';
  const given = argumentsOf(args.slice(0, end), own, true);
  const root = jsonIn<NestProject>(shell, given.values('-c', '--config')[0] ?? 'nest-cli.json') ?? {};
  const { sourceRoot = 'src', entryFile = 'main' } = { ...root, ...root.projects?.[given.rest[0] ?? ''] };
  const main = join(given.values('--sourceRoot')[0] ?? sourceRoot, given.values('--entryFile')[0] ?? entryFile);
  const envFiles = given.values('--env-file').map((path) => `--env-file=${path}`);
  const [project] = given.values('-p', '--path');
  const env = project === undefined ? {} : { TS_NODE_PROJECT: resolve(shell.cwd, project) };
  return { line: lineOf(['node', ...envFiles, `${main.replace(/\.js$/, '')}.ts`, ...args.slice(end + 1)]), env };
};

/** These executables start TypeORM's command line in a child process with ts-node. */
const typeorm: Launcher = (args, { files, cwd }) => {
  const main = installedExecutable(files, cwd, 'typeorm') ?? 'node_modules/.bin/typeorm';
  return { line: lineOf(['ts-node', main, ...args]) };
};

/** Such a tool starts Node with a hook that compiles each module. */
const withHook =
  (hook: string): Launcher =>
  (args) => {
    const given = argumentsOf(args, '-x= --extensions=');
    return { line: lineOf(['node', '--require', hook, ...given.others, ...given.rest]) };
  };

export const LAUNCHERS: Readonly<Record<string, Launcher>> = {
  dotenv,
  dotenvx: dotenv,
  'env-cmd': envCmd,
  tsx,
  nodemon,
  nest,
  'ts-node': tsNode,
  'ts-node-esm': tsNode,
  'ts-node-dev': tsNode,
  tsnd: tsNode,
  'babel-node': withHook('@babel/register'),
  'sucrase-node': withHook('sucrase/register'),
  'typeorm-ts-node-commonjs': typeorm,
  'typeorm-ts-node-esm': typeorm,
};
