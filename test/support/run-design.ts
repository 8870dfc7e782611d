/** Runs a YAML design from its text or from lists of lines, and reads the result. */
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';
import { acceptingKeys } from '../../harness/load/accepting.ts';
import { OF_DESIGNS } from '../../sim/base/diagnostics/of-designs.ts';
import { run, s, type RunOptions, type RunResult, type Scenario, type Verdict } from '../../sim/index.ts';

/** Throws if the design is invalid. */
function designFrom(text: string): Design {
  const { design, problems } = parseDesign(text, 'design');
  if (problems.length > 0)
    throw new Error(`${problems.map(({ path, message }) => `${path}: ${message}`).join('\n')}\n${text}`);
  return design;
}

/** Returns a scenario that accepts every violation and gap of designs, so that its results list them as `diagnostics`. */
export const acceptingAll = (scenario: Scenario): Scenario => acceptingKeys(scenario, Object.keys(OF_DESIGNS));

/** The advice of a run, and the verdicts of its default checks, each with its code and subject. */
export const noticedIn = ({
  verdicts,
  diagnostics,
}: RunResult): { code: string; subject: string; message: string }[] => [
  ...verdicts.flatMap(({ type = '', scope = '', message }) =>
    type in OF_DESIGNS ? { code: type, subject: scope, message } : [],
  ),
  ...diagnostics,
];

export interface DesignLines {
  readonly parts: readonly string[];
  readonly faults?: readonly string[];
  readonly promises?: readonly string[];
  /** @defaultValue `5` */
  readonly seconds?: number;
  readonly network?: string;
}

const section = (name: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [`${name}:`, ...lines.map((line) => `  ${line}`)];

const sourceOf = ({ parts, faults = [], promises = [], seconds = 5, network }: DesignLines): string =>
  [
    'question: x',
    `duration: ${seconds}s`,
    ...(network === undefined ? [] : [`network: ${network}`]),
    ...section('components', parts),
    ...section(
      'faults',
      faults.map((fault) => `- { ${fault} }`),
    ),
    ...section('checks', promises),
  ].join('\n');

export const problemPaths = (lines: DesignLines): readonly string[] =>
  parseDesign(sourceOf(lines), 'design').problems.map(({ path }) => path);

export const warningPaths = (lines: DesignLines): readonly string[] =>
  parseDesign(sourceOf(lines), 'design').warnings.map(({ path }) => path);

/** Returns the functions that run a design after `prepare` has changed it. */
export function runners(prepare: (design: Design) => Design) {
  const scenarioFrom = (text: string): Scenario => scenarioOf(prepare(designFrom(text)));
  const runDesign = (text: string, options: Partial<RunOptions> = {}): RunResult =>
    run(scenarioFrom(text), { seed: 'design', ...options });
  return {
    scenarioFrom,
    runDesign,
    runAccepting: (text: string, options: Partial<RunOptions> = {}): RunResult =>
      run(acceptingAll(scenarioFrom(text)), { seed: 'design', ...options }),
    /** Adds the `question`, and counts traffic as `orrery run` does. */
    runWithTraffic: (text: string, options: Partial<RunOptions> = {}): RunResult =>
      runDesign(`question: What is measured?\n${text}`, { seed: '1', traffic: true, ...options }),
    designOf: (lines: DesignLines): Design => prepare(designFrom(sourceOf(lines))),
    runLines: (lines: DesignLines, seed = '1'): RunResult => runDesign(sourceOf(lines), { seed }),
  };
}

export const { scenarioFrom, runDesign, runAccepting, runWithTraffic, designOf, runLines } = runners(
  (design) => design,
);

/** User requests that were sent between two times, in seconds. */
export const requestsBetween = ({ operations }: RunResult, from = 0, to = 1_000): RunResult['operations'] =>
  operations.filter(({ background, invokedAt }) => background !== true && invokedAt >= s(from) && invokedAt < s(to));

/** NaN without requests, which fails every comparison. */
export function successRate(result: RunResult, from?: number, to?: number): number {
  const requests = requestsBetween(result, from, to);
  return requests.filter(({ outcome }) => outcome === 'ok').length / requests.length;
}

export const counterOf = ({ metrics }: RunResult, node: string, counter: string): number =>
  metrics.counters.find(({ scope, name }) => scope === node && name === counter)?.value ?? 0;

export const statusesOf = ({ verdicts }: RunResult): readonly string[] => [
  ...new Set(verdicts.map(({ status }) => status)),
];

/** The status of each check, by its title. */
export const statuses = ({ verdicts }: RunResult): Record<string, string> =>
  Object.fromEntries(verdicts.map(({ check, status }) => [check, status]));

export const verdictOf = ({ verdicts }: RunResult, title: string): Verdict =>
  verdicts.find(({ check }) => check === title) as Verdict;
