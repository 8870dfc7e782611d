/** Options that several commands share. */
import type { Options } from 'yargs';

/** Declares a repeatable string option, such as `-p a=1 -p b=2`. */
export const repeatable = (describe: string) =>
  ({ type: 'string', array: true, nargs: 1, requiresArg: true, describe }) as const satisfies Options;

export const PARAM = {
  alias: 'p',
  ...repeatable(
    'Set a parameter or any field of a YAML design: name=value, such as timeout=250ms or api.instances=3. Repeatable',
  ),
} as const;

export const FAULTS = {
  type: 'string',
  requiresArg: true,
  describe: 'Fault schedule that replaces the scenario’s faults: a JSON file, or an inline JSON array',
} as const satisfies Options;

/**
 * The content of a run's HTML report: the recorded trace, or only the inputs from which the browser repeats the run.
 */
export type PageKind = 'recorded' | 'seed' | 'quick';

export const PAGES = {
  choices: ['recorded', 'seed', 'quick'] as const satisfies readonly PageKind[],
  default: 'recorded' as const satisfies PageKind,
  requiresArg: true,
  describe:
    'Content of HTML reports. recorded: the full trace; seed: only the inputs, rerun in the browser; quick: like seed, but faster to write',
} as const satisfies Options;

/** Declares the wall-clock timeout of one run. */
export const timeoutOption = (usual: string) =>
  ({
    type: 'string',
    requiresArg: true,
    default: usual,
    describe: 'Wall-clock time limit for one run. An infinite loop fails only that run',
  }) as const satisfies Options;

export const SCENARIO = {
  type: 'string',
  demandOption: true,
  describe: 'Scenario name or file (.yaml, .ts, .js)',
} as const satisfies Options;

export const BUNDLED = {
  type: 'boolean',
  default: false,
  describe: 'Use the bundled scenarios instead of your project’s',
} as const satisfies Options;
