/** Logs the calls of programs in a run with experiments, and holds or breaks those that a trap matches. */
import type { World } from '../../sim/internal.ts';
import { restartProcess, signal } from '../../sim/world/nodes/process.ts';
import type { Incarnation, ProgramWorld } from '../os/machine/incarnation.ts';
import type { ProgramState } from '../os/machine/state.ts';
import { commitHolders } from './commit-holders.ts';
import type { Gate, GateAction, GatedCall, Trap } from './gate-types.ts';
import { GatedConnection, type ArmedTrap, type Checkpoint } from './gated-connection.ts';

/** The component of each machine that runs one of the user's programs. */
type Components = ReadonlyMap<string, string>;

class WorldGate implements Gate, Checkpoint {
  readonly calls: GatedCall[] = [];
  private readonly world: World;
  private readonly components: Components;
  private readonly armed = new Set<ArmedTrap>();

  constructor(world: World, components: Components) {
    this.world = world;
    this.components = components;
  }

  get starts(): number {
    return [...this.components.keys()].reduce((sum, machine) => sum + this.world.named(machine).processes, 0);
  }

  trap(action: GateAction, matches: (call: GatedCall) => boolean): Trap {
    const trap: ArmedTrap = {
      action,
      matches,
      caught: undefined,
      onRelease: undefined,
      release: () => {
        this.armed.delete(trap);
        trap.onRelease?.();
        trap.onRelease = undefined;
      },
    };
    this.armed.add(trap);
    return trap;
  }

  restart(component: string): void {
    for (const [machine, own] of this.components) if (own === component) this.kill(machine);
  }

  arrived(call: GatedCall): ArmedTrap | undefined {
    this.calls.push(call);
    for (const trap of this.armed) {
      if (!trap.matches(call)) continue;
      this.armed.delete(trap);
      trap.caught = call;
      return trap;
    }
    return undefined;
  }

  /** A process that a signal has stopped starts again after the boot time, without its restart policy or any backoff. */
  kill(machine: string): void {
    const { world } = this;
    const node = world.named(machine);
    const fire = (): void => {
      if (node.hasExited && (node.state as ProgramState).exitCode === 0 && !node.awaitsRestart) return;
      world.note(node, 'the experiment restarts the process');
      if (signal(world, node, 'SIGKILL') || !node.hasExited) return;
      // The process has died by itself, for example of a connection that the gate has reset.
      node.isStopping = true;
      restartProcess(world, node);
    };
    // The caller is in an event of another machine.
    world.after(0, { fire });
  }
}

const gates = new WeakMap<object, Gate>();

/** Defined in a run with experiments, once `machines()` has been called. */
export function gateOf(world: object): Gate | undefined {
  return gates.get(world);
}

/** In a run with experiments, extends the watchers, so that the connections from programs have a valve at the callee. */
export function gatingCalls(
  world: World,
  components: Components,
  { addresses, running, watcherOf }: Pick<ProgramWorld, 'addresses' | 'running' | 'watcherOf'>,
): ProgramWorld['watcherOf'] {
  if (world.experiment === undefined) return watcherOf;
  const gate = new WorldGate(world, components);
  gates.set(world, gate);
  const callers = new Map([...components].map(([from, component]) => [addresses[from], { from, component }]));
  return (name, out) => {
    const watcher = watcherOf(name, out);
    const isToProgram = components.has(name);
    return {
      datagram() {},
      ...watcher,
      tap(end) {
        const next = watcher?.tap(end);
        const caller = callers.get(end.peer);
        if (caller === undefined || end.peerTag === undefined) return next;
        const incarnation = running.get(name) as Incarnation;
        const { machine, storage } = incarnation;
        const valve = new GatedConnection(gate, {
          route: { ...caller, to: name, isToProgram },
          end,
          callee: world.named(name),
          holdCommit: (ordinal) => commitHolders.get(incarnation)?.(`${caller.from}:${end.peerPort}`, ordinal),
          soon(act) {
            machine.network.loop.soon(act);
            storage.wake?.();
          },
        });
        return {
          read() {},
          wrote() {},
          ...next,
          valve,
          closed() {
            valve.closed();
            next?.closed();
          },
        };
      },
    };
  };
}
