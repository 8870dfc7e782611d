/** `orrery compare`: compares two designs, using common random numbers. */
import { comparisonPage, comparisonText, experimentCsv } from '../../reports/index.ts';
import type { ExitCode } from '../host/exit-codes.ts';
import { deliver, outputTargetsOf } from '../experiment/output.ts';
import { commandText, replicationOptions } from '../experiment/plan.ts';
import { pageStyle } from '../../harness/pages/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import type { Terminal } from '../host/terminal.ts';
import type { CompareArguments } from '../args/experiment-options.ts';
import { parseWallTime } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import { commonWarnings } from '../../sim/experiment/run-notes.ts';
import { execute } from '../run/run-threads.ts';
import { experimentOutline } from '../../reports/experiment/outline.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';

export async function compareScenarios(
  args: CompareArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const first = await oneScenario(args.first);
  const second = await oneScenario(args.second);
  const { scenario: a } = first;
  const { scenario: b, bundle, file } = second;
  const params = parseParamArguments(args.param ?? []);
  const own = parseParamArguments(args.with ?? []);
  const names: readonly [string, string] =
    a.name === b.name ? [a.name, `${b.name} ${withText(own) || `(${args.second})`}`] : [a.name, b.name];
  const outlets = outputTargetsOf(args, `${a.name}-compare-${b.name}`);
  const options = { ...replicationOptions(args), ...(args.metric === undefined ? {} : { metrics: args.metric }) };
  const { seed, replications = 0 } = options;
  terminal.err(`seed ${seed} · ${names.join(' | ')} · ${replications} pairs`);
  const changed = { ...params, ...own };
  const ofFirst = { notices: commonWarnings(a, [params]), policy: await warningPolicyOf(first, {}) };
  const ofSecond = { notices: commonWarnings(b, [changed]), policy: await warningPolicyOf(second, {}) };
  const source = { scenario: b.name, ...(bundle !== undefined && file !== undefined && { source: { bundle, file } }) };
  const comparison = await execute('compare', first, { second: source, params: [params, changed], options, limit });
  const before = { ...comparison.first, label: names[0] };
  const after = { ...comparison.second, label: names[1] };
  const report =
    args.first === args.second
      ? experimentOutline('passed', { ...ofSecond, configurations: [before, after] })
      : experimentOutline('passed', { ...ofFirst, configurations: [before] }, { ...ofSecond, configurations: [after] });
  const head = {
    review: report,
    title: `compare ${names.join(' | ')}`,
    question: a.question,
    seed,
    replications,
    command: commandText(argv, seed),
  };
  const places = [comparison.first, comparison.second].map((replicated, i) => ({
    at: { design: names[i] },
    replicated,
  }));
  return deliver(
    outlets,
    {
      table: () => comparisonText(comparison, names),
      kind: 'comparison',
      data: { designs: names, seed, replications, ...comparison },
      report,
      csv: () => experimentCsv(places),
      html: () => comparisonPage(head, comparison, names, pageStyle()),
    },
    terminal,
  );
}

const withText = (params: Readonly<Record<string, unknown>>): string =>
  Object.entries(params)
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(' ');
