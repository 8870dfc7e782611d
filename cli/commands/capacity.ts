/**
 * `orrery capacity`: finds the highest load that meets the SLOs. Exits with code 1 if even the lowest load misses them.
 */
import { counted } from '../../explain/base/quantity.ts';
import { capacityPage, capacityText, experimentCsv } from '../../reports/index.ts';
import type { ExitCode } from '../host/exit-codes.ts';
import { loadAndSlos } from '../experiment/capacity-defaults.ts';
import { deliver, outputTargetsOf } from '../experiment/output.ts';
import { commandText, replicationOptions } from '../experiment/plan.ts';
import { pageStyle } from '../../harness/pages/write-reports.ts';
import type { Terminal } from '../host/terminal.ts';
import type { CapacityArguments } from '../args/experiment-options.ts';
import { parseWallTime } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import { commonWarnings } from '../../sim/experiment/run-notes.ts';
import { execute } from '../run/run-threads.ts';
import { experimentOutline } from '../../reports/experiment/outline.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { loadText } from '../../reports/experiment/rows.ts';

/** Without `--replications`, a load gets few runs, and more while its result is close to an SLO's limit. */
const ADAPTIVE = { replications: 2, maxReplications: 80 } as const;

export async function findCapacity(
  args: CapacityArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const loaded = await oneScenario(args.scenario);
  const { scenario, objectives, params, load } = await loadAndSlos(loaded, args, terminal);
  const outlets = outputTargetsOf(args, `${scenario.name}-capacity`);
  const { from, to, precision } = args;
  const isAdaptive = args.replications === undefined;
  const options = {
    ...replicationOptions(args),
    load,
    precision,
    ...(isAdaptive ? ADAPTIVE : {}),
    objectives,
    params,
    ...(from === undefined ? {} : { from }),
    ...(to === undefined ? {} : { to }),
  };
  const { seed, replications = 0 } = options;
  const more = isAdaptive ? `, up to ${ADAPTIVE.maxReplications} near the limit` : '';
  terminal.err(`seed ${seed} · ${scenario.name} · ${counted(replications, 'run')} per load${more}`);
  const notices = commonWarnings(scenario, [params]);
  const policy = await warningPolicyOf(loaded, {});
  const plan = { options, slos: args.slo ?? [], limit };
  const { steps: probes, answer } = await execute('capacity', loaded, plan, terminal.live);
  const isFound = answer.highest !== undefined;
  // Checks are expected to fail above the capacity.
  const configurations = probes
    .toSorted((a, b) => a.load - b.load)
    .map((probe) => ({ ...probe, ...(isFound && !probe.met && { unmet: [] }), label: `${load}=${loadText(probe)}` }));
  const report = experimentOutline(isFound ? 'passed' : 'failed', { notices, configurations, policy });
  const head = {
    review: report,
    title: `capacity ${scenario.name}`,
    question: scenario.question,
    seed,
    replications,
    command: commandText(argv, seed),
  };
  return deliver(
    outlets,
    {
      table: () => capacityText(load, probes, answer),
      kind: 'capacity',
      data: { scenario: scenario.name, seed, replications, load, answer, probes },
      report,
      csv: () => experimentCsv(probes.map((probe) => ({ at: { [load]: probe.load }, replicated: probe }))),
      html: () => capacityPage(head, load, probes, answer, pageStyle()),
    },
    terminal,
  );
}
