/** The options of `npm run bench:bugs`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ConfigError, oneOf, type Scenario, type SearchStrategy } from '../../sim/index.ts';
import { SEARCH_STRATEGIES } from '../../sim/search/strategies/strategy.ts';
import { ALL_BUGS } from './index.ts';

export interface Options {
  readonly bugs: readonly Scenario[];
  readonly strategies: readonly SearchStrategy[];
  readonly seeds: readonly string[];
  /** The maximum number of schedules in one search. */
  readonly most: number;
  readonly fixed: boolean;
  /** Another checkout, whose default search is the baseline. */
  readonly base: string | undefined;
}

const OPTIONS = {
  strategy: { type: 'string' },
  base: { type: 'string' },
  seeds: { type: 'string', default: '10' },
  most: { type: 'string', default: '1500' },
  fixed: { type: 'boolean', default: false },
} as const;

function parsed(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
  } catch (error) {
    const expected = `--strategy, --base, --seeds, --most, --fixed and names of bugs (${(error as Error).message})`;
    throw new ConfigError('options', args.join(' '), expected);
  }
}

function positiveInteger(option: string, text: string): number {
  const count = Number(text);
  if (!Number.isSafeInteger(count) || count < 1) throw new ConfigError(option, text, 'an integer of at least 1');
  return count;
}

/**
 * Parses the command line.
 * @throws ConfigError if an option or the name of a bug is invalid.
 */
export function readOptions(args: readonly string[]): Options {
  const { values, positionals } = parsed(args);
  const { base, strategy = base === undefined ? 'random,alternate' : 'alternate' } = values;
  if (base !== undefined && !existsSync(join(base, 'sim/index.ts')))
    throw new ConfigError('--base', base, 'the folder of a checkout of Orrery');
  const strategies = strategy.split(',') as SearchStrategy[];
  const known = ALL_BUGS.map(({ name }) => name);
  for (const name of positionals) oneOf(name, known, 'bug');
  return {
    bugs: ALL_BUGS.filter(({ name }) => positionals.length === 0 || positionals.includes(name)),
    strategies: [...new Set(strategies)].map((name) => oneOf(name, SEARCH_STRATEGIES, '--strategy')),
    seeds: Array.from({ length: positiveInteger('--seeds', values.seeds) }, (_, i) => `bugs/${i + 1}`),
    most: positiveInteger('--most', values.most),
    fixed: values.fixed,
    base,
  };
}
