/** Logs the calls of programs in a run with experiments, and holds or breaks those that a trap matches. */
import type { World } from '../../../sim/index.ts';
import { restartProcess, signal } from '../../../sim/world/process.ts';
import type { Layout } from '../../layout.ts';
import type { Incarnation, ProgramWorld } from '../../os/machine/incarnation.ts';
import type { ProgramState } from '../../os/machine/state.ts';
import { isLoadGenerator } from '../load/placement.ts';
import type { Gate, GateAction, GatedCall, Trap } from './gate-types.ts';
import { GatedConnection, type ArmedTrap, type Checkpoint } from './gated-connection.ts';

class WorldGate implements Gate, Checkpoint {
  readonly calls: GatedCall[] = [];
  private readonly world: World;
  private readonly known: Layout<object>['known'];
  private readonly armed = new Set<ArmedTrap>();

  constructor(world: World, known: Layout<object>['known']) {
    this.world = world;
    this.known = known;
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
    for (const machine of this.known.get(component) ?? []) this.kill(machine);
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
  { machines, known }: Layout<object>,
  { addresses, running, watcherOf }: Pick<ProgramWorld, 'addresses' | 'running' | 'watcherOf'>,
): ProgramWorld['watcherOf'] {
  if (world.experiment === undefined) return watcherOf;
  const gate = new WorldGate(world, known);
  gates.set(world, gate);
  const programs = new Map<string, { readonly from: string; readonly component: string }>();
  for (const [name, entry] of machines)
    if ('program' in entry && !isLoadGenerator(entry.program))
      programs.set(addresses[name] as string, { from: name, component: entry.key });
  return (name, out) => {
    const watcher = watcherOf(name, out);
    const isToProgram = programs.has(addresses[name] as string);
    return {
      datagram() {},
      ...watcher,
      tap(end) {
        const next = watcher?.tap(end);
        const caller = programs.get(end.peer);
        if (caller === undefined || end.peerTag === undefined) return next;
        const { machine, storage } = running.get(name) as Incarnation;
        const valve = new GatedConnection(gate, {
          route: { ...caller, to: name, isToProgram },
          end,
          callee: world.named(name),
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
