/** Adds a machine for each program to a scenario's world. */
import {
  checkOptions,
  ConfigError,
  disableFunctionGuards,
  REPLICA_GROUP,
  type NodeComponent,
  type NodeOptions,
  type NodeRef,
  type OptionFields,
  type World,
  type WorldBuilder,
} from '../sim/internal.ts';
import type { Recording } from './os/base/recorder.ts';
import { defaultChecks } from './checks/default-checks.ts';
import { trackingCalls } from './checks/open-calls.ts';
import { checkSettingsFrom } from './checks/options.ts';
import { withServiceChecks } from './checks/service-checks.ts';
import { inContainer } from './containers/actor.ts';
import { Containers } from './containers/containers.ts';
import { containersFrom } from './containers/options.ts';
import { layoutOf, type Entry, type Layout } from './layout.ts';
import type { LoadGenerator } from './clients/load/options.ts';
import {
  builtInProgram,
  isLoadGenerator,
  placeGenerator,
  placeServer,
  type Placement,
} from './clients/load/placement.ts';
import { programActor } from './os/machine/actor.ts';
import type { ProgramWorld } from './os/machine/incarnation.ts';
import type { ProgramProtocol, ProgramState } from './os/machine/state.ts';
import { settingsFrom, type MachinesOptions } from './machines-options.ts';
import { startOf, type StartOptions } from './node/project/program.ts';
import { activityListeners } from './os/base/activity.ts';
import type { Program } from './os/base/program.ts';
import type { Successor } from './os/base/settings.ts';
import { placeService } from './hosting/placement.ts';
import type { Service } from './hosting/service.ts';
import { START } from './setup/options.ts';
import { prepareServices } from './prepare-services.ts';
import { secretsOf } from './secrets/run-secrets.ts';
import { inStartOrder } from './start-order.ts';
import { maskedPath } from './os/protocols/masks.ts';
import { gatingCalls } from './calls/gate.ts';
import { trafficWatchers } from './calls/traffic.ts';
import { callLogWatchers } from './call-log/run-log.ts';
import { runtime } from './node/launch.ts';

export interface ProgramOptions extends StartOptions {
  /**
   * The number of machines that run the program. Several are named `api-1`, `api-2` and so on, and the name `api` stands
   * for all of them: lookups return their addresses in rotating order, and load generators spread their requests. With
   * this option, `machines` returns a list of nodes.
   * @defaultValue `1`
   */
  readonly instances?: number;
  /**
   * The machines that must be ready before the program first starts, such as `['migrate']`. A machine is ready when it
   * listens on a port or its program has exited with code 0. If one never becomes ready, the run is undecided.
   * @defaultValue `[]`
   */
  readonly startAfter?: readonly string[];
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
  ...START,
  instances: true,
  startAfter: true,
  records: true,
  node: true,
};

export type Machines<K extends string> = { readonly [N in K]: NodeRef<ProgramProtocol> };

/** What `machines` returns for one entry: a node, a list of instances, or a service's node with its handle. */
export type PlacedMachine<E> =
  E extends Service<infer H>
    ? NodeRef<ProgramProtocol> & H
    : E extends { readonly instances: number }
      ? readonly NodeRef<ProgramProtocol>[]
      : NodeRef<ProgramProtocol>;

/**
 * Adds one node per program. The keys are the host names by which the programs reach each other: `machines(world, { db:
 * { main: 'server.js' }, web: { main: 'app.js', env: { PORT: '80' } } })`.
 */
export interface PlaceMachines {
  <K extends string>(
    world: WorldBuilder,
    programs: Readonly<Record<K, (ProgramOptions & { readonly instances?: never }) | LoadGenerator>>,
    options?: MachinesOptions,
  ): Machines<K>;
  <M extends Readonly<Record<string, ProgramOptions | LoadGenerator | Service>>>(
    world: WorldBuilder,
    programs: M,
    options?: MachinesOptions,
  ): { readonly [N in keyof M]: PlacedMachine<M[N]> };
}

disableFunctionGuards();

