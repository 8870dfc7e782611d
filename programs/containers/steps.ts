/** The steps of a container's entry script, which precede its program at each start. */
import { checkOptions, ConfigError, type OptionFields } from '../../sim/index.ts';
import type { FileStep, Program, Steps } from '../os/base/program.ts';

/** One step of an entry script. It has exactly one option besides `once`. Paths are absolute. */
export interface StepOptions {
  /** The machine that runs this step before the first start. At each restart, its program runs in the container. */
  readonly run?: string;
  /**
   * Whether restarts omit the program of `run`.
   * @defaultValue `false`
   */
  readonly once?: boolean;
  /** The path for `rm -f`. */
  readonly remove?: string;
  /** The path for `rm -rf`. */
  readonly removeTree?: string;
  /** The path for `mkdir -p`. */
  readonly mkdir?: string;
  /** The path for `touch`. */
  readonly touch?: string;
  /** A command that is not simulated. If the program fails to restart, a warning names it. */
  readonly skipped?: string;
}

const STEP: OptionFields<StepOptions> = {
  run: true,
  once: true,
  remove: true,
  removeTree: true,
  mkdir: true,
  touch: true,
  skipped: true,
};
const ACTIONS = ['remove', 'removeTree', 'mkdir', 'touch'] as const;

/** @throws ConfigError if a step is invalid. */
export function checkSteps(given: readonly StepOptions[], programs: readonly string[], where: string): void {
  if (!Array.isArray(given)) throw new ConfigError(where, given, "a list, such as [{ remove: '/data/lock' }]");
  for (const [i, step] of given.entries()) {
    const { once, ...rest }: StepOptions = checkOptions(step, STEP, `${where}[${i}]`);
    const [name, value] = Object.entries(rest)[0] ?? [];
    const place = `${where}[${i}].${name}`;
    if (Object.keys(rest).length !== 1 || typeof value !== 'string')
      throw new ConfigError(`${where}[${i}]`, step, `a string in exactly one of run, ${ACTIONS.join(', ')}, skipped`);
    if (once !== undefined && (name !== 'run' || typeof once !== 'boolean'))
      throw new ConfigError(`${where}[${i}].once`, once, 'true or false, together with run');
    if (name === 'run' && !programs.includes(value))
      throw new ConfigError(place, value, `another program with one instance: ${programs.join(', ')}`);
    if (name !== 'run' && name !== 'skipped' && !value.startsWith('/'))
      throw new ConfigError(place, value, "an absolute path, such as '/data/lock'");
  }
}

const fileStepsOf = (step: StepOptions): FileStep[] =>
  ACTIONS.flatMap((action) => (step[action] === undefined ? [] : { action, path: step[action] }));

/**
 * Before the first start, other machines have run the script up to its last earlier program. Of those commands only
 * `mkdir` is repeated, because the folder may be on their own disks.
 */
export function stepsOf(given: readonly StepOptions[], programOf: (machine: string) => Program): Steps {
  const done = given.findLastIndex(({ run }) => run !== undefined);
  return {
    first: given.filter(({ mkdir }, i) => i > done || mkdir !== undefined).flatMap(fileStepsOf),
    later: given.flatMap<FileStep | Program>((step) =>
      step.run === undefined || step.once === true ? fileStepsOf(step) : programOf(step.run),
    ),
  };
}

/** Returns the names of the steps that a restart omits. */
export const omittedIn = (given: readonly StepOptions[]): string[] =>
  given.flatMap(({ run, once, skipped }) => (once === true ? run : skipped) ?? []);
