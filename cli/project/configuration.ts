/** Reads and validates `orrery.config.*`, which is found in the current folder or a parent. */
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { checkOptions, ConfigError, oneOf, type OptionFields, type ProjectConfig } from '../../sim/internal.ts';
import { REPORTERS } from '../args/run-options.ts';
import { PAGES } from '../args/shared-options.ts';
import { parseWallTime, requireInteger } from '../../harness/host/parse-values.ts';
import { readJson } from '../../harness/host/files.ts';
import { importFile } from '../load/load-scenario.ts';
import { checkOptionLimit } from '../../harness/host/option-limits.ts';
import { CONFIGURATIONS } from '../../harness/host/find-up.ts';

const FIELDS: OptionFields<ProjectConfig> = {
  scenarios: true,
  out: true,
  reporters: true,
  jobs: true,
  timeout: true,
  pages: true,
};

export interface Configuration {
  /** The folder that contains the file, which is the project root. */
  readonly root: string;
  readonly config: ProjectConfig;
}

/**
 * Reads the configuration in `root`.
 * @throws ConfigError if it is unreadable or invalid.
 */
export async function configurationIn(root: string): Promise<Configuration> {
  const there = CONFIGURATIONS.filter((name) => existsSync(join(root, name)));
  const [name = '', other] = there;
  if (other !== undefined) throw new ConfigError('configuration', there, `only one configuration file in ${root}`);
  const file = relative('.', join(root, name));
  const given = name.endsWith('.json') ? readJson(file, 'configuration') : await importFile(file);
  try {
    return { root, config: checked(given, file) };
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    // A getter in the user's file threw.
    throw new ConfigError('configuration', file, `readable fields (${String(error)})`);
  }
}

function checked(given: unknown, where: string): ProjectConfig {
  const config = checkOptions(given as ProjectConfig, FIELDS, where);
  const { scenarios, out, reporters, jobs, timeout, pages } = config;
  const globs: unknown = typeof scenarios === 'string' ? [scenarios] : scenarios;
  if (globs !== undefined && !(isTexts(globs) && globs.some((glob) => !glob.startsWith('!'))))
    throw new ConfigError(`${where}.scenarios`, scenarios, 'a glob such as designs/*.ts, or a list of globs');
  if (out !== undefined && !isTexts([out])) throw new ConfigError(`${where}.out`, out, 'a folder');
  if (reporters !== undefined) {
    if (!isTexts(reporters)) throw new ConfigError(`${where}.reporters`, reporters, 'a list of reporters');
    for (const word of reporters) oneOf(word.replace(/=.*/s, ''), REPORTERS, `${where}.reporters`);
  }
  if (jobs !== undefined) requireInteger(`${where}.jobs`, jobs);
  checkOptionLimit('jobs', jobs, `${where}.jobs`);
  const timeoutField = `${where}.timeout`;
  if (timeout !== undefined && !isTexts([timeout]))
    throw new ConfigError(timeoutField, timeout, 'a duration such as 30s');
  if (timeout !== undefined) parseWallTime(timeoutField, timeout);
  if (pages !== undefined) oneOf(pages, PAGES.choices, `${where}.pages`);
  return config;
}

const isTexts = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.length > 0 && value.every((text) => typeof text === 'string' && text !== '');

/** Returns the option defaults that the configuration provides for a command, by option name. */
export function optionsFrom(
  { root, config }: Configuration,
  {
    command,
    known,
    argv,
  }: { readonly command: string; readonly known: readonly string[]; readonly argv: readonly string[] },
): Readonly<Record<string, unknown>> {
  const from = (path: string): string => relative('.', resolve(root, path)) || '.';
  const placed = (word: string): string => word.replace(/=(.*)$/s, (_, path: string) => `=${from(path)}`);
  const { out, reporters, jobs, timeout, pages } = config;
  const ofRun = {
    timeout,
    // `--json` replaces the configured reporters.
    ...(argv.includes('--json') ? {} : { reporter: reporters?.map(placed) }),
  };
  const given = { out: out === undefined ? out : from(out), jobs, pages, ...(command === 'run' ? ofRun : {}) };
  return Object.fromEntries(
    Object.entries(given).filter(([name, value]) => value !== undefined && known.includes(name)),
  );
}