/** Returns a `machines` function that resolves relative paths against `folder`. */
export const machinesIn =
  (folder: string): PlaceMachines =>
  (world: WorldBuilder, programs: Readonly<Record<string, object>>, options: MachinesOptions = {}) => {
    checkPrograms(programs);
    (world as World).guards.releaseHost();
    const secrets = secretsOf(world as World);
    secrets.folder = folder;
    try {
      // Preparing a service, such as running its migrations, can be slow.
      activityListeners.get(world)?.begins('simulator');
      const origin = prepareServices(world as World, {
        programs,
        options,
        folder,
        place: (own, layout, name, step) =>
          addMachines(own, layout, setupPlacementsOf(own, layout, name, step), options),
      });
      const layout = layoutOf<object>(programs, world as World, origin);
      return addMachines(
        world as World,
        layout,
        placementsOf(world as World, layout, layout.machines),
        options,
      ) as never;
    } catch (error) {
      // A search also builds worlds that it does not run.
      throw secrets.registry.mask(error);
    }
  };

function addMachines(
  world: World,
  layout: Layout<object>,
  placed: readonly Placed[],
  options: MachinesOptions,
): object {
  const names = [...layout.machines.keys()];
  const nodes = Object.fromEntries(names.map((name) => [name, world.ref<ProgramProtocol>(name)]));
  const addresses = Object.fromEntries(names.map((name, i) => [name, addressOf(i)]));
  const isSetup = layout.origin.isSetup === true;
  const containers = new Containers(world, containersFrom(isSetup ? {} : (options.containers ?? {}), layout.machines));
  const plain = new Map(placed.map(({ name, program }) => [name, secretsOf(world).watching(program)]));
  const programs = Object.fromEntries(placed.map(({ name }) => [name, containers.programOf(name, plain)]));
  const watcherOf = callLogWatchers(world as World, addresses) ?? trafficWatchers(world, addresses);
  const running: ProgramWorld['running'] = new Map();
  const tracking = trackingCalls(world, { programs, addresses, watcherOf });
  const cluster: ProgramWorld = {
    world,
    programs,
    addresses,
    nodes,
    settings: {
      ...settingsFrom(options, layout.known, layout.names, layout.origin.epoch),
      successorOf: successorsIn(layout),
      containers: containers.network,
    },
    volumes: new Map(),
    runtime,
    running,
    watcherOf: gatingCalls(world, programKeysIn(layout), { addresses, running, watcherOf: tracking }),
  };
  const refOf = (name: string): NodeRef<ProgramProtocol> => nodes[name] as NodeRef<ProgramProtocol>;
  const groupOf = groupsIn(layout);
  const checks = defaultChecks(world, cluster, checkSettingsFrom(!isSetup && options.defaultChecks));
  const servers = [...layout.machines.values()].flatMap((entry) => ('server' in entry ? entry.server : []));
  for (const { name, node, adapt } of placed) {
    const actor = {
      ...adapt(programActor(cluster, name)),
      ...(name === names[0] && withServiceChecks(checks, world.experiment === undefined ? servers : [])),
    };
    const contained = inContainer(actor, name, containers, cluster);
    const own = layout.origin.isSetup === true ? actor : inStartOrder(contained, name, layout, world, containers);
    world.node(refOf(name), {
      ...componentOf(name, layout),
      ...node,
      ...containers.nodeOf(name, node),
      actor: { ...own, ...groupOf(name) },
    });
    world.named(name).address = addresses[name];
    world.named(name).programEpoch = cluster.settings.epoch;
    world.named(name).nameOfFile = (log, isExact) => {
      const path = cluster.running.get(name)?.storage.paths?.get(log);
      return isExact === true && path !== undefined ? path : maskedPath(path ?? log);
    };
  }
  return layout.results(refOf);
}

/**
 * The instances of a program form one component, and further machines of a service, such as its replicas, are parts of it.
 * Separate entries that run the same program, such as the peers `n1` and `n2`, declare none and are grouped like actors.
 */
