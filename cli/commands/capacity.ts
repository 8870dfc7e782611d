/**
 * `orrery capacity`: finds the highest load that meets the SLOs. Exits with code 1 if even the lowest load misses them.
 */
import { capacity, type Capacity, type Probe } from '../../sim/index.ts';
import { counted } from '../../explain/base/quantity.ts';
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import { capacityPage, capacityText, experimentCsv } from '../../reports/index.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { loadAndSlos } from '../experiment/capacity-defaults.ts';
import { deliver, experimentJson, outputTargetsOf } from '../experiment/output.ts';
import { commandText, replicationOptions } from '../experiment/plan.ts';
import { pageStyle } from '../html/write-reports.ts';
import type { Terminal } from '../host/terminal.ts';
import type { CapacityArguments } from '../args/experiment-options.ts';
import { oneScenario } from '../args/parse-values.ts';
import { printScenarioWarnings } from '../experiment/scenario-warnings.ts';

/**
 * The maximum number of runs for a load whose result is close to an SLO's limit. It applies unless `--replications` is
 * given.
 */
const MAX_REPLICATIONS = 80;

export async function findCapacity(
  args: CapacityArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const loaded = await oneScenario(args.scenario);
  const { scenario, objectives, params, load } = await loadAndSlos(loaded, args, terminal);
  const outlets = outputTargetsOf(args, `${scenario.name}-capacity`);
  const { from, to, precision } = args;
  const isAdaptive = args.replications === undefined;
  const options = {
    ...replicationOptions(args),
    load,
    precision,
    ...(isAdaptive ? { maxReplications: MAX_REPLICATIONS } : {}),
    objectives,
    params,
    ...(from === undefined ? {} : { from }),
    ...(to === undefined ? {} : { to }),
  };
  const { seed, replications = 0 } = options;
  const more = isAdaptive ? `, up to ${MAX_REPLICATIONS} near the limit` : '';
  terminal.err(`seed ${seed} · ${scenario.name} · ${counted(replications, 'run')} per load${more}`);
  printScenarioWarnings(scenario, [params], terminal);
  const probes: Probe[] = [];
  const search = capacity(scenario, options);
  const answer: Capacity = await inOwnTurn(() => {
    let step = search.next();
    for (; step.done !== true; step = search.next()) {
      probes.push(step.value);
      terminal.live?.(`  ${load} ${step.value.value ?? step.value.load}: ${step.value.met ? 'met' : 'missed'}`);
    }
    return step.value;
  });
  terminal.live?.('');
  const head = {
    title: `capacity ${scenario.name}`,
    question: scenario.question,
    seed,
    replications,
    command: commandText(argv, seed),
  };
  deliver(
    outlets,
    {
      table: () => capacityText(load, probes, answer),
      json: () => experimentJson('capacity', { scenario: scenario.name, seed, replications, load, answer, probes }),
      csv: () => experimentCsv(probes.map((probe) => ({ at: { [load]: probe.load }, replicated: probe }))),
      html: () => capacityPage(head, load, probes, answer, pageStyle()),
    },
    terminal,
  );
  return answer.highest === undefined ? ExitCode.violated : ExitCode.asExpected;
}
