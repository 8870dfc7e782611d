/** Places a machine for each program in a scenario's world. */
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
import { programActor, type Park, type ProgramProtocol, type ProgramState } from './machine/actor.ts';
import type { Program } from './machine/machine.ts';
import { packageAbove } from './modules/source.ts';

export interface ProgramOptions {
  /** The file that starts the program, JavaScript or TypeScript: a path from the scenario's file, or a URL. */
  readonly main: string | URL;
  /** The words after it on a command line. Default none. */
  readonly args?: readonly string[];
  /** Its environment; nothing of the host's is in it. Default none. */
  readonly env?: Readonly<Record<string, string>>;
  /** Its working directory. Default: the folder of the nearest package.json above `main`. */
  readonly cwd?: string;
  /** What it asks of others and what becomes the history that checks judge: `httpCalls()`, `redisCommands()`. Default nothing. */
  readonly records?: readonly Recording[];
  /** Clock, disk, zone and so on of its machine. With a `supervisor` the program is started again when it ends. */
  readonly node?: Omit<NodeOptions<ProgramState, ProgramProtocol>, 'actor'>;
}

const PROGRAM: OptionFields<ProgramOptions> = {
  main: 'a file that starts the program',
  args: true,
  env: true,
  cwd: true,
  records: true,
  node: true,
};

export type Machines<K extends string> = { readonly [N in K]: NodeRef<ProgramProtocol> };

/**
 * A node for each program, by its name, under which the programs find each other:
 * `machines(world, { db: { main: 'server.js' }, web: { main: 'app.js', env: { PORT: '80' } } })`.
 */
export type PlaceMachines = <K extends string>(
  world: WorldBuilder,
  programs: Readonly<Record<K, ProgramOptions>>,
) => Machines<K>;

/** `machines` for a scenario in `folder`: relative paths begin there. */
export const machinesIn =
  (folder: string): PlaceMachines =>
  (world, programs) => {
    checkPrograms(programs);
    const names = Object.keys(programs) as (keyof typeof programs)[];
    const nodes = Object.fromEntries(names.map((name) => [name, world.ref<ProgramProtocol>(name)]));
    const park: Park = {
      world: world as World,
      programs: Object.fromEntries(
        names.map((name) => [name, programFrom(programs[name], `machines.${name}`, folder)]),
      ),
      addresses: Object.fromEntries(names.map((name, i) => [name, addressOf(i)])),
      nodes,
      supervised: new Set(names.filter((name) => programs[name].node?.supervisor !== undefined)),
      running: new Map(),
    };
    const actor = programActor(park);
    for (const name of names) world.node(nodes[name] as NodeRef<ProgramProtocol>, { ...programs[name].node, actor });
    return nodes as Machines<keyof typeof programs>;
  };

/** Relative paths begin at the working directory; in a scenario file that the command loads, at that file. */
export const machines: PlaceMachines = (world, programs) => machinesIn(process.cwd())(world, programs);

/** 10.0.0.1 and so on. */
const addressOf = (i: number): string => `10.0.${Math.floor((i + 1) / 256)}.${(i + 1) % 256}`;

function checkPrograms(programs: Readonly<Record<string, ProgramOptions>>): void {
  if (typeof programs !== 'object' || programs === null || Object.keys(programs).length === 0)
    throw new ConfigError(
      'machines',
      programs,
      "programs by the names of their machines: { db: { main: 'server.js' } }",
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
    if (typeof word !== 'string') throw new ConfigError(`${where}.args[${i}]`, word, 'a text');
  for (const [name, value] of Object.entries(env))
    if (typeof value !== 'string') throw new ConfigError(`${where}.env.${name}`, value, 'a text');
  return { main, root, seenFrom: folder, args, env, cwd: resolve(folder, cwd), records };
}
