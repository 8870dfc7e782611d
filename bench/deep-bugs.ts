/**
 * Measures how many schedules and how much processor time each search strategy needs to find models of published bugs.
 *
 * Usage: npm run bench:bugs -- [options] [bug]...
 * - `--strategy <a,b>`: the strategies, `random,alternate` by default. The first is the baseline of the ratio.
 * - `--base <folder>`: another checkout. Its default search is then the baseline, and the default strategy is `alternate`.
 * - `--seeds <n>`: searches per bug and strategy, 10 by default. Their seeds are `bugs/1`, `bugs/2` and so on.
 * - `--most <n>`: the maximum number of schedules per search, 1,500 by default.
 * - `--fixed`: searches the fixed variants, in which there must be no finding and no undecided schedule.
 *
 * It exits with 1 if a fixed variant has either, or a run ends with an error, and with 2 for an invalid option.
 */
import { ConfigError, inOwnTurn, type Scenario } from '../sim/index.ts';
import { loadEngine, type Engine } from './deep-bugs/engines.ts';
import type { FindingOptions } from './deep-bugs/first-finding.ts';
import { SLOW_BUGS } from './deep-bugs/index.ts';
import { readOptions } from './deep-bugs/options.ts';
import { resultTable, timeTable } from './deep-bugs/table.ts';

/** Returns the number of schedules to the first finding. An error is a defect of the model, so it counts as a miss. */
function schedulesToFinding(engine: Engine, name: string, options: FindingOptions): number | undefined {
  const bug = engine.ALL_BUGS.find((one) => one.name === name) as Scenario;
  const finding = engine.firstFinding(bug, options);
  if (finding === undefined) return undefined;
  const { index, error, status, violated, undecided } = finding;
  if (options.fixed || error !== undefined) {
    const place = `${bug.name}, ${options.strategy}, seed ${options.seed}, schedule ${index}`;
    process.stderr.write(`${place}: ${error ?? `${status}: ${[...violated, ...undecided].join(', ')}`}\n`);
    process.exitCode = 1;
  }
  return error === undefined ? index + 1 : undefined;
}

/** The number of schedules with which each engine compiles a bug's code before it is timed. */
const WARM_UP = 100;

async function measure(): Promise<void> {
  const { bugs, strategies, seeds, most, fixed, base } = readOptions(process.argv.slice(2));
  const own = await loadEngine();
  const columns = strategies.map((strategy) => ({ label: strategy as string, engine: own, strategy }));
  if (base !== undefined) columns.unshift({ label: 'base', engine: await loadEngine(base), strategy: 'alternate' });
  const measureBug = ({ name }: Scenario) => {
    process.stderr.write(`${name} …\n`);
    for (const { engine, strategy } of columns)
      schedulesToFinding(engine, name, { seed: 'warm-up', strategy, fixed: true, most: WARM_UP });
    // The columns take turns, and so does their order, so that a change in the machine's speed affects them alike.
    const rounds = seeds.map((seed, round) => {
      const inOrder = <T>(list: readonly T[]): readonly T[] => (round % 2 === 0 ? list : list.toReversed());
      const measured = inOrder(columns).map(({ engine, strategy }) => {
        const before = process.cpuUsage();
        const schedules = schedulesToFinding(engine, name, { seed, strategy, fixed, most });
        const { user, system } = process.cpuUsage(before);
        return { schedules, milliseconds: (user + system) / 1_000 };
      });
      return inOrder(measured);
    });
    return {
      bug: name,
      schedules: columns.map((_, i) => rounds.map((round) => round[i]!.schedules)),
      milliseconds: columns.map((_, i) => rounds.map((round) => round[i]!.milliseconds)),
    };
  };
  const results = await inOwnTurn(() => bugs.map(measureBug));
  const labels = columns.map(({ label }) => label);
  const groups = Map.groupBy(results, ({ bug }) => SLOW_BUGS.some(({ name }) => name === bug));
  for (const group of groups.values())
    process.stdout.write(`\n${resultTable(group, labels, most)}\n${timeTable(group, labels)}`);
}

try {
  await measure();
} catch (error) {
  if (!(error instanceof ConfigError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
