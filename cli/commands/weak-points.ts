/**
 * `orrery weak-points`: measures the impact of each component's failure. Exits with code 1 if a component or a zone is
 * a single point of failure, if its failure loses acknowledged data, or if a check fails unexpectedly without faults.
 */
import { availableParallelism } from 'node:os';
import {
  bySeverity,
  ConfigError,
  durationText,
  pairFaults,
  type InjectedFault,
  type FaultImpact,
  type WeakPointsOptions,
} from '../../sim/internal.ts';
import { weakPointsCsv, weakPointsPage, weakPointsText } from '../../reports/index.ts';
import type { ExitCode } from '../host/exit-codes.ts';
import { deliver, outputTargetsOf } from '../experiment/output.ts';
import { commandText } from '../experiment/plan.ts';
import { pageStyle } from '../../harness/pages/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import type { Terminal } from '../host/terminal.ts';
import { requireInteger, parseWallTime } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import type { WeakPointsArguments } from '../args/weak-points-options.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { withThreads } from '../run/run-threads.ts';
import { commonWarnings } from '../../sim/experiment/run-notes.ts';
import { weakPointsOutline } from '../../reports/experiment/outline.ts';
import { printable } from '../../explain/base/printable.ts';
import { withContext } from '../host/print-error.ts';

export async function findWeakPoints(
  args: WeakPointsArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const one = await oneScenario(args.scenario);
  const { scenario } = one;
  const outlets = outputTargetsOf(args, `${scenario.name}-weak-points`);
  const jobs = requireInteger('--jobs', args.jobs ?? availableParallelism());
  const options = optionsOf(args);
  const policy = await warningPolicyOf(one, args);
  const { without, damages } = await withThreads(jobs, terminal.live, async (onThread) => {
    const { baseline, faults } = await onThread('baseline', one, { options, limit });
    const [at, length] = [baseline.at, baseline.for].map((time) => durationText(time));
    terminal.err(`seed ${baseline.seed} · ${scenario.name} · each fault starts at ${at} and lasts ${length}`);
    const inject = (fault: InjectedFault): Promise<FaultImpact> =>
      withContext(`${fault.kind} ${fault.nodes.join(' + ')}`, onThread('fault', one, { fault, baseline, limit }));
    return { without: baseline, damages: await injectFaults(inject, faults, args.pairs, terminal) };
  });
  const { seed, violated } = without;
  const report = weakPointsOutline(without, damages, { notices: commonWarnings(scenario, [without.params]), policy });
  if (violated.length > 0) terminal.err(printable(`violated even without faults: ${violated.join(', ')}`));
  const head = {
    review: report,
    title: `weak points of ${scenario.name}`,
    question: scenario.question,
    seed,
    command: commandText(argv, seed),
  };
  return deliver(
    outlets,
    {
      scenario: scenario.name,
      table: () => weakPointsText(damages),
      kind: 'weak-points',
      data: {
        scenario: scenario.name,
        seed,
        at: without.at,
        for: without.for,
        violatedAnyway: without.violated,
        damages,
      },
      report,
      csv: () => weakPointsCsv(damages),
      html: () => weakPointsPage(head, damages, pageStyle()),
    },
    terminal,
  );
}

async function injectFaults(
  inject: (fault: InjectedFault) => Promise<FaultImpact>,
  single: readonly InjectedFault[],
  withPairs: boolean,
  terminal: Terminal,
): Promise<FaultImpact[]> {
  const damages: FaultImpact[] = [];
  const injectAll = async (faults: readonly InjectedFault[]): Promise<void> => {
    const total = damages.length + faults.length;
    await Promise.all(
      faults.map(async (fault) => {
        damages.push(await inject(fault));
        terminal.live?.(`  ${damages.length} of ${total} faults`);
      }),
    );
  };
  await injectAll(single);
  if (withPairs) await injectAll(pairFaults(damages));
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
