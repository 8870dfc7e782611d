/** Runs the server of a service as the program of a machine. */
import {
  REPLICATED,
  SIMULATION_GAP,
  type Context,
  type ReportsGaps,
  type SimulationGap,
  SET_UP_PROBLEMS,
  type ReportsSetUp,
} from '../../sim/internal.ts';
import { builtInProgram, withContext, type Placement } from '../clients/load/placement.ts';
import { noteTimer } from '../os/base/timeout.ts';
import type { ProgramState } from '../os/machine/state.ts';
import type { Thread } from '../node/runtime/thread.ts';
import { ErrorWatch } from './error-watch.ts';
import type { ServiceHost } from './host.ts';
import { reportRequest, serviceIdentity, watchedRequest } from './requests.ts';
import type { ServiceMachine, ServicePlace } from './service.ts';

/** The machines of a service share one place in each run. */
const watches = new WeakMap<ServicePlace, ErrorWatch>();

/** `nameOf` returns the name of the machine that has an address. */
export function placeService(
  { start, replicated, warnings }: ServiceMachine,
  product: string,
  place: ServicePlace,
  nameOf: (address: string) => string | undefined,
): Placement {
  let ctx: Context<ProgramState>;
  let first: SimulationGap | undefined;
  const gap = (reason: string): void => void (first ??= { at: place.now(), reason });
  const watch = watches.get(place) ?? new ErrorWatch(product, place);
  watches.set(place, watch);
  const reports: ReportsGaps & ReportsSetUp = {
    [SIMULATION_GAP]: () => first,
    [SET_UP_PROBLEMS]: () => ({
      ...watch.problems,
      warnings: [...(watch.problems.warnings ?? []), ...(warnings?.() ?? [])],
    }),
  };
  return {
    program: builtInProgram(place.folder, place.name, (thread) => {
      // An error in Orrery's own server must not look like a crash of the real one.
      thread.process.on('uncaughtException', (error: unknown) =>
        gap(`the server failed with ${error instanceof Error ? error.stack : String(error)}`),
      );
      thread.loop.hold(place, true);
      start(hostOf(thread, ctx, gap, watch, nameOf));
    }),
    adapt: (actor) => ({
      ...withContext(actor, (own) => (ctx = own)),
      ...serviceIdentity(product, place.name),
      ...reports,
      [REPLICATED]: replicated,
    }),
  };
}

const hostOf = (
  thread: Thread,
  ctx: Context<ProgramState>,
  gap: ServiceHost['gap'],
  watch: ErrorWatch,
  nameOf: (address: string) => string | undefined,
): ServiceHost => ({
  thread,
  ctx,
  gap,
  name: thread.machine.name,
  require: <T>(id: string): T => thread.library(id) as T,
  wall: () => thread.machine.wall(),
  monotonic: () => thread.machine.monotonic(),
  random: () => thread.machine.random(),
  after(delay, act) {
    const task = thread.loop.after(Math.max(0, Math.ceil(delay)), act);
    return () => thread.loop.cancel(task);
  },
  noteExpiry: (delay) => noteTimer(thread.machine, delay),
  sessionOf({ remoteAddress = '', remotePort }) {
    const address = remoteAddress.replace(/^::ffff:/, '');
    return `${nameOf(address) ?? address}:${remotePort}`;
  },
  request: (session, text) => watchedRequest(reportRequest(ctx, session, text), text, watch),
  log: (line) => thread.owner.write(1, `${line}\n`),
});
