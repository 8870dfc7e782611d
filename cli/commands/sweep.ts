/** `orrery sweep`: runs every combination of parameter values, each with the same set of seeds. */
import { sweepPoints } from '../../sim/index.ts';
import { experimentCsv, sweepPage, sweepText } from '../../reports/index.ts';
import type { ExitCode } from '../host/exit-codes.ts';
import { parseGridArguments } from '../args/parse-grid.ts';
import { deliver, outputTargetsOf } from '../experiment/output.ts';
import { commandText, replicationOptions } from '../experiment/plan.ts';
import { pageStyle } from '../../harness/pages/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import type { Terminal } from '../host/terminal.ts';
import type { SweepArguments } from '../args/experiment-options.ts';
import { parseWallTime } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import { commonWarnings } from '../../sim/experiment/run-notes.ts';
import { execute } from '../run/run-threads.ts';
import { experimentOutline } from '../../reports/experiment/outline.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { formatConfiguration } from '../../reports/experiment/rows.ts';

export async function sweepScenario(
  args: SweepArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const one = await oneScenario(args.scenario);
  const { scenario } = one;
  const outlets = outputTargetsOf(args, `${scenario.name}-sweep`);
  const options = {
    ...replicationOptions(args),
    grid: parseGridArguments(args.grid ?? [], scenario.params),
    params: parseParamArguments(args.param ?? []),
    ...(args.metric === undefined ? {} : { metrics: args.metric }),
  };
  const { seed, replications = 0 } = options;
  const grid = sweepPoints(scenario, options);
  const count = grid.length;
  terminal.err(
    `seed ${seed} · ${scenario.name} · ${count} ${count === 1 ? 'configuration' : 'configurations'} × ${replications}`,
  );
  const notices = commonWarnings(
    scenario,
    grid.map((point) => ({ ...options.params, ...point })),
  );
  const policy = await warningPolicyOf(one, {});
  const { steps: places, answer: stability } = await execute('sweep', one, { options, count, limit }, terminal.live);
  const configurations = places.map((place) => ({ ...place, label: formatConfiguration(place) || scenario.name }));
  const report = experimentOutline('passed', { notices, configurations, policy });
  const head = {
    review: report,
    title: `sweep ${scenario.name}`,
    question: scenario.question,
    seed,
    replications,
    command: commandText(argv, seed),
  };
  return deliver(
    outlets,
    {
      table: () => sweepText(places, stability),
      kind: 'sweep',
      data: { scenario: scenario.name, seed, replications, places, stability },
      report,
      csv: () =>
        experimentCsv(
          places.map((place, i) => ({ at: place.at, replicated: place, stability: stability?.cells[i]?.stability })),
        ),
      html: () => sweepPage(head, places, pageStyle(), stability),
    },
    terminal,
  );
}
