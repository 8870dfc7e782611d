/** Puts the load generators of a `machines()` call on their machines, and measures the servers that they drive. */
import { join } from 'node:path';
import type { Actor, Context } from '../../sim/index.ts';
import type { ProgramProtocol, ProgramState } from '../machine/state.ts';
import type { Program } from '../runtime/program.ts';
import { Generator, type Progress } from './generator.ts';
import type { LoadGenerator } from './options.ts';

type ProgramActor = Actor<ProgramState, ProgramProtocol>;

/** What runs on one machine. */
export interface Placement {
  readonly program: Program;
  /** Adapts the actor that runs programs to this machine. */
  readonly adapt: (actor: ProgramActor) => ProgramActor;
}

const isLoadGenerator = (given: object): given is LoadGenerator =>
  typeof (given as Partial<LoadGenerator> | undefined)?.prepare === 'function';

/** Returns an actor that passes the context of each boot to `booted`. */
const withContext = (actor: ProgramActor, booted: (ctx: Context<ProgramState>) => void): ProgramActor => ({
  ...actor,
  start(state, ctx) {
    booted(ctx);
    actor.start?.(state, ctx);
  },
});

/** `folder` is that of the scenario, and `programFrom` validates the options of an ordinary program. */
export function placementsOf<K extends string, P extends object>(
  machines: Readonly<Record<K, P | LoadGenerator>>,
  folder: string,
  programFrom: (given: Exclude<P, LoadGenerator>, name: string) => Program,
): Readonly<Record<K, Placement>> {
  const entries = Object.entries<P | LoadGenerator>(machines);
  const hasLoad = entries.some(([, given]) => isLoadGenerator(given));
  const place = (name: string, given: P | LoadGenerator): Placement => {
    if (isLoadGenerator(given)) return placeGenerator(given, folder);
    const program = programFrom(given as Exclude<P, LoadGenerator>, name);
    return hasLoad ? placeServer(program) : { program, adapt: (actor) => actor };
  };
  return Object.fromEntries(entries.map(([name, given]) => [name, place(name, given)])) as Record<K, Placement>;
}

function placeGenerator(options: LoadGenerator, folder: string): Placement {
  const callsOf = options.prepare(folder);
  const progress: Progress = { sent: 0, gaps: 0, backlog: [] };
  let ctx: Context<unknown>;
  return {
    program: {
      ...{ main: join(folder, 'load-generator'), args: [], execArgv: [], env: {}, files: {}, alias: {}, records: [] },
      ...{ cwd: folder, root: folder, workspace: folder, seenFrom: folder },
      builtIn: (thread) => new Generator(options, thread, ctx, callsOf(thread), progress).start(),
    },
    adapt: (actor) => ({
      ...withContext(actor, (own) => (ctx = own as Context<unknown>)),
      role: 'client',
      ...(options.workload.kind === 'open' ? { waiting: () => progress.backlog } : {}),
    }),
  };
}

/** Makes a program count its responses as the servers of designs do, so that reports show it as a component. */
function placeServer(program: Program): Placement {
  let ctx: Context<ProgramState>;
  return {
    program: { ...program, onResponse: (isError) => ctx.count(isError ? 'failed' : 'served') },
    adapt: (actor) => withContext(actor, (own) => (ctx = own)),
  };
}
