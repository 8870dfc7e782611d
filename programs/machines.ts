/** Adds a machine for each program to a scenario's world. */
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
import type { LoadGenerator } from './load/options.ts';
import { placementsOf } from './load/placement.ts';
import { programActor } from './machine/actor.ts';
import type { ProgramWorld } from './machine/incarnation.ts';
import type { ProgramProtocol, ProgramState } from './machine/state.ts';
import { settingsFrom, type MachinesOptions } from './machines-options.ts';
import { startOf, type StartOptions } from './project/program.ts';
import type { Program } from './runtime/program.ts';

export interface ProgramOptions extends StartOptions {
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
  main: true,
  command: true,
  args: true,
  execArgv: true,
  env: true,
  cwd: true,
  files: true,
  alias: true,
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
  programs: Readonly<Record<K, ProgramOptions | LoadGenerator>>,
  options?: MachinesOptions,
) => Machines<K>;

/** Returns a `machines` function that resolves relative paths against `folder`. */
export const machinesIn =
  (folder: string): PlaceMachines =>
  (world, programs, options = {}) => {
    checkPrograms(programs);
    const names = Object.keys(programs) as (keyof typeof programs)[];
    const nodes = Object.fromEntries(names.map((name) => [name, world.ref<ProgramProtocol>(name)]));
    const placed = placementsOf(programs, folder, (given, name) => programFrom(given, `machines.${name}`, folder));
    const park: ProgramWorld = {
      world: world as World,
      programs: Object.fromEntries(names.map((name) => [name, placed[name].program])),
      addresses: Object.fromEntries(names.map((name, i) => [name, addressOf(i)])),
      nodes,
      settings: settingsFrom(options, names),
      running: new Map(),
    };
    const actor = programActor(park);
    for (const name of names)
      world.node(nodes[name] as NodeRef<ProgramProtocol>, { ...programs[name].node, actor: placed[name].adapt(actor) });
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

function checkPrograms(programs: object): void {
  if (typeof programs !== 'object' || programs === null || Object.keys(programs).length === 0)
    throw new ConfigError(
      'machines',
      programs,
      "an object that maps machine names to programs, such as { db: { main: 'server.js' } }",
    );
}

function programFrom(given: ProgramOptions, where: string, folder: string): Program {
  checkOptions(given, PROGRAM, where);
  return { ...startOf(given, where, folder), records: given.records ?? [] };
}
