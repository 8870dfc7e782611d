/** Adds a machine for each program to a scenario's world. */
import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  checkOptions,
  ConfigError,
  type NodeOptions,
  type NodeRef,
  type OptionFields,
  type World,
  type WorldBuilder,
} from '../sim/index.ts';
import type { Recording } from './history/recorder.ts';
import { programActor } from './machine/actor.ts';
import type { ProgramWorld } from './machine/incarnation.ts';
import type { ProgramProtocol, ProgramState } from './machine/state.ts';
import { settingsFrom, type MachinesOptions } from './machines-options.ts';
import { packageAbove } from './modules/source.ts';
import type { Program } from './runtime/program.ts';

export interface ProgramOptions {
  /** The program's entry file, in JavaScript or TypeScript: a path relative to the scenario file, or a URL. */
  readonly main: string | URL;
  /**
   * The command-line arguments.
   * @defaultValue `[]`
   */
  readonly args?: readonly string[];
  /**
   * The environment variables. The host's environment is not inherited.
   * @defaultValue `{}`
   */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * The working directory.
   * @defaultValue The folder of the nearest package.json above `main`.
   */
  readonly cwd?: string;
  /**
   * Files that exist on the machine's disk from the start, such as a configuration or a certificate. The keys are paths,
   * absolute or relative to `cwd`, and the values are their text.
   * @defaultValue `{}`
   */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * The outgoing calls to record in the history that checks evaluate, such as `httpCalls()` or `redisCommands()`.
   * @defaultValue `[]`
   */
  readonly records?: readonly Recording[];
  /**
   * The clock, disk, zone and other settings of the machine. With a `supervisor`, the program is restarted when it
   * exits.
   */
  readonly node?: Omit<NodeOptions<ProgramState, ProgramProtocol>, 'actor'>;
}

const PROGRAM: OptionFields<ProgramOptions> = {
  main: 'the path of the entry file',
  args: true,
  env: true,
  cwd: true,
  files: true,
  records: true,
  node: true,
};

export type Machines<K extends string> = { readonly [N in K]: NodeRef<ProgramProtocol> };

/**
 * Adds one node per program. The keys are the host names by which the programs reach each other: `machines(world, { db:
 * { main: 'server.js' }, web: { main: 'app.js', env: { PORT: '80' } } })`.
 */
export type PlaceMachines = <K extends string>(
  world: WorldBuilder,
  programs: Readonly<Record<K, ProgramOptions>>,
  options?: MachinesOptions,
) => Machines<K>;

/** Returns a `machines` function that resolves relative paths against `folder`. */
export const machinesIn =
  (folder: string): PlaceMachines =>
  (world, programs, options = {}) => {
    checkPrograms(programs);
    const names = Object.keys(programs) as (keyof typeof programs)[];
    const nodes = Object.fromEntries(names.map((name) => [name, world.ref<ProgramProtocol>(name)]));
    const park: ProgramWorld = {
      world: world as World,
      programs: Object.fromEntries(
        names.map((name) => [name, programFrom(programs[name], `machines.${name}`, folder)]),
      ),
      addresses: Object.fromEntries(names.map((name, i) => [name, addressOf(i)])),
      nodes,
      settings: settingsFrom(options),
      running: new Map(),
    };
    const actor = programActor(park);
    for (const name of names) world.node(nodes[name] as NodeRef<ProgramProtocol>, { ...programs[name].node, actor });
    return nodes as Machines<keyof typeof programs>;
  };

/**
 * Adds one simulated machine per Node program: `machines(world, { db: { main: 'server.js' } })`. Paths are relative to
 * the scenario file if the command line loaded it, and otherwise to the working directory.
 */
export const machines: PlaceMachines = (world, programs, options) =>
  machinesIn(process.cwd())(world, programs, options);

/** Returns the address of the i-th machine, starting at 10.0.0.1. */
const addressOf = (i: number): string => `10.0.${Math.floor((i + 1) / 256)}.${(i + 1) % 256}`;

function checkPrograms(programs: Readonly<Record<string, ProgramOptions>>): void {
  if (typeof programs !== 'object' || programs === null || Object.keys(programs).length === 0)
    throw new ConfigError(
      'machines',
      programs,
      "an object that maps machine names to programs, such as { db: { main: 'server.js' } }",
    );
}

function programFrom(given: ProgramOptions, where: string, folder: string): Program {
  checkOptions(given, PROGRAM, where);
  const main = given.main instanceof URL ? fileURLToPath(given.main) : resolve(folder, given.main);
  if (!existsSync(main) || !statSync(main).isFile())
    throw new ConfigError(`${where}.main`, String(given.main), `an existing file; there is no ${main}`);
  const root = packageAbove(main)?.folder ?? dirname(main);
  const { args = [], env = {}, cwd = root, records = [] } = given;
  for (const [i, word] of args.entries())
    if (typeof word !== 'string') throw new ConfigError(`${where}.args[${i}]`, word, 'a string');
  for (const [name, value] of Object.entries(env))
    if (typeof value !== 'string') throw new ConfigError(`${where}.env.${name}`, value, 'a string');
  const files = Object.fromEntries(
    Object.entries(given.files ?? {}).map(([path, text]) => {
      if (typeof text !== 'string') throw new ConfigError(`${where}.files.${path}`, text, 'the text of the file');
      return [resolve(folder, cwd, path), text];
    }),
  );
  const places = { root, workspace: root, seenFrom: folder, cwd: resolve(folder, cwd) };
  return { main, args, execArgv: [], env, files, records, ...places };
}
