/** Makes the actor of a machine start, restart and stop its program as Docker does. */
import {
  SET_UP_PROBLEMS,
  type Actor,
  type Context,
  type Micros,
  type ReportsSetUp,
  type Signal,
} from '../../sim/internal.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import type { ProgramProtocol, ProgramState } from '../os/machine/state.ts';
import type { Containers } from './containers.ts';
import { testHealth } from './health-check.ts';
import type { HealthCheck } from './options.ts';

type ProgramActor = Actor<ProgramState, ProgramProtocol> & Partial<ReportsSetUp>;
type Ctx = Context<ProgramState>;

const HEALTH_CHECK = 'health check';

/** Returns the actor unchanged if the machine is no container. */
export function inContainer(
  actor: ProgramActor,
  machine: string,
  containers: Containers,
  cluster: ProgramWorld,
): ProgramActor {
  const container = containers.byMachine.get(machine);
  const { process } = actor;
  if (container === undefined || process === undefined) return actor;
  const { restart, stopSignal, stopGrace, pid1 } = container;
  const { world } = cluster;
  const health = watchHealth(machine, containers, cluster);
  let restarts = 0;
  /** A program that has done its work does not run again, even if a fault restarts its machine. */
  let hasFinished = false;
  /** Whether the machine has booted since then, so that it has no kernel that could answer. */
  let isOff = false;

  const start = (state: ProgramState, ctx: Ctx, startProgram: () => void): void => {
    if (hasFinished) {
      state.exitCode = 0;
      return ctx.exit('exit code 0');
    }
    if (!containers.startedAt.has(machine)) containers.startedAt.set(machine, world.now);
    startProgram();
    health.started(ctx);
  };
  const handlers = Object.entries(actor.on ?? {}) as [string, (...args: unknown[]) => void][];
  return {
    ...actor,
    [SET_UP_PROBLEMS](...args) {
      const problems = actor[SET_UP_PROBLEMS]?.(...args);
      return { ...problems, warnings: [...(problems?.warnings ?? []), ...containers.warningsOf(machine)] };
    },
    start(state, ctx) {
      isOff = hasFinished;
      if (containers.startedAt.has(machine)) containers.stopped(machine);
      restarts = 0;
      start(state, ctx, () => actor.start?.(state, ctx));
    },
    timers: { ...actor.timers, [HEALTH_CHECK]: health.test },
    on: Object.fromEntries(
      handlers.map(([kind, take]) => [kind, (...args: unknown[]) => (isOff ? undefined : take(...args))]),
    ),
    process: {
      grace: stopGrace,
      start: (state, ctx) => start(state, ctx, () => process.start(state, ctx)),
      resetConnections: (...args) => (isOff ? 0 : (process.resetConnections?.(...args) ?? 0)),
      closeConnection: (...args) => !isOff && process.closeConnection?.(...args) === true,
      signal(state, name, ctx) {
        // As after `docker restart`, the policy's count starts over.
        restarts = 0;
        containers.stopped(machine);
        const sent = name === 'SIGTERM' ? stopSignal : name;
        if (sent !== name) ctx.note(`its stop signal is ${sent}`);
        if (sent !== 'SIGKILL' && pid1 === 'shell')
          return ctx.note(`process 1 of the container does not pass ${sent} on to the program`);
        process.signal(state, sent as Signal, ctx);
      },
      mayRestart({ exitCode }) {
        if (cluster.running.get(machine)?.startUps.hasExitedLate === true) containers.stopped(machine);
        if (exitCode !== 0) containers.failed(machine, cluster.running.get(machine)?.startUps.hasExitedLate !== true);
        const isAlways = restart?.isAlways ?? world.named(machine).supervisor !== undefined;
        hasFinished = exitCode === 0 && !isAlways;
        return isAlways || (!hasFinished && restarts++ < (restart?.attempts ?? 0));
      },
    },
  };
}

interface HealthWatch {
  /** Called at each start of the program. */
  started(ctx: Ctx): void;
  test(state: ProgramState, ctx: Ctx): void;
}

/** Docker takes no action when a running container turns unhealthy, so the tests end with the first result. */
function watchHealth(machine: string, containers: Containers, cluster: ProgramWorld): HealthWatch {
  const { healthcheck } = containers.byMachine.get(machine) ?? {};
  let startedAt: Micros = 0;
  let durations: Micros[] = [];
  const scheduleTest = (ctx: Ctx): void => {
    const { status = 'starting' } = containers.health.get(machine) ?? {};
    if (healthcheck !== undefined && status === 'starting') ctx.setTimer(HEALTH_CHECK, healthcheck.interval);
  };
  const test = (state: ProgramState, ctx: Ctx): void => {
    const check = healthcheck as HealthCheck;
    const testedAt = cluster.world.now;
    cluster.running.get(machine)?.step(state, (own) => {
      testHealth(own, check, (failure) => {
        if (containers.health.get(machine)?.status === 'healthy') return;
        durations = [cluster.world.now - testedAt, ...durations].slice(0, check.retries);
        const limit = durations.reduce((sum, one) => sum + one, check.within);
        const status = cluster.world.now - startedAt >= limit ? 'unhealthy' : 'starting';
        containers.health.set(machine, failure === undefined ? { status: 'healthy' } : { status, failure });
        if (failure === undefined) ctx.note('the health check has succeeded');
        scheduleTest(ctx);
      });
      own.wake();
    });
  };
  return {
    test,
    started(ctx) {
      startedAt = cluster.world.now;
      durations = [];
      scheduleTest(ctx);
    },
  };
}
