/** The containers of one run, as Docker's daemon knows them: which have started, and which are healthy. */
import { warning, type Warning } from '../../sim/base/diagnostics/warning.ts';
import { durationText, type Micros, type SupervisorOptions, type World } from '../../sim/internal.ts';
import type { Program } from '../os/base/program.ts';
import type { ContainerNetwork } from '../os/base/settings.ts';
import type { ProgramState } from '../os/machine/state.ts';
import type { Condition, Container } from './options.ts';
import { omittedIn, stepsOf } from './steps.ts';

/** Docker waits 100 ms before a restart, doubles that up to a minute, and starts over after 10 s. */
const BACKOFF: SupervisorOptions = { first: '100ms', max: '1m', forgetAfter: '10s' };

/** A program that exits this soon after a refused connection is taken to have exited because of it. */
const CONSEQUENCE: Micros = 1_000_000;

/** The last connection of a client that a starting server has refused. */
interface Refusal {
  readonly server: string;
  readonly at: Micros;
  /** Whether the client has reached that server since. */
  hasRecovered: boolean;
  /** Whether the client's program has exited because of it. */
  wasFatal: boolean;
}

export interface Health {
  readonly status: 'starting' | 'healthy' | 'unhealthy';
  /** The reason why the last test failed. */
  readonly failure?: string;
}

export class Containers {
  readonly byMachine: ReadonlyMap<string, Container>;
  /** The time at which each container first started. */
  readonly startedAt = new Map<string, Micros>();
  readonly health = new Map<string, Health>();
  /** The containers that have stopped after their start-up, and whether a later start-up has failed. */
  private readonly restarts = new Map<string, 'stopped' | 'failed'>();
  private readonly world: World;
  private readonly refusals = new Map<string, Refusal>();
  /** The dependencies of each container that have not been met yet. One that was met once stays met. */
  private readonly unmet: Map<string, Container['dependsOn']>;

  constructor(world: World, byMachine: ReadonlyMap<string, Container>) {
    this.world = world;
    this.byMachine = byMachine;
    this.unmet = new Map([...byMachine].map(([name, { dependsOn }]) => [name, dependsOn]));
  }

  get network(): ContainerNetwork | undefined {
    if (this.byMachine.size === 0) return undefined;
    return {
      resolves: (client, machine) => client === machine || !this.byMachine.has(client) || !this.isStopped(machine),
      admits: (client, server) => this.admits(client, server),
      wasRefused: (client) => this.recentRefusalOf(client) !== undefined,
    };
  }

  /** `plain` has the program of each machine as it runs outside a container. */
  programOf(machine: string, plain: ReadonlyMap<string, Program>): Program {
    const { volumes = [], steps = [], pid1, hostname } = this.byMachine.get(machine) ?? {};
    const inside = (name: string): Program => {
      const program = plain.get(name) as Program;
      return {
        ...program,
        ...(volumes.length > 0 && { volumes }),
        // While a step runs, process 1 is the script's shell, which ignores a signal without a handler too.
        ...(pid1 === 'program' && { isInit: true }),
        ...(this.byMachine.get(name)?.mayFail === true && { mayFail: true }),
        ...(hostname !== undefined && { hostname, env: { HOSTNAME: hostname, ...program.env } }),
      };
    };
    return { ...inside(machine), ...(steps.length > 0 && { steps: stepsOf(steps, inside) }) };
  }

  /** Returns the options that a restart policy adds to a node's. */
  nodeOf(machine: string, node: { readonly supervisor?: SupervisorOptions } | undefined): object {
    const { attempts = 0 } = this.byMachine.get(machine)?.restart ?? {};
    return attempts > 0 ? { supervisor: node?.supervisor ?? BACKOFF } : {};
  }

  hasDependencies(machine: string): boolean {
    return (this.byMachine.get(machine)?.dependsOn.length ?? 0) > 0;
  }

  awaitsHealth(machine: string, other: string): boolean {
    const { dependsOn = [] } = this.byMachine.get(machine) ?? {};
    return dependsOn.some(([name, condition]) => name === other && condition === 'healthy');
  }

