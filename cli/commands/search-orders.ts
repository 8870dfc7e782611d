/** `orrery search --order`: explores the orders of message arrivals and timers under one fault schedule. */
import { rejectExercise } from '../../harness/search/plan-search.ts';
import { dirname, join } from 'node:path';
import { orderFormats } from '../../reports/search/formats.ts';
import { orderReport } from '../../reports/search/order-report.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import type { Reporter } from '../run/reporters.ts';
import { printFormats } from '../search/output/report-search.ts';
import { readParams, type OrderFinding } from '../../sim/index.ts';
import { inOwnTurn } from '../../sim/async/own-turn.ts';
import type { OrderEntry } from '../../reports/index.ts';
import { changedParams } from '../../harness/load/command-text.ts';
import { printSearchCaveats } from '../experiment/scenario-warnings.ts';
import { Exit, ExitCode, exitCodeFor } from '../host/exit-codes.ts';
import { checkWritable } from '../../harness/host/files.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { withPageEngine } from '../html/engine.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { readFaults } from '../args/parse-faults.ts';
import { nameOfOrders, type StrategyChoice } from '../../harness/pages/file-names.ts';
import { sourceFor } from '../../harness/load/source-fields.ts';
import { handleSignals } from '../search/coordinator/interruptible.ts';
import { withProgress } from '../search/coordinator/progress.ts';
import { withoutAccepted } from '../load/accepted-comment.ts';
import { readKnownFile } from '../../harness/load/known-file.ts';
import type { OrderFile } from '../search/files/order-file.ts';
import { OrderSearch, type OrderPlan } from '../search/coordinator/order-search.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { publishOrders } from '../search/output/publish-orders.ts';
import type { OrderResult } from '../search/base/search-task.ts';
import type { Terminal } from '../host/terminal.ts';
import { rulesFrom, strategyFrom } from '../args/parse-order.ts';
import type { SearchArguments } from '../args/search-options.ts';
import { parseWallTime, minimiseRunsFrom, seedFrom, timeFrom } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import type { Caveats } from '../search/output/publish.ts';

export async function searchEventOrders(
  args: SearchArguments,
  order: StrategyChoice['kind'],
  terminal: Terminal,
  reporters: readonly Reporter[],
): Promise<ExitCode> {
  const plan = await planOf(args, order);
  rejectExercise(plan.one.scenario, '--order', order);
  checkWritable(args.out, '--out');
  terminal.err(openingLine(plan));
  const known = args.known === false ? undefined : readKnownFile(plan.one.file);
  if (known?.entries.some(({ scenario }) => scenario === plan.one.scenario.name))
    terminal.err(`the known findings in ${known.path} do not apply with --order`);
  const caveats = {
    notices: scenarioWarnings(plan.one.scenario, plan.params),
    policy: await warningPolicyOf(plan.one, args),
  };
  printSearchCaveats(plan.one.scenario, plan.params, caveats.policy, terminal);
  const search = new OrderSearch(plan);
  const restoreSignals = handleSignals(search, terminal, args.superseded);
  try {
    const answer = await withProgress(search, terminal, args, () => search.run());
    const path = `${plan.keep.path}.json`;
    const file = fileOf(answer, plan, dirname(path));
    await deliver(file, path, plan.one, { ...args, caveats, reporters }, terminal);
    return search.interrupted
      ? ExitCode.interrupted
      : exitCodeFor(orderReport({ summary: file, findings: [], ...caveats }).outline.status);
  } finally {
    restoreSignals();
    await search.end();
  }
}

