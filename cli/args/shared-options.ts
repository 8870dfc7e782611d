/** Options that several commands have. */
import type { Options } from 'yargs';

/** A word that can be given several times: `-p a=1 -p b=2`. */
export const words = (describe: string) =>
  ({ type: 'string', array: true, nargs: 1, requiresArg: true, describe }) as const satisfies Options;

export const PARAM = {
  alias: 'p',
  ...words('name=value, repeatable; durations such as 250ms; any field of a YAML design, such as api.copies=3'),
} as const;

export const FAULTS = {
  type: 'string',
  requiresArg: true,
  describe: 'fault schedule that replaces the scenario’s own: a JSON file, or JSON that begins with [',
} as const satisfies Options;

/** What pages of runs carry. */
export type PageKind = 'recorded' | 'seed' | 'quick';

export const PAGES = {
  choices: ['recorded', 'seed', 'quick'] as const satisfies readonly PageKind[],
  default: 'recorded' as const satisfies PageKind,
  requiresArg: true,
  describe:
    'what pages carry: the recorded trace; or only what decides the run, which the page runs when it is opened: as small as can be (seed), or written at once (quick)',
} as const satisfies Options;

/** Host time of one run. */
export const limitOption = (usual: string) =>
  ({
    type: 'string',
    requiresArg: true,
    default: usual,
    describe: 'host time that one run may take: code that never returns costs its own run only',
  }) as const satisfies Options;

export const SCENARIO = {
  type: 'string',
  demandOption: true,
  describe: 'name of a bundled scenario, or path of a file that holds one (.ts, .js, .yaml)',
} as const satisfies Options;

export const BUNDLED = {
  type: 'boolean',
  default: false,
  describe: 'scenarios that come with orrery, not those of your project',
} as const satisfies Options;