function componentOf(machine: string, { machines: entries }: Layout<object>): { readonly component?: NodeComponent } {
  const entry = entries.get(machine) as Entry<object>;
  const { key } = entry;
  if ('server' in entry) {
    const { part } = entry.server;
    return { component: part === undefined ? { name: key } : { name: `${key}-${part}`, owner: key } };
  }
  const codeOf = ({ main, command, cwd }: ProgramOptions): string => JSON.stringify([main, command, cwd]);
  const isPeer = (other: Entry<object>): boolean =>
    other.key !== key && 'program' in other && codeOf(other.program) === codeOf(entry.program);
  const hasPeers = key === machine && !isLoadGenerator(entry.program) && [...entries.values()].some(isPeer);
  return hasPeers ? {} : { component: { name: key } };
}

/** Returns the key of each machine that is neither a service nor a load generator. */
const programKeysIn = ({ machines: entries }: Layout<object>): ReadonlyMap<string, string> =>
  new Map(
    [...entries]
      .filter(([, entry]) => 'program' in entry && !isLoadGenerator(entry.program))
      .map(([name, { key }]) => [name, key]),
  );

const successorsIn =
  ({ machines: entries }: Layout<object>) =>
  (machine: string): Successor | undefined => {
    const entry = entries.get(machine);
    const { successor, ttl } = entry !== undefined && 'server' in entry ? entry.server : {};
    return successor && { machine: successor(), ttl: ttl?.() };
  };

/**
 * A search may leave a minority of a group down permanently. Where there are services or instances, only the instances
 * of one program can stand in for each other. Otherwise all programs count as peers, as in a consensus group.
 */
function groupsIn({ machines: entries }: Layout<object>): (name: string) => object {
  const hasTiers = [...entries].some(([machine, entry]) => 'server' in entry || entry.key !== machine);
  return (name) => {
    const entry = entries.get(name);
    return hasTiers && entry !== undefined ? { [REPLICA_GROUP]: 'server' in entry ? name : entry.key } : {};
  };
}

type Placed = Placement & { readonly name: string; readonly node: ProgramOptions['node'] | undefined };

/**
 * During a set-up step, the machines of the other programs keep their names and addresses, but refuse connections. All
 * machines have the default settings.
 */
function setupPlacementsOf(world: World, layout: Layout<object>, machine: string, step: Placement): readonly Placed[] {
  const idle: Placement = { program: builtInProgram(layout.origin.folder, 'idle', () => {}), adapt: (actor) => actor };
  const services = placementsOf(world, layout, new Map([...layout.machines].filter(([, entry]) => 'server' in entry)));
  return [...layout.machines.keys()].map((name) => ({
    ...(name === machine ? step : (services.find((one) => one.name === name) ?? idle)),
    name,
    node: undefined,
  }));
}

function placementsOf(
  world: World,
  { machines: entries, origin: { folder } }: Layout<object>,
  chosen: Layout<object>['machines'],
): readonly Placed[] {
  const byAddress = new Map([...entries.keys()].map((name, i) => [addressOf(i), name]));
  const hasLoad = [...entries.values()].some((entry) => 'program' in entry && isLoadGenerator(entry.program));
  return [...chosen].map(([name, entry]): Placed => {
    if ('server' in entry)
      return {
        name,
        node: entry.server.node,
        ...placeService(entry.server, entry.product, entry.place, (at) => byAddress.get(at)),
      };
    const given = entry.program as ProgramOptions | LoadGenerator;
    if (isLoadGenerator(given)) return { name, node: given.node, ...placeGenerator(given, folder, world, name) };
    const program = programFrom(given, `machines.${entry.key}`, folder);
    return { name, node: given.node, ...(hasLoad ? placeServer(program) : { program, adapt: (actor) => actor }) };
  });
}

/**
 * Adds one simulated machine per program: `machines(world, { db: { main: 'server.js' } })`. Paths are relative to
 * the scenario file if the command line loaded it, and otherwise to the working directory.
 */
export const machines: PlaceMachines = (world: WorldBuilder, programs: object, options?: MachinesOptions) =>
  machinesIn(process.cwd())(world, programs as never, options) as never;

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