/** Writes the files and prints the findings. The findings are printed even if writing fails. */
async function deliver(
  file: OrderFile,
  path: string,
  one: LoadedScenario,
  {
    pages,
    reporters,
    verbose,
    caveats,
  }: SearchArguments & { readonly caveats: Caveats; readonly reporters: readonly Reporter[] },
  terminal: Terminal,
): Promise<void> {
  const print = (entry: OrderEntry): void => printFormats(orderFormats(entry), reporters, terminal);
  let entry: OrderEntry;
  try {
    const withEngine = file.findings.length > 0 ? await withPageEngine(one) : one;
    entry = await inOwnTurn(() => publishOrders(file, path, withEngine, pages, caveats));
  } catch (error) {
    print({ summary: file, findings: file.findings.map((finding) => ({ finding })), ...caveats });
    throw error;
  }
  print(entry);
  for (const { reportError } of entry.findings)
    if (reportError) terminal.err(`warning: an HTML report was ${reportError}`);
  terminal.err(`search report: ${path.replace(/\.json$/, '')}.html`);
  if (verbose) terminal.err(`search file: ${path}`);
}

async function planOf(args: SearchArguments, order: StrategyChoice['kind']): Promise<OrderPlan> {
  const strategy = strategyFrom(order, args);
  const rules = rulesFrom(args);
  rejectFaultSearchOptions(args);
  const found = await oneScenario(args.scenario);
  const one = args.known === false ? withoutAccepted(found) : found;
  const seed = seedFrom(args.seed);
  const params = readParams(one.scenario.params, parseParamArguments(args.param ?? []));
  const faults = args.faults === undefined ? undefined : readFaults(args.faults);
  const orders = { strategy, rules, faults, liveness: args.liveness };
  const name = nameOfOrders(one.scenario.name, seed, orders, changedParams(one.scenario, params));
  return {
    one,
    ...orders,
    seed,
    keep: { path: join(args.out, name), source: sourceFor(one, args.out) },
    params,
    time: timeFrom(args.time),
    bail: args.bail,
    minimiseRuns: minimiseRunsFrom(args),
    limit: parseWallTime('--timeout', args.timeout),
  };
}

/** Rejects the options of a fault search. An order search has fixed faults and uses one worker. */
function rejectFaultSearchOptions({
  profile,
  strategy,
  schedules,
  shard,
  jobs,
  checkDeterminism,
  futures,
}: SearchArguments): void {
  const given: readonly (readonly [option: string, isGiven: boolean, instead?: string])[] = [
    ['--profile', profile !== undefined, 'use --faults to set the faults'],
    ['--strategy', strategy !== undefined, 'it selects how fault schedules are generated'],
    ['--schedules', schedules !== undefined, 'use --runs to set the number of orders'],
    ['--shard', shard !== '1/1'],
    ['--jobs', jobs !== undefined && jobs !== 1, 'an order search uses one worker'],
    ['--check-determinism', checkDeterminism],
    ['--futures', futures !== 0],
  ];
  for (const [option, isGiven, instead] of given) {
    const hint = instead === undefined ? '' : `: ${instead}`;
    if (isGiven) throw new Exit(ExitCode.usage, `${option} cannot be combined with --order${hint}`);
  }
}

function openingLine({ one, seed, strategy, rules, faults }: OrderPlan): string {
  const parts = [
    `seed ${seed}`,
    one.scenario.name,
    `${strategy.kind} orders`,
    `at most ${rules.choices} decisions`,
    ...(faults === undefined ? [] : [`${faults.length} ${faults.length === 1 ? 'fault' : 'faults'} given`]),
  ];
  return parts.join(' · ');
}

function fileOf({ summary, virtualTime, events }: OrderResult, { one }: OrderPlan, folder: string): OrderFile {
  const source = sourceFor(one, folder);
  const { code: _, ...place } = source;
  return {
    schemaVersion: 1,
    kind: 'orders',
    question: one.scenario.question,
    ...summary,
    virtualTime,
    events,
    ...place,
    findings: summary.findings.map((finding): OrderFinding =>
      finding.repro === undefined
        ? finding
        : { ...finding, repro: { ...finding.repro, ...source } as OrderFinding['repro'] & object },
    ),
  };
}
