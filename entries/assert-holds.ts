/**
 * Runs `orrery search` from a test: in a child process for a file, and in the test's process for a scenario object. Later calls
 * reuse the child process. The call is synchronous wherever that is possible.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { searchInProcess, planInProcess, type InProcessPlan } from '../harness/search/in-process.ts';
import type { Outline, ReportStatus } from '../reports/model/report.ts';
import { searchName } from '../harness/search/plan-search.ts';
import { terseSearchText } from '../reports/search/formats.ts';
import { searchOutline } from '../reports/search/search-outline.ts';
import { ConfigError, type Scenario } from '../sim/index.ts';
import { inBuild } from '../programs/os/base/in-build.ts';
import { searchesOf, type AssertHoldsOptions, type Settings } from './assert-holds-options.ts';
import { checkRuntime } from '../sim/base/runtime.ts';
import { isInOwnTurn } from '../sim/async/host-process.ts';
import { blockingCalls } from '../sim/async/blocking-calls.ts';
import { isInPackages, withSlashes } from '../programs/os/base/host-paths.ts';
import { findKnownFile } from '../harness/load/known-path.ts';
import { usedFilesList, type SearchResult } from '../harness/host/search-process.ts';
import { followVitest, liftTestTimeout } from '../harness/host/vitest-worker.ts';
import { coverInVitest, watchInVitest } from './vitest-results.ts';
import { mustAwait } from './must-await.ts';
import type { RelayRequest, SearchOutput } from './search-relay.ts';

export type { AssertHoldsOptions };

followVitest();

/** The statuses for which stdout explains the result. */
const VERDICTS: Readonly<Partial<Record<ReportStatus, string>>> = {
  failed: 'does not hold',
  undecided: 'is undecided',
  'not deterministic': 'is not deterministic',
};

/**
 * Searches a scenario for a failure, as `orrery search --bail` does. It takes the path of a scenario file, YAML design
 * or Compose file, or a scenario object. A relative path starts at the working directory. If the search passes, its warnings go
 * to `console.warn`. Import it from `orrery/test`, which does not load the runtimes of programs.
 *
 * For an object with async nodes, a call in a test returns a promise. Return or await it at once, or the test run fails. Every
 * other call is synchronous and returns nothing, including one inside `inOwnTurn`.
 * @throws Error unless the search ends without a failure. The message has the steps of the shrunk failure, how to replay
 * it and the path of its HTML report, or the reason why the search was undecided or could not run.
 */
export function assertHolds<T extends Scenario | string | URL>(
  scenario: T,
  options?: AssertHoldsOptions,
): T extends Scenario ? void & Promise<void> : void;
export function assertHolds(scenario: Scenario | string | URL, options: AssertHoldsOptions = {}): Promise<void> | void {
  checkRuntime();
  const searches = searchesOf(options);
  liftTestTimeout();
  const errorOf = errorsAtCall();
  const assertPassed = (lines: Failure): void => {
    if (lines !== undefined) throw errorOf(lines.join('\n').trimEnd());
  };
  if (!isScenario(scenario)) return searches.forEach((settings) => assertPassed(searchFile(scenario, settings)));
  const plans = searches.map((settings) => planFor(scenario, settings));
  const search = (): void => plans.forEach((plan) => assertPassed(searchObject(plan)));
  if (!plans.some(({ hasAsyncNodes }) => hasAsyncNodes) || isInOwnTurn()) return search();
  const problem = `${scenario.name} was not searched: it has async nodes, so assertHolds returned a promise, which was not awaited`;
  return mustAwait(
    search,
    errorOf(`${problem}. Return or await it at once, as in test('…', () => assertHolds(scenario))`),
  );
}

/** The lines of an error message, or undefined if the search has passed. */
type Failure = readonly string[] | undefined;

const isScenario = (value: unknown): value is Scenario =>
  typeof (value as Partial<Scenario> | null | undefined)?.build === 'function';

/** Returns a function that creates errors with the stack of the current call of `assertHolds`, even in a later turn. */
function errorsAtCall(): (message: string) => Error {
  const call = new Error();
  Error.captureStackTrace(call, assertHolds);
  const frames = (call.stack ?? '').split('\n').slice(1);
  return (message) => Object.assign(new Error(message), { stack: [`Error: ${message}`, ...frames].join('\n') });
}

const warningLines = (outline: Outline | undefined): readonly string[] =>
  (outline?.warnings ?? []).map(({ message }) => `warning: ${message}`);

