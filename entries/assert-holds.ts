/**
 * Runs `orrery search` from a test. The command runs in a child process, so its schedules, reports and speed do not depend
 * on the test runner. The call is synchronous, so a test cannot pass because of a missing `await`.
 */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Outline, ReportStatus } from '../reports/model/report.ts';
import { checkOptions, ConfigError, type OptionFields, type SearchStrategy } from '../sim/index.ts';
import { inBuild } from '../programs/os/base/in-build.ts';

/** The options of `assertHolds`. Except for `scenario` and `params`, each is the flag of `orrery search` with that name. */
export interface AssertHoldsOptions {
  /**
   * The name of the scenario, if the file exports several.
   * @defaultValue The file's only scenario.
   */
  readonly scenario?: string;
  /**
   * The scenario's parameter values.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, string | number | boolean>>;
  /**
   * Saved repros, or folders of them. They and their neighbours run before the usual search, with their own number of schedules.
   * @defaultValue None.
   */
  readonly from?: string | URL | readonly (string | URL)[];
  /**
   * The seed from which all schedules derive.
   * @defaultValue A random one, which a failure shows.
   */
  readonly seed?: string;
  /**
   * The number of fault schedules.
   * @defaultValue `1000`, or no limit with `time`.
   */
  readonly schedules?: number;
  /**
   * The wall-clock time after which no more schedules start, such as `'30s'`. A failure is still shrunk.
   * @defaultValue `'5m'` for programs without `schedules`, and otherwise no limit.
   */
  readonly time?: string;
  /**
   * The name of a fault profile, or a list of names.
   * @defaultValue The scenario's profiles.
   */
  readonly profile?: string | readonly string[];
  /**
   * How schedules are generated.
   * @defaultValue `'alternate'`
   */
  readonly strategy?: SearchStrategy;
  /**
   * The number of worker threads. The result does not depend on it.
   * @defaultValue The project's configuration, or the number of cores.
   */
  readonly jobs?: number;
  /**
   * The wall-clock limit of one run, such as `'10s'`.
   * @defaultValue `'1m'`
   */
  readonly timeout?: string;
  /**
   * The folder for repros and reports.
   * @defaultValue The project's configuration, or `'orrery-report'`.
   */
  readonly out?: string;
}

const OPTIONS: OptionFields<AssertHoldsOptions> = {
  scenario: true,
  params: true,
  from: true,
  seed: true,
  schedules: true,
  time: true,
  profile: true,
  strategy: true,
  jobs: true,
  timeout: true,
  out: true,
};

/** The flags that choose the schedules of the usual search. */
const ONLY_USUAL = /^--(schedules|time|profile|strategy)=/;

/** The statuses for which stdout explains the result. */
const VERDICTS: Readonly<Partial<Record<ReportStatus, string>>> = {
  failed: 'does not hold',
  undecided: 'is undecided',
  'not deterministic': 'is not deterministic',
};

/**
 * Searches a scenario file, YAML design or Compose file for a failure, as `orrery search --bail` does. A relative path starts
 * at the working directory. If the search passes, its warnings go to `console.warn`. Import it from
 * `orrery/test`, which does not load the runtimes of programs.
 * @throws Error unless the search ends without a failure. The message has the steps of the shrunk failure, its replay
 * command and the path of its HTML report, or the reason why the search was undecided or could not run.
 */
export function assertHolds(file: string | URL, options: AssertHoldsOptions = {}): void {
  const { scenario, from = [], ...flags } = checkOptions(options, OPTIONS, 'assertHolds');
  const target = `${pathOf(file)}${scenario === undefined ? '' : `#${scenario}`}`;
  const repros = [from].flat().map((path) => `--from=${typeof path === 'object' ? fileURLToPath(path.href) : path}`);
  const usual = flagsOf(flags);
  if (repros.length > 0) assertPasses(target, [...repros, ...usual.filter((flag) => !ONLY_USUAL.test(flag))]);
  assertPasses(target, usual);
}

function assertPasses(target: string, flags: readonly string[]): void {
  const command = inBuild('cli/orrery.js');
  if (command === undefined) throw new ConfigError('orrery', undefined, 'a built package: npm run build');
  const args = [command, 'search', target, '--bail', '--no-color', ...flags];
  const { status, signal, error, stdout, stderr, outline } = runSearch(args);
  if (error !== undefined) throw error;
  const warnings = (outline?.warnings ?? []).map(({ message }) => `warning: ${message}`);
  if (status === 0) return warnings.forEach((line) => console.warn(line));
  // An error of the command can follow its report.
  const verdict = outline && [1, 3, 5].includes(status ?? 0) ? VERDICTS[outline.status] : undefined;
  const headline = `${target} ${verdict ?? `could not be searched (${signal ?? `exit code ${status}`})`}`;
  // After a verdict, the rest of stderr is progress.
  const notices = stderr.split('\n').filter((line) => verdict === undefined || /^(seed|warning:) /.test(line));
  // The shell in which the user started the tests does not have the project's commands in its path.
  const findings = stdout.replaceAll(/^( +re(?:play|test) +)orrery /gm, '$1npx orrery ');
  const failure = new Error([headline, ...notices, findings].join('\n').trimEnd());
  Error.captureStackTrace(failure, assertHolds);
  throw failure;
}

/** The outline is absent if the command ended before its report. */
function runSearch(args: readonly string[]): SpawnSyncReturns<string> & { readonly outline?: Outline } {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-'));
  const file = join(folder, 'outline.json');
  try {
    // The first variable ends the search if the runner kills this process (cli/host/node-flags.ts).
    const env = {
      ...process.env,
      GITHUB_ACTIONS: '',
      ORRERY_PARENT_PID: String(process.pid),
      ORRERY_OUTLINE_FILE: file,
    };
    const ended = spawnSync(process.execPath, args, { encoding: 'utf8', maxBuffer: Infinity, env });
    return existsSync(file) ? { ...ended, outline: JSON.parse(readFileSync(file, 'utf8')) as Outline } : ended;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the file as an argument of the command. It may end with `#name`. */
function pathOf(file: string | URL): string {
  if (typeof file !== 'string' && !(file instanceof URL)) {
    const expected =
      'the path of the file that exports the scenario by default, because the worker threads, the replay command and the ' +
      'report load it from there. For a scenario that exists only in the test, use faultSchedules';
    throw new ConfigError('assertHolds: file', (file as { name?: unknown } | undefined)?.name ?? file, expected);
  }
  const path = relative('.', typeof file === 'string' ? file : fileURLToPath(file));
  // The command would search a bundled scenario with the name of a missing file.
  if (![path, path.replace(/#[^#]*$/, '')].some((one) => existsSync(one)))
    throw new ConfigError(
      'assertHolds: file',
      String(file),
      `an existing file; a relative path starts at ${process.cwd()}`,
    );
  return path.startsWith('-') ? `.${sep}${path}` : path;
}

function flagsOf({ params = {}, ...flags }: Omit<AssertHoldsOptions, 'scenario' | 'from'>): string[] {
  if (typeof params !== 'object' || params === null || Array.isArray(params))
    throw new ConfigError('assertHolds.params', params, 'an object such as { replicas: 5 }');
  const param = Object.entries(params).map(([name, value]) => `--param=${name}=${value}`);
  const others = Object.entries(flags).flatMap(([name, value]) => {
    if (Array.isArray(value) && value.length === 0)
      throw new ConfigError(`assertHolds.${name}`, value, 'at least one value');
    return value === undefined ? [] : [value].flat().map((one) => `--${name}=${one}`);
  });
  return [...param, ...others];
}
