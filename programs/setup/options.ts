/** The option `setup` of `machines()`. */
import {
  checkOptions,
  ConfigError,
  parsePeriod,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import type { Start } from '../node/project/mounted.ts';
import { startOf, type StartOptions } from '../node/project/program.ts';

/** A program that prepares the services before the run, such as a migration or a seed script. */
export interface SetupOptions extends StartOptions {
  /**
   * The step is complete when the program exits with code 0 (`exit`), or when it listens on a port (`listening`). Use
   * `listening` for an application that migrates at start-up. It then gets SIGTERM, and SIGKILL 10 s later.
   * @defaultValue `'exit'`
   */
  readonly until?: 'exit' | 'listening';
  /**
   * The virtual time within which the step must be complete.
   * @defaultValue `'120s'`
   */
  readonly timeout?: Duration;
}

/** SQL files that a database executes between other steps, such as a seed that needs a program's migrations. */
export interface SqlSetupOptions {
  /** The name of a `postgres()` service. */
  readonly service: string;
  /** The files or folders, as for its option `migrations`. */
  readonly sql: string | readonly string[];
  /**
   * The database in which the files run. It is created if necessary.
   * @defaultValue The service's option `database`.
   */
  readonly database?: string;
}

export interface SqlStep {
  readonly where: string;
  readonly service: string;
  readonly paths: readonly string[];
  readonly database: string | undefined;
}

export interface SetupStep {
  /** The place of its options, and its entry file or command, for error messages. */
  readonly where: string;
  readonly title: string;
  readonly start: Start;
  readonly until: 'exit' | 'listening';
  readonly timeout: Micros;
}

export const START: OptionFields<StartOptions> = {
  main: true,
  command: true,
  args: true,
  execArgv: true,
  env: true,
  cwd: true,
  workdir: true,
  files: true,
  alias: true,
  tags: true,
  mounts: true,
  hostPorts: true,
};

const SETUP: OptionFields<SetupOptions> = { ...START, until: true, timeout: true };

const SQL: OptionFields<SqlSetupOptions> = {
  service: 'the name of a postgres() service',
  sql: 'a path',
  database: true,
};

function sqlStepFrom(options: SqlSetupOptions, where: string): SqlStep {
  const { service, sql, database } = checkOptions(options, SQL, where);
  const paths = [sql].flat();
  if (paths.length === 0 || paths.some((path) => typeof path !== 'string' || path === ''))
    throw new ConfigError(`${where}.sql`, sql, "a path or a list of paths, such as 'seed.sql'");
  return { where, service, paths, database };
}

/** @throws ConfigError if an option is invalid. */
export const stepsFrom = (
  given: SetupOptions | readonly (SetupOptions | SqlSetupOptions)[],
  folder: string,
): (SetupStep | SqlStep)[] =>
  [given].flat().map((options, i) => {
    const where = `machines.options.setup${Array.isArray(given) ? `[${i}]` : ''}`;
    if (typeof options !== 'object' || options === null)
      throw new ConfigError(
        where,
        options,
        "a program, such as { main: 'migrate.js' } or { command: 'npm run migrate' }",
      );
    if ('sql' in options) return sqlStepFrom(options, where);
    const { main, command, until = 'exit', timeout = '120s' } = checkOptions(options, SETUP, where);
    if (until !== 'exit' && until !== 'listening')
      throw new ConfigError(`${where}.until`, until, "'exit' or 'listening'");
    const start = startOf(options, where, folder);
    return { where, title: command ?? String(main), start, until, timeout: parsePeriod(timeout, `${where}.timeout`) };
  });