function planFor(scenario: Scenario, settings: Settings): InProcessPlan {
  const { scenario: name = scenario.name, jobs: _, ...own } = settings;
  if (name !== scenario.name)
    throw new ConfigError('assertHolds.scenario', name, `the name of the scenario, ${scenario.name}`);
  const { timeout: eventTimeout = scenario.limits?.eventTimeout } = settings;
  return planInProcess(
    { ...scenario, limits: { ...scenario.limits, eventTimeout } },
    { params: {}, out: 'orrery-report', ...own },
  );
}

function searchObject(plan: InProcessPlan): Failure {
  const entry = searchInProcess(
    plan,
    (path) => `assertHolds(scenario, { from: ${JSON.stringify(withSlashes(path))} })`,
  );
  const outline = searchOutline(entry);
  if (outline.status === 'passed') return void warningLines(outline).forEach((line) => console.warn(line));
  const headline = `${plan.one.scenario.name} ${VERDICTS[outline.status] ?? 'could not be searched'}`;
  const report = `search report: ${join(plan.out, `${searchName(plan)}.search.html`)}`;
  return [headline, `seed ${entry.summary.seed}`, ...warningLines(outline), terseSearchText(entry), report];
}

const PLACE = /(?:^| )((?:\w:)?[/\\].*?):\d+:\d+: /gm;

const isProjectFile = (path: string): boolean => !isInPackages(path) && existsSync(path) && statSync(path).isFile();

function searchFile(file: string | URL, { scenario, ...settings }: Settings): Failure {
  const path = pathOf(file);
  const target = `${path}${scenario === undefined ? '' : `#${scenario}`}`;
  const command = inBuild('cli/orrery.js');
  if (command === undefined) throw new ConfigError('orrery', undefined, 'a built package: npm run build');
  const argv = ['search', target, '--bail', '--no-color', ...flagsOf(settings)];
  const { status, signal, stdout, stderr, outline, files = [], used } = runSearch(command, argv);
  // A file that does not compile is in no bundle, and only the error has its path.
  const broken = outline ? [] : Array.from(stderr.matchAll(PLACE), ([, one = '']) => one);
  const own = path.replace(/#[^#]*$/, '');
  watchInVitest(
    [path, own, findKnownFile(own) ?? '', ...used, ...broken].map((one) => resolve(one)).filter(isProjectFile),
  );
  coverInVitest(files);
  if (status === 0) return void warningLines(outline).forEach((line) => console.warn(line));
  // An error of the command can follow its report.
  const verdict = outline && [1, 3, 5].includes(status ?? 0) ? VERDICTS[outline.status] : undefined;
  const headline = `${target} ${verdict ?? `could not be searched (${signal ?? `exit code ${status}`})`}`;
  // After a verdict, the rest of stderr is progress.
  const errors = stderr.split('\n');
  const notices = errors.filter((line) => verdict === undefined || /^(seed|warning:) /.test(line));
  const report = errors.filter((line) => verdict !== undefined && line.startsWith('search report: '));
  // The shell in which the user started the tests does not have the project's commands in its path.
  const findings = stdout.replaceAll(/^( +replay +)orrery /gm, '$1npx orrery ');
  return [headline, ...notices, findings.trimEnd(), ...report];
}

const relay = blockingCalls<RelayRequest>('entries/search-relay', 'The search', Error, {
  maxMinutes: Infinity,
  isShared: true,
});

/** The outline is absent if the command ended before its report. */
function runSearch(
  command: string,
  argv: readonly string[],
): SearchOutput & Partial<SearchResult> & { readonly used: readonly string[] } {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-'));
  const outlineFile = join(folder, 'outline.json');
  try {
    const env = { ...process.env, GITHUB_ACTIONS: '' };
    const output = relay({ command, argv, cwd: process.cwd(), env, outlineFile }) as SearchOutput;
    const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
    const result = JSON.parse(textOf(outlineFile) || '{}') as Partial<SearchResult>;
    return { ...output, ...result, used: textOf(usedFilesList(outlineFile)).split('\n') };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the file as an argument of the command. It may end with `#name`. */
function pathOf(file: string | URL): string {
  if (typeof file !== 'string' && !(file instanceof URL)) {
    const expected = 'a scenario from defineScenario, or the path of a file';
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

const flagsOf = ({ params = {}, ...flags }: Settings): string[] => [
  ...Object.entries(params).map(([name, value]) => `--param=${name}=${value}`),
  ...Object.entries(flags).flatMap(([name, value]) => [value].flat().map((one) => `--${name}=${one}`)),
];
