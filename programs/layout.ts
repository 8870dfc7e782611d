/** Expands the entries of a `machines()` call into machines: a service or a program with instances can have several. */
import { ConfigError, type NodeRef, type World } from '../sim/internal.ts';
import { addServiceState } from './clients/load/service-state.ts';
import { addDatabaseServer } from './clients/load/databases.ts';
import type { ProgramState } from './os/machine/state.ts';
import type { KnownMachines } from './os/network/options.ts';
import { isService, type Deployment, type ServiceMachine, type ServicePlace } from './hosting/service.ts';

export type Entry<P> =
  | { readonly key: string; readonly program: P }
  | { readonly key: string; readonly server: ServiceMachine; readonly place: ServicePlace; readonly product: string };

/** The point from which the machines start. */
export interface Origin extends Pick<ServicePlace, 'folder' | 'epoch' | 'isSetup'> {
  /** The state that set-up steps have left in each service. */
  readonly saved?: ReadonlyMap<string, unknown>;
}

export interface Layout<P> {
  readonly origin: Origin;
  /** Returns the state of each service after a set-up step. */
  readonly save: () => ReadonlyMap<string, unknown>;
  /** What runs on each machine, by host name. */
  readonly machines: ReadonlyMap<string, Entry<P>>;
  readonly known: KnownMachines;
  /** The DNS names that services and instances add. */
  readonly names: Readonly<Record<string, string | readonly string[]>>;
  /** Returns what `machines()` returns for each key. */
  results(refOf: (name: string) => NodeRef): Record<string, unknown>;
}

const MAX_INSTANCES = 250;

export function layoutOf<P extends object>(
  given: Readonly<Record<string, P>>,
  world: World,
  origin: Origin,
): Layout<P> {
  const machines = new Map<string, Entry<P>>();
  const known = new Map<string, readonly string[]>();
  const names: Record<string, string | readonly string[]> = {};
  const results = new Map<string, (refOf: (name: string) => NodeRef) => unknown>();
  const deployments = new Map<string, Deployment<object>>();
  const reserve = (name: string, key: string, members: readonly string[]): void => {
    if (known.has(name))
      throw new ConfigError(
        'machines',
        key,
        `another name, because ${machines.get(name)?.key ?? name} also uses the name ${name}`,
      );
    known.set(name, members);
  };
  const add = (name: string, entry: Entry<P>): void => {
    reserve(name, entry.key, [name]);
    machines.set(name, entry);
  };
  for (const [key, one] of Object.entries(given)) {
    if (isService(one)) {
      const place = {
        ...origin,
        name: key,
        saved: origin.saved?.get(key),
        environments: Object.values(given).map((other) => ({
          ...(other as { readonly env?: object } | undefined)?.env,
        })),
        now: () => world.now,
        isRunning: (id: string) => isRunning(world, id),
        isResponsive: (id: string) => isResponsive(world, id),
      };
      const deployment = one.deploy(place);
      deployments.set(key, deployment);
      if (deployment.databases !== undefined) addDatabaseServer(world, deployment.databases);
      for (const state of deployment.states ?? [undefined]) addServiceState(world, key, state);
      for (const [name, server] of Object.entries(deployment.machines))
        add(name, { key, server, place, product: one.product });
      Object.assign(names, deployment.names);
      results.set(key, (refOf) => withHandle(refOf(key), deployment.handle));
      continue;
    }
    const instances = instancesOf(key, (one as { readonly instances?: unknown } | undefined)?.instances);
    for (const name of instances ?? [key]) add(name, { key, program: one });
    if (instances !== undefined && instances.length > 1) {
      reserve(key, key, instances);
      names[key] = key;
    }
    results.set(key, (refOf) => instances?.map(refOf) ?? refOf(key));
  }
  return {
    origin,
    save: () => new Map([...deployments].map(([key, deployment]) => [key, deployment.save?.()])),
    machines,
    known,
    names,
    results: (refOf) => Object.fromEntries([...results].map(([key, result]) => [key, result(refOf)])),
  };
}

function instancesOf(key: string, count: unknown): readonly string[] | undefined {
  if (count === undefined) return undefined;
  if (typeof count !== 'number' || !Number.isInteger(count) || count < 1 || count > MAX_INSTANCES)
    throw new ConfigError(`machines.${key}.instances`, count, `an integer from 1 to ${MAX_INSTANCES}`);
  return count === 1 ? [key] : Array.from({ length: count }, (_, i) => `${key}-${i + 1}`);
}

function isRunning({ nodes }: World, machine: string): boolean {
  const node = nodes.find(({ id }) => id === machine);
  const state = node?.state as ProgramState | undefined;
  return (node?.status === 'up' || node?.status === 'paused') && state?.exitCode === null && state.signal === undefined;
}

function isResponsive(world: World, machine: string): boolean {
  const node = world.named(machine);
  if (node.status !== 'up' || !isRunning(world, machine)) return false;
  const cuts = world.network.conditions.filter(({ disturbance: { kind } }) => kind === 'drop' || kind === 'hold');
  const others = world.nodes.filter((other) => other !== node);
  const lost = others.filter((other) => cuts.some((cut) => cut.applies(node, other) || cut.applies(other, node)));
  if (2 * lost.length <= others.length) return true;
  for (const cut of cuts)
    if (lost.some((other) => cut.applies(node, other) || cut.applies(other, node))) cut.effect.count++;
  return false;
}

/** The methods are not enumerable, so the result is still plain data in a fault. */
function withHandle(ref: NodeRef, handle: object): object {
  const result = { ...ref };
  for (const [name, value] of Object.entries(handle)) Object.defineProperty(result, name, { value });
  return result;
}
