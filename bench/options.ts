/** The options of `npm run bench`. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { isComposeFile } from '../harness/load/loaded-scenario.ts';
import { ConfigError } from '../sim/base/errors.ts';
import { ENGINE_BUNDLE, type Row } from './base/row.ts';
import { COMMANDS } from './workloads/commands.ts';
import { races } from './workloads/races.ts';
import { SCHEDULES } from './workloads/schedules.ts';

export interface Options {
  readonly help: boolean;
  readonly quick: boolean;
  readonly json: boolean;
  readonly rows: readonly Row[];
  /** The absolute path of the build to compare with. */
  readonly against?: string;
  /** The absolute path of the Compose file for the row `races`. */
  readonly project?: string;
}

export const HELP = `npm run bench -- [options]: what the engine takes, each row beside its reference in the same run

  --quick            fewer rounds, less work, a few of the searches; under 90 s on an idle machine. To see that it runs,
                     not to judge by
  --only <row>       one row by its name; again for another one; \`schedules\` selects the ten searched scenarios
  --against <folder> runs those scenarios in turns with the built Orrery in that folder, and requires equal digests;
                     with --only commands, compares whole commands instead, and marks a loss of more than a tenth
  --project <file>   measures the row \`races\` on that Compose file instead of examples/polls
  --json             measurements and facts about the machine as JSON, on stdout
  --help             this

Ratios travel from machine to machine, nanoseconds do not. Each row runs in a process of its own, in turns with its reference.
Exits with 1 when a row could not be measured. A budget that is not met is shown and is no error.
`;

const FLAG = { type: 'boolean', default: false } as const;

/**
 * Parses the command line.
 * @throws ConfigError if an option is invalid.
 */
export function readOptions(args: readonly string[], rows: readonly Row[]): Options {
  const { help, quick, json, only, against, project } = parsed(args);
  if (project !== undefined) {
    if (against !== undefined || only?.some((name) => name !== races.name) === true)
      throw new ConfigError('--project', project, `neither --against nor a row other than ${races.name} beside it`);
    if (!isComposeFile(project))
      throw new ConfigError('--project', project, 'a Compose file, such as app/compose.yaml');
    return { help, quick, json, rows: rowsNamed([races.name], rows), project: resolve(project) };
  }
  if (against === undefined) return { help, quick, json, rows: rowsNamed(only, rows) };
  const chosen = rowsNamed(only ?? [SCHEDULES], rows);
  const other = chosen.find(({ group }) => group !== SCHEDULES && group !== COMMANDS);
  if (other !== undefined)
    throw new ConfigError(
      '--only',
      other.name,
      `${SCHEDULES}, ${COMMANDS} or one of their rows, because only those take --against`,
    );
  if (!existsSync(resolve(against, ENGINE_BUNDLE)))
    throw new ConfigError('--against', against, `a folder that contains ${ENGINE_BUNDLE}; run npm ci there`);
  return { help, quick, json, rows: chosen, against: resolve(against) };
}

function parsed(args: readonly string[]) {
  const options = {
    quick: FLAG,
    json: FLAG,
    help: { ...FLAG, short: 'h' },
    only: { type: 'string', multiple: true },
    against: { type: 'string' },
    project: { type: 'string' },
  } as const;
  try {
    return parseArgs({ args: [...args], options }).values;
  } catch (error) {
    throw new ConfigError('options', args.join(' '), `those that --help lists (${(error as Error).message})`);
  }
}

/** Returns the named rows and groups of rows in the order of the table. */
function rowsNamed(names: readonly string[] | undefined, rows: readonly Row[]): readonly Row[] {
  if (names === undefined) return rows;
  const known = [...new Set(rows.flatMap(({ name, group = name }) => [group, name]))];
  for (const name of names)
    if (!known.includes(name)) throw new ConfigError('--only', name, `one of the rows ${known.join(', ')}`);
  return rows.filter(({ name, group = name }) => names.includes(name) || names.includes(group));
}
