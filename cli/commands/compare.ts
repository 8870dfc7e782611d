/** `orrery compare`: compares two designs, using common random numbers. */
import { compareDesigns } from '../../sim/index.ts';
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import { comparisonPage, comparisonText, experimentCsv } from '../../reports/index.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { deliver, experimentJson, outputTargetsOf } from '../experiment/output.ts';
import { commandText, replicationOptions } from '../experiment/plan.ts';
import { pageStyle } from '../html/write-reports.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import type { Terminal } from '../host/terminal.ts';
import type { CompareArguments } from '../args/experiment-options.ts';
import { oneScenario } from '../args/parse-values.ts';
import { printScenarioWarnings } from '../experiment/scenario-warnings.ts';

export async function compareScenarios(
  args: CompareArguments,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const [{ scenario: a }, { scenario: b }] = [await oneScenario(args.first), await oneScenario(args.second)];
  const params = parseParamArguments(args.param ?? []);
  const own = parseParamArguments(args.with ?? []);
  const names: readonly [string, string] =
    a.name === b.name ? [a.name, `${b.name} ${withText(own)}`] : [a.name, b.name];
  const outlets = outputTargetsOf(args, `${a.name}-compare-${b.name}`);
  const options = { ...replicationOptions(args), ...(args.metric === undefined ? {} : { figures: args.metric }) };
  const { seed, replications = 0 } = options;
  terminal.err(`seed ${seed} · ${names.join(' | ')} · ${replications} pairs`);
  if (args.first !== args.second) printScenarioWarnings(a, [params], terminal);
  printScenarioWarnings(b, [{ ...params, ...own }], terminal);
  const comparison = await inOwnTurn(() =>
    compareDesigns({ scenario: a, params }, { scenario: b, params: { ...params, ...own } }, options),
  );
  const head = {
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
  deliver(
    outlets,
    {
      table: () => comparisonText(comparison, names),
      json: () => experimentJson('comparison', { designs: names, seed, replications, ...comparison }),
      csv: () => experimentCsv(places),
      html: () => comparisonPage(head, comparison, names, pageStyle()),
    },
    terminal,
  );
  return ExitCode.asExpected;
}

const withText = (params: Readonly<Record<string, unknown>>): string =>
  Object.entries(params)
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(' ');