  /** Returns the reason why a machine cannot have its first start yet, if there is one. */
  obstacleOf(machine: string): string | undefined {
    const unmet = this.unmet.get(machine)?.filter(([other, condition]) => !this.hasReached(other, condition)) ?? [];
    this.unmet.set(machine, unmet);
    const [other, condition] = unmet[0] ?? [];
    if (other === undefined) return undefined;
    if (condition !== 'healthy')
      return `${other}, on which it depends, never ${condition === 'started' ? 'started' : 'exited with code 0'}`;
    const { failure = 'it accepted no connections' } = this.health.get(other) ?? {};
    return `${other}, on which it depends, never became healthy: ${failure}`;
  }

  /** Records that a fault has ended a program, or that it has exited after its start-up. */
  stopped(machine: string): void {
    if (!this.restarts.has(machine)) this.restarts.set(machine, 'stopped');
  }

  /** Records that a program has exited with an error. */
  failed(machine: string, isStartingUp: boolean): void {
    if (isStartingUp && this.restarts.has(machine)) this.restarts.set(machine, 'failed');
    const refusal = this.recentRefusalOf(machine);
    if (refusal !== undefined) refusal.wasFatal = true;
  }

  warningsOf(machine: string): readonly Warning[] {
    const omitted = omittedIn(this.byMachine.get(machine)?.steps ?? []);
    const early = this.earlyStartOf(machine);
    if (omitted.length === 0 || this.restarts.get(machine) !== 'failed') return early;
    const message =
      `the failed restart of ${machine} may be a false alarm, because Docker would first run these steps of its ` +
      `entry script, which Orrery does not repeat: ${omitted.join('; ')}`;
    return [...early, warning('omitted-entry-steps', machine, message)];
  }

  /** Warns if a container started too early for a server, unless a retry or its restart policy made up for that. */
  private earlyStartOf(machine: string): readonly Warning[] {
    const { key, restart } = this.byMachine.get(machine) as Container;
    const refusal = this.refusals.get(machine);
    if (refusal === undefined) return [];
    if (refusal.hasRecovered && (!refusal.wasFatal || restart !== undefined)) return [];
    const server = this.byMachine.get(refusal.server)?.key;
    const remedy = `${server} a healthcheck and depend on it with condition: service_healthy, or retry the connection`;
    const message =
      `${key} connected to ${server} while that was still starting, and ${refusal.wasFatal ? 'exited' : 'never tried again'}. ` +
      `A new container refuses connections at first (here for ${durationText(this.byMachine.get(refusal.server)?.startsIn ?? 0)}), ` +
      `and depends_on does not wait for that by default. Give ${remedy}`;
    return [{ ...warning('early-start', key, message), advice: `give ${remedy}` }];
  }

  private recentRefusalOf(client: string): Refusal | undefined {
    const refusal = this.refusals.get(client);
    return refusal?.hasRecovered === false && this.world.now - refusal.at <= CONSEQUENCE ? refusal : undefined;
  }

  /** The name of a machine that has crashed still resolves, because that is a failure of its host, not a stop. */
  private isStopped(machine: string): boolean {
    if (!this.byMachine.has(machine)) return false;
    return this.world.named(machine).hasExited || (!this.startedAt.has(machine) && this.hasDependencies(machine));
  }

  private isStarting(machine: string): boolean {
    const { startsIn = 0 } = this.byMachine.get(machine) ?? {};
    return this.world.now < (this.startedAt.get(machine) ?? 0) + startsIn;
  }

  /** The machines of one service, such as its brokers, always reach each other. */
  private admits(client: string, server: string): boolean {
    const { key } = this.byMachine.get(client) ?? {};
    if (key === undefined || key === this.byMachine.get(server)?.key) return true;
    const last = this.refusals.get(client);
    if (!this.isStarting(server)) {
      if (last !== undefined && this.byMachine.get(last.server)?.key === this.byMachine.get(server)?.key)
        last.hasRecovered = true;
      return true;
    }
    this.refusals.set(client, { server, at: this.world.now, hasRecovered: false, wasFatal: last?.wasFatal === true });
    return false;
  }

  private hasReached(machine: string, condition: Condition): boolean {
    const state = this.world.named(machine).state as ProgramState | undefined;
    if (condition === 'completed') return state?.exitCode === 0;
    if (condition === 'started') return this.byMachine.has(machine) ? this.startedAt.has(machine) : state !== undefined;
    if (this.isStarting(machine)) return false;
    if (this.byMachine.get(machine)?.healthcheck === undefined) return (state?.ports.length ?? 0) > 0;
    return this.health.get(machine)?.status === 'healthy';
  }
}
