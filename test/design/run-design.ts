/** Runs a YAML design that a test writes as lists of lines. */
import { expect } from '@jest/globals';
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';
import { run, s, type RunResult } from '../../sim/index.ts';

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

export function designOf(lines: DesignLines): Design {
  const { design, problems } = parseDesign(sourceOf(lines), 'design');
  expect(problems).toEqual([]);
  return design as Design;
}

export const problemPaths = (lines: DesignLines): readonly string[] =>
  parseDesign(sourceOf(lines), 'design').problems.map(({ path }) => path);

export const runDesign = (lines: DesignLines, seed = '1'): RunResult => run(scenarioOf(designOf(lines)), { seed });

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
