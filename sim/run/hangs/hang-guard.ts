/** Ends a run in which one event of the user's code does not return. */
import { finished, type Slices } from '../../kernel/engine.ts';
import type { Limits } from '../../kernel/limits.ts';
import type { World } from '../../world/world.ts';
import type { Subject } from './known-hangs.ts';
import { TimedGuard } from './timed-guard.ts';
import { timeoutMsOf } from './timeout.ts';

export interface HangGuard {
  /** Called between two events. Returns whether the slice must end. */
  readonly isSliceOver: (() => boolean) | undefined;
  /** Boots the nodes. */
  boot(): Slices<void>;
  /**
   * Runs the slices, and returns their result.
   * @throws SimulationError (`hang`) if an event does not return. The world is then unusable, except for its `cleanUps`.
   */
  run<T>(slices: Slices<T>): T;
}

export interface Guarded {
  readonly scenario: Subject;
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly limits: Limits;
}

/** Call it after `build`. It also guards the final checks. Programs cannot be interrupted safely. */
export function hangGuardOf(world: World, guarded: Guarded): HangGuard {
  const wholeMs = world.nodes.some(isProgram) ? undefined : timeoutMsOf(guarded.limits);
  if (wholeMs === undefined) return { isSliceOver: undefined, boot: () => bootAtOnce(world), run: finished };
  return new TimedGuard(world, guarded, wholeMs);
}

// oxlint-disable-next-line require-yield -- It is a single slice.
function* bootAtOnce(world: World): Slices<void> {
  world.start();
}

const isProgram = ({ guard, actor }: World['nodes'][number]): boolean =>
  guard === undefined && actor.spec.process !== undefined;
