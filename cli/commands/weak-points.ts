/**
 * `orrery weak-points`: measures the impact of each component's failure. Exits with code 1 if a component or a zone is
 * a single point of failure, or if its failure loses acknowledged data.
 */
import { availableParallelism } from 'node:os';
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import { PLAIN } from '../../reports/base/paint.ts';
import { weakPointsStatus, weakPointWarnings } from '../../reports/experiment/weak-points-text.ts';
import { acceptanceSection, warningSection } from '../../reports/model/warning-sections.ts';
import { printTerminal } from '../../reports/print/terminal.ts';
import { reviewWarnings } from '../../sim/base/warning.ts';
import {
  bySeverity,
  ConfigError,
  durationText,
  pairFaults,
  singleFaults,
  baselineRun,
  type InjectedFault,
  type FaultImpact,
  type WeakPointsOptions,
} from '../../sim/index.ts';
import { weakPointsCsv, weakPointsPage, weakPointsText } from '../../reports/index.ts';
import { readParams } from '../../sim/run/params.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import { exitCodeFor, type ExitCode } from '../host/exit-codes.ts';
import { deliver, experimentJson, outputTargetsOf } from '../experiment/output.ts';
import { commandText } from '../experiment/plan.ts';
import { pageStyle } from '../html/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import type { Terminal } from '../host/terminal.ts';
import { WeakPointsPool } from '../experiment/weak-points-pool.ts';
import { oneScenario, requireInteger } from '../args/parse-values.ts';
import type { WeakPointsArguments } from '../args/weak-points-options.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';

export async function findWeakPoints(
  args: WeakPointsArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const one = await oneScenario(args.scenario);
  const { scenario } = one;
  const outlets = outputTargetsOf(args, `${scenario.name}-weak-points`);
  const jobs = requireInteger('--jobs', args.jobs ?? availableParallelism());
  const options = optionsOf(args);
  const without = await inOwnTurn(() => baselineRun(scenario, options));
  const policy = await warningPolicyOf(one, args);
  const { seed } = without;
  const [at, length] = [without.at, without.for].map((time) => durationText(time));
  terminal.err(`seed ${seed} · ${scenario.name} · each fault starts at ${at} and lasts ${length}`);
  if (without.violated.length > 0)
    terminal.err(`violated even without faults, and therefore ignored: ${without.violated.join(', ')}`);
  const pool = new WeakPointsPool(one, without, jobs);
  const damages = await injectFaults(pool, singleFaults(scenario, without), args.pairs, terminal);
  const notices = scenarioWarnings(scenario, readParams(scenario.params, options.params));
  const review = reviewWarnings([...notices, ...weakPointWarnings(without.warnings ?? [], damages)], policy);
  const status = weakPointsStatus(damages, review);
  const head = {
    review,
    title: `weak points of ${scenario.name}`,
    question: scenario.question,
    seed,
    command: commandText(argv, seed),
  };
  deliver(
    outlets,
    {
      table: () => weakPointsText(damages),
      json: () =>
        experimentJson('weak-points', {
          scenario: scenario.name,
          seed,
          at: without.at,
          for: without.for,
          violatedAnyway: without.violated,
          damages,
          report: { status, ...review },
        }),
      csv: () => weakPointsCsv(damages),
      html: () => weakPointsPage(head, damages, pageStyle()),
    },
    terminal,
  );
  const sections = [warningSection(review), acceptanceSection(review, scenario.name)];
  const outline = { status, findings: [], untested: [], ...review };
  if (review.warnings.length > 0 || review.accepted)
    terminal.err(printTerminal({ outline, title: head.title, sections }, PLAIN));
  return exitCodeFor(status);
}

async function injectFaults(
  pool: WeakPointsPool,
  single: readonly InjectedFault[],
  withPairs: boolean,
  terminal: Terminal,
): Promise<FaultImpact[]> {
  const damages: FaultImpact[] = [];
  const injectAll = async (faults: readonly InjectedFault[]): Promise<void> => {
    const total = damages.length + faults.length;
    await Promise.all(
      faults.map(async (fault) => {
        damages.push(await pool.inject(fault));
        terminal.live?.(`  ${damages.length} of ${total} faults`);
      }),
    );
  };
  try {
    await injectAll(single);
    if (withPairs) await injectAll(pairFaults(damages));
  } finally {
    await pool.end();
    terminal.live?.('');
  }
  // Sort so that the order does not depend on which worker finished first.
  const textOf = ({ kind, nodes, shared }: FaultImpact): string => JSON.stringify([nodes, shared, kind]);
  return damages.sort((a, b) => bySeverity(a, b) || (textOf(a) < textOf(b) ? -1 : 1));
}

const optionsOf = (args: WeakPointsArguments): WeakPointsOptions => ({
  params: parseParamArguments(args.param ?? []),
  shared: sharedIn(args.shared ?? []),
  ...(args.clients === undefined ? {} : { clients: args.clients }),
  ...(args.seed === undefined ? {} : { seed: args.seed }),
  ...(args.at === undefined ? {} : { at: args.at }),
  ...(args.for === undefined ? {} : { for: args.for }),
});

/** Parses `--shared` arguments such as `certificate=lb1,lb2`. */
function sharedIn(words: readonly string[]): Readonly<Record<string, readonly string[]>> {
  const shared = new Map<string, readonly string[]>();
  for (const word of words) {
    const [, name, nodes] = /^\s*([^=]*[^=\s])\s*=(.+)$/.exec(word) ?? [];
    if (name === undefined || nodes === undefined)
      throw new ConfigError('--shared', word, 'a name and its nodes, such as certificate=lb1,lb2');
    shared.set(name, [...new Set([...(shared.get(name) ?? []), ...nodes.split(',').map((node) => node.trim())])]);
  }
  return Object.fromEntries(shared);
}
