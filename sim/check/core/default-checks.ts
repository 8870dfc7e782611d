/** Lets an actor supply checks that the scenario does not list. */
import type { Warning } from '../../base/diagnostics/warning.ts';
import type { ExerciseRecord } from '../../trace/exercise-record.ts';
import type { World } from '../../world/world.ts';
import type { Check, FaultlessRun, RunView } from './check.ts';
import type { Verdict } from './verdict.ts';

/** Whether a known finding accepts a problem. */
export type Novelty = 'new' | 'depends on faults' | 'known';

/** The key under which the actors of programs and async nodes supply their default checks. */
export const DEFAULT_CHECKS: unique symbol = Symbol.for('orrery.defaultChecks');

/** A problem of an HTTP route that orrery.known.yaml accepts, or that an exploration has found. */
export interface RouteWarning {
  /** `server-error` or `lost-resource`. In a search, it can also be a gap of the exploration. */
  readonly code: string;
  /** The route, such as `POST /users`. */
  readonly subject: string;
  readonly message: string;
  /** @internal In an exploration, the violated check and the names by which known findings refer to the problem. */
  readonly violates?: { readonly check: string; readonly ways: readonly string[] };
}

/** The title of the default check of async nodes. */
export const NO_OPERATION_HANGS = 'no operation waits forever';

/** Repeats the run without checks, and returns its world, unless it may not be repeated. `prepare` can make it continue after its end. */
export type Extend = (prepare: (world: World) => void) => World | undefined;

/** Work that is pending at the end of a run, and that a verdict has assumed to end. */
export interface PendingWork {
  /** Makes the run continue while the work is pending. */
  follow(): void;
  hasEnded(): boolean;
}

export interface DefaultChecks {
  /** Called when the run ends. */
  finish(view: RunView, faultless: () => FaultlessRun | undefined, extend: Extend): readonly Verdict[];
  /** `finish` may set it if the world `mayContinue`. */
  readonly pendingWork?: PendingWork | undefined;
  /** Set if they do not check progress, so that the default recovery check is still needed. */
  readonly keepsRecoveryCheck?: boolean;
  /** The choices and events of an exercise. */
  readonly exercise?: ExerciseRecord | undefined;
  /** The problems that orrery.known.yaml accepts. */
  readonly warnings: readonly Warning[];
  /** The accepted problems whose messages differ between runs. A search counts them, and prints one example. */
  readonly workWarnings?: readonly Warning[];
  readonly routeWarnings: readonly RouteWarning[];
  /** A search with known findings sets `noveltyOf`. A check then prefers a new problem as its witness. */
  readonly search: { noveltyOf?: (check: string, ways: readonly string[], hasFaults: boolean) => Novelty };
}

/** An actor that supplies default checks. */
export interface HasDefaultChecks {
  readonly [DEFAULT_CHECKS]: DefaultChecks;
}

export const defaultChecksIn = ({ nodes }: World): readonly DefaultChecks[] => [
  ...new Set(nodes.flatMap(({ actor }) => (actor.spec as Partial<HasDefaultChecks>)[DEFAULT_CHECKS] ?? [])),
];

export const exerciseIn = (world: World): ExerciseRecord | undefined =>
  defaultChecksIn(world).find((one) => one.exercise)?.exercise;

export const unobservedIn = (world: World): readonly { check: string; id: string; unobserved: string }[] =>
  exerciseIn(world)?.unobserved.map(({ check, reason }) => ({ check, id: check, unobserved: reason })) ?? [];

export const routeWarningsIn = (world: World): readonly RouteWarning[] =>
  defaultChecksIn(world).flatMap(({ routeWarnings }) => routeWarnings);

/** Returns one verdict per name. A scenario's own check replaces the default check of the same name. */
export function defaultVerdicts(
  world: World,
  view: RunView,
  own: readonly Check[],
  faultless: () => FaultlessRun | undefined,
  extend: Extend,
): Iterable<Verdict> {
  const verdicts = new Map<string, Verdict>();
  for (const verdict of defaultChecksIn(world).flatMap((one) => one.finish(view, faultless, extend)))
    if (verdicts.get(verdict.check)?.status !== 'violated') verdicts.set(verdict.check, verdict);
  for (const { name } of own) verdicts.delete(name);
  return verdicts.values();
}
