/** Delays the first start of a program until other machines are ready, as `depends_on` does in Compose. */
import {
  ConfigError,
  START_UP_FAILURE,
  type Actor,
  type Context,
  type ReportsStartUp,
  type World,
} from '../sim/internal.ts';
import type { Containers } from './containers/containers.ts';
import type { Layout } from './layout.ts';
import type { ProgramProtocol, ProgramState } from './os/machine/state.ts';

type ProgramActor = Actor<ProgramState, ProgramProtocol> & Partial<ReportsStartUp>;

const TIMER = 'start order';
const POLL = '20ms';

const listOf = ({ machines }: Layout<object>, machine: string): unknown => {
  const entry = machines.get(machine);
  return entry !== undefined && 'program' in entry ? (entry.program as { startAfter?: unknown }).startAfter : undefined;
};

/**
 * Returns the machines for which a machine waits.
 * @throws ConfigError if its `startAfter` is invalid or leads back to it.
 */
function awaitedBy(layout: Layout<object>, machine: string): readonly string[] {
  const direct = (name: string): readonly string[] => {
    const given = listOf(layout, name) ?? [];
    if (Array.isArray(given) && given.every((one: string) => layout.known.has(one)))
      return given.flatMap((one: string) => layout.known.get(one) ?? []);
    const expected = `a list with some of the machines ${[...layout.known.keys()].join(', ')}`;
    throw new ConfigError(`machines.${layout.machines.get(name)?.key}.startAfter`, given, expected);
  };
  // The instances of a program have the same list, so the first stands for all.
  const firstOf = (name: string): string => layout.known.get(layout.machines.get(name)?.key ?? name)?.[0] ?? name;
  const reached = new Set(direct(machine).map(firstOf));
  for (const name of reached) for (const next of direct(name)) reached.add(firstOf(next));
  if (!reached.has(firstOf(machine))) return direct(machine);
  const where = `machines.${layout.machines.get(machine)?.key}.startAfter`;
  throw new ConfigError(where, listOf(layout, machine), 'machines that do not wait for this one');
}

/** Returns the actor of one machine. Until its program starts, the machine does not respond. */
export function inStartOrder(
  actor: ProgramActor,
  machine: string,
  layout: Layout<object>,
  world: World,
  containers: Containers,
): ProgramActor {
  // A container's own condition for a machine is more exact.
  let awaited = awaitedBy(layout, machine).filter((name) => !containers.awaitsHealth(machine, name));
  const { process } = actor;
  if ((awaited.length === 0 && !containers.hasDependencies(machine)) || process === undefined) return actor;
  const isReady = (name: string): boolean => {
    const state = world.named(name).state as ProgramState | undefined;
    return state !== undefined && (state.exitCode === 0 || state.ports.length > 0);
  };
  let hasStarted = false;
  const start = (state: ProgramState, ctx: Context<ProgramState>): void => {
    awaited = awaited.filter((name) => !isReady(name));
    hasStarted = containers.obstacleOf(machine) === undefined && awaited.length === 0;
    if (hasStarted) actor.start?.(state, ctx);
    else ctx.setTimer(TIMER, POLL);
  };
  const handlers = Object.entries(actor.on ?? {}) as [string, (...args: unknown[]) => void][];
  return {
    ...actor,
    [START_UP_FAILURE](node, now) {
      // If all are ready and the program has not started, a fault is keeping its own machine down.
      const missing = awaited.filter((name) => !isReady(name));
      const obstacle = containers.obstacleOf(machine);
      if (missing.length === 0 && obstacle === undefined) return actor[START_UP_FAILURE]?.(node, now);
      const reason =
        obstacle ?? `${missing.join(', ')}, named in its startAfter, neither listened on a port nor exited with code 0`;
      return { at: now, isAtBoot: true, isWaiting: true, reason };
    },
    start,
    timers: { ...actor.timers, [TIMER]: start },
    on: Object.fromEntries(
      handlers.map(([kind, take]) => [kind, (...args: unknown[]) => (hasStarted ? take(...args) : undefined)]),
    ),
    process: {
      ...process,
      start: (state, ctx) => (hasStarted ? process.start(state, ctx) : start(state, ctx)),
      resetConnections: (...args) => (hasStarted ? (process.resetConnections?.(...args) ?? 0) : 0),
      closeConnection: (...args) => hasStarted && process.closeConnection?.(...args) === true,
      signal(state, name, ctx) {
        if (hasStarted) return process.signal(state, name, ctx);
        ctx.cancelTimer(TIMER);
        ctx.exit(name);
      },
    },
  };
}
