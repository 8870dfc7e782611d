/** Maps Elle's names of consistency models to Orrery's isolation levels. */
import { ConfigError, LEVELS, oneOf, type Level } from '../../../sim/index.ts';

const BY_NAME = new Map<string, Level>(LEVELS.map((level) => [level.replaceAll(' ', '-'), level]));

const CONSISTENCY_MODELS: readonly string[] = [...BY_NAME.keys()];

const ALIASES = new Map([
  ['PL-1', 'read-uncommitted'],
  ['PL-2', 'read-committed'],
  ['PL-2.99', 'repeatable-read'],
  ['PL-SI', 'snapshot-isolation'],
  ['PL-3', 'serializable'],
  ['conflict-serializable', 'serializable'],
  ['PL-SS', 'strict-serializable'],
  ['strong-serializable', 'strict-serializable'],
]);

/** The models that Orrery cannot check, under the strongest one that they imply and that it can check. */
const WEAKER: Readonly<Record<string, readonly string[]>> = {
  'read-uncommitted': ['strong-read-uncommitted', 'strong-session-read-uncommitted'],
  'read-committed': [
    'consistent-view',
    'cursor-stability',
    'forward-consistent-view',
    'monotonic-atomic-view',
    'monotonic-snapshot-read',
    'monotonic-view',
    'strong-read-committed',
    'strong-session-read-committed',
    'update-serializable',
  ],
  'read-atomic': ['causal-cerone', 'parallel-snapshot-isolation', 'prefix', 'update-atomic'],
};

/** The models of single objects, under their counterpart for transactions. */
const COUNTERPARTS = new Map([
  ['linearizable', 'strict-serializable'],
  ['sequential', 'strong-session-serializable'],
]);

function levelOf(name: string): Level {
  const weaker = Object.keys(WEAKER).find((model) => WEAKER[model]?.includes(name));
  const suggestion = weaker === undefined ? COUNTERPARTS.get(name) : `the weaker ${weaker}`;
  if (suggestion !== undefined)
    throw new ConfigError('consistencyModels', name, `a model that Orrery can check, such as ${suggestion}`);
  return BY_NAME.get(oneOf(ALIASES.get(name) ?? name, CONSISTENCY_MODELS, 'consistencyModels')) as Level;
}

/** @throws ConfigError if there is no name, or one that Orrery cannot check. */
export function levelsOf(names: readonly string[]): Level[] {
  if (!Array.isArray(names) || names.length === 0)
    throw new ConfigError('consistencyModels', names, "a list of at least one model, such as ['read-committed']");
  return [...new Set(names.map(levelOf))];
}
