/**
 * Runs `orrery search --bail` on this thread, for a scenario that no file exports. It is synchronous, and uses no timer, since
 * a test runner may have replaced them.
 */
import { join } from 'node:path';
import type { FindingEntry, SearchEntry } from '../../reports/index.ts';
import { ConfigError, readParams, topologyOf, type Scenario } from '../../sim/index.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import { withWorld } from '../../sim/run/with-world.ts';
import { Coordinator } from '../../sim/search/coordinator.ts';
import { withMismatches } from '../../sim/search/known/mismatch.ts';
import { preferringNew } from '../../sim/search/known/prefer-new.ts';
import { spacesOf } from '../../sim/search/repros/neighbourhood.ts';
import { failureGroups } from '../../sim/search/results/groups.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import { subjectOf } from '../../sim/search/results/tally.ts';
import { investigateFailure, runSchedule } from '../../sim/search/tasks.ts';
import { hasPrograms } from '../../sim/search/trials/shrink-budget.ts';
import { withHostWrappers } from '../../sim/world/host-calls.ts';
import { checkWritable } from '../host/files.ts';
import { writeSearch } from '../pages/write-reports.ts';
import { changedParams } from '../load/command-text.ts';
import { acceptedWarnings } from '../load/known-file.ts';
import type { SearchPlan } from './search-plan.ts';
import { planAround, planOf, searchName, type PlanArguments } from './plan-search.ts';
import { ResultFiles, type KeptFinding } from './result-files.ts';
import { readSavedRepros } from './saved-repros.ts';
import type { SearchFile } from './search-file.ts';
import { withPage } from './finding-report.ts';
import { RunObserver } from './run-observer.ts';

export interface InProcessArguments extends Pick<
  PlanArguments,
  'seed' | 'schedules' | 'time' | 'profile' | 'strategy'
> {
  readonly params: Readonly<Record<string, string>>;
  readonly from?: readonly string[] | undefined;
  readonly out: string;
}

const FIXED = { shard: '1/1', jobs: 1, bail: true, known: true, checkDeterminism: false, shrink: true, futures: 0 };

/**
 * Searches, and writes the files of the command. `replayOf` says how to repeat the repro at a path.
 * @throws ConfigError if an argument is invalid, or the scenario needs the command.
 */
export function searchInProcess(
  scenario: Scenario,
  args: InProcessArguments,
  replayOf: (path: string) => string,
): SearchEntry {
  const plan = planFor(scenario, args);
  checkWritable(args.out, '--out');
  const observer = new RunObserver();
  const summary = withHostWrappers(() => drive(plan, observer));
  const name = searchName(plan);
  const changed = changedParams(scenario, plan.params);
  const planned = plan.schedules === Infinity ? {} : { planned: plan.schedules };
  const file: SearchFile = withMismatches({
    ...summary,
    ...(args.from && { from: args.from, gaps: { ...summary.gaps, cells: [] } }),
    name,
    changed,
    parts: [{ ...plan.shard, ...planned }],
    unexamined: 0,
  });
  const examples = failureGroups(file.findings).map(({ example }) => example);
  const target = { one: plan.one, folder: args.out, index: `${name}.search.html`, kind: 'recorded' } as const;
  const reported = ({ finding, base }: KeptFinding): FindingEntry => {
    const { schedule, seed, repro } = finding;
    const replayCommand =
      repro === undefined
        ? `run(scenario, { seed: ${JSON.stringify(seed)}, faults: parseSchedule(${JSON.stringify(schedule)}) })`
        : replayOf(join(args.out, `${base}.repro.json`));
    return examples.includes(finding) ? withPage({ finding, base, replayCommand }, target) : { finding, replayCommand };
  };
  const entry: SearchEntry = {
    summary: file,
    findings: new ResultFiles(join(args.out, `${name}.search.json`), undefined).write(file).findings.map(reported),
    notices: [
      ...scenarioWarnings(scenario, readParams(scenario.params, plan.params)),
      ...(observer.observed.warnings ?? []),
    ],
    policy: { strict: false, accepted: acceptedWarnings(plan.one) },
    extent: { ...planned, interrupted: false, shards: 1, of: 1 },
    changed,
  };
  writeSearch(args.out, `${name}.search`, entry);
  return entry;
}

function planFor(scenario: Scenario, args: InProcessArguments): SearchPlan {
  const given = args.params;
  const loaded = { one: { scenario }, params: readParams(scenario.params, given), limit: Infinity };
  if (hasPrograms(topologyOf(scenario, loaded.params)))
    throw new ConfigError(
      'assertHolds: scenario',
      scenario.name,
      'the path of the file that exports it, because programs need a process of their own',
    );
  const all = { ...FIXED, ...args };
  if (args.from === undefined) return planOf(all, loaded);
  return planAround(
    readSavedRepros(args, scenario, given, () => undefined),
    all,
    loaded,
  );
}

function drive(plan: SearchPlan, observer: RunObserver): SearchSummary {
  const { one, seed, params, profiles, strategy, minimiseRuns, futures, time = Infinity } = plan;
  const known = plan.known?.entries ?? [];
  const scenario = withWorld(
    preferringNew(one.scenario, () => known),
    (world) => observer.follow(world),
  );
  const repros = plan.from?.map(({ repro }) => repro);
  const spaces = spacesOf(scenario, { seed, params, profiles, strategy }, repros);
  const subject = subjectOf(scenario, seed, params, profiles, strategy);
  const { nodes } = topologyOf(scenario, params);
  const search = new Coordinator({ nodes, minimised: true, count: plan.schedules, bail: true, known: plan.known });
  // Fake timers replace `performance.now` and `process.hrtime`, but not this clock.
  const deadline = process.uptime() + time / 1_000;
  for (let task = search.next(); task !== undefined; task = search.next()) {
    if (typeof task === 'number') {
      const space = spaces.spaceAt(task);
      if (task >= space.size || (task > 0 && process.uptime() > deadline)) search.isStopped = true;
      search.addBatch(search.isStopped ? [] : [runSchedule(space, task, { needsDigest: false, known })]);
    } else {
      const request = { ...task, minimiseRuns, futures, schedule: search.findings.scheduleOf(task) };
      search.findings.answer(task, investigateFailure(spaces.spaceAt(task.index), request, { known }));
    }
  }
  return search.summary(subject);
}
