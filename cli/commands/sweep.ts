/** `orrery sweep`: runs every combination of parameter values, each with the same set of seeds. */
import { stabilitySweep, sweepPoints, type SweepPoint } from '../../sim/index.ts';
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import { experimentCsv, sweepPage, sweepText } from '../../reports/index.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { parseGridArguments } from '../args/parse-grid.ts';
import { deliver, experimentJson, outputTargetsOf } from '../experiment/output.ts';
import { commandText, replicationOptions } from '../experiment/plan.ts';
import { pageStyle } from '../html/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import type { Terminal } from '../host/terminal.ts';
import type { SweepArguments } from '../args/experiment-options.ts';
import { oneScenario } from '../args/parse-values.ts';
import { printScenarioWarnings } from '../experiment/scenario-warnings.ts';

export async function sweepScenario(
  args: SweepArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const { scenario } = await oneScenario(args.scenario);
  const outlets = outputTargetsOf(args, `${scenario.name}-sweep`);
  const options = {
    ...replicationOptions(args),
    grid: parseGridArguments(args.grid ?? [], scenario.params),
    params: parseParamArguments(args.param ?? []),
    ...(args.metric === undefined ? {} : { figures: args.metric }),
  };
  const { seed, replications = 0 } = options;
  const grid = sweepPoints(scenario, options);
  const count = grid.length;
  terminal.err(
    `seed ${seed} · ${scenario.name} · ${count} ${count === 1 ? 'configuration' : 'configurations'} × ${replications}`,
  );
  printScenarioWarnings(
    scenario,
    grid.map((point) => ({ ...options.params, ...point })),
    terminal,
  );
  const places: SweepPoint[] = [];
  const stability = await inOwnTurn(() => {
    const points = stabilitySweep(scenario, options);
    for (;;) {
      const next = points.next();
      if (next.done === true) return next.value;
      places.push(next.value);
      terminal.live?.(`  ${places.length} of ${count}`);
    }
  });
  terminal.live?.('');
  const head = {
    title: `sweep ${scenario.name}`,
    question: scenario.question,
    seed,
    replications,
    command: commandText(argv, seed),
  };
  deliver(
    outlets,
    {
      table: () => sweepText(places, stability),
      json: () => experimentJson('sweep', { scenario: scenario.name, seed, replications, places, stability }),
      csv: () =>
        experimentCsv(
          places.map((place, i) => ({ at: place.at, replicated: place, stability: stability?.cells[i]?.stability })),
        ),
      html: () => sweepPage(head, places, pageStyle(), stability),
    },
    terminal,
  );
  return ExitCode.asExpected;
}
