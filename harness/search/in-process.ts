/**
 * Runs `orrery search --bail` on this thread, for a scenario that no file exports. It is synchronous, and uses no timer, since
 * a test runner may have replaced them.
 */
import { join } from 'node:path';
import type { FindingEntry, SearchEntry } from '../../reports/index.ts';
import { ConfigError, readParams, topologyOf, type Scenario, nemesisOf, type Trial } from '../../sim/index.ts';
import { watchSharedMemory } from '../../sim/run/reject-shared-memory.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import { withWorld } from '../../sim/run/with-world.ts';
import { Coordinator, secondaryChecksOf } from '../../sim/search/coordinator.ts';
import { withMismatches } from '../../sim/search/known/mismatch.ts';
import { preferringNew } from '../../sim/search/known/prefer-new.ts';
import { spacesOf } from '../../sim/search/repros/neighbourhood.ts';
import { failureGroups } from '../../sim/search/results/groups.ts';
import { subjectOf, type SearchSubject } from '../../sim/search/results/tally.ts';
import { searchSerially } from '../../sim/search/serial-search.ts';
import { investigateFailure } from '../../sim/search/tasks.ts';
import { hasPrograms } from '../../sim/search/trials/shrink-budget.ts';
import { withHostWrappers } from '../../sim/world/host/calls.ts';
import { checkWritable } from '../host/files.ts';
import { writeSearch } from '../pages/write-reports.ts';
import { acceptedWarnings } from '../load/known-file.ts';
import type { SearchPlan } from './search-plan.ts';
import { planAround, planOf, searchName, type PlanArguments, lacksTargets } from './plan-search.ts';
import { ResultFiles, type KeptFinding } from './result-files.ts';
import { readSavedRepros } from './saved-repros.ts';
import { withPage } from './finding-report.ts';
import { RunObserver } from './run-observer.ts';
import { warningKey, type WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import { acceptingKeys } from '../load/accepting.ts';
import { entryOf, searchFileOf, withReportRuns, type SearchEnd } from './search-results.ts';
import { DivergenceWatch } from './divergence-watch.ts';
import { messageOf } from '../host/error-location.ts';
import { withoutSecrets, withSecrets } from '../load/secrets.ts';

export interface InProcessArguments extends Pick<
  PlanArguments,
  'seed' | 'schedules' | 'time' | 'profile' | 'strategy'
> {
  readonly params: Readonly<Record<string, string>>;
  readonly from?: readonly string[] | undefined;
  readonly out: string;
}

const FIXED = { shard: '1/1', jobs: 1, bail: true, checkDeterminism: false, shrink: true, futures: 0, isForTest: true };

export interface InProcessPlan extends SearchPlan {
  readonly out: string;
  readonly policy: WarningPolicy;
  readonly subject: SearchSubject;
  readonly hasAsyncNodes: boolean;
}

/** @throws ConfigError if an argument is invalid, or the scenario needs the command. */
export function planInProcess(given: Scenario, args: InProcessArguments): InProcessPlan {
  const folder = process.cwd();
  const policy = { strict: false, accepted: acceptedWarnings({ scenario: given, folder }) };
  const scenario = acceptingKeys(withSecrets(given), policy.accepted.map(warningKey));
  const loaded = {
    one: { scenario, folder },
    params: readParams(scenario.params, withoutSecrets(args.params ?? {})),
    limit: Infinity,
  };
  if (hasPrograms(topologyOf(scenario, loaded.params)))
    throw new ConfigError(
      'assertHolds: scenario',
      scenario.name,
      'the path of the file that exports it, because programs need a process of their own',
    );
  const all = { ...FIXED, ...args };
  const from = args.from && readSavedRepros(all, loaded.one, args.params, () => undefined);
  const plan = from ? planAround(from, all, loaded) : planOf(all, loaded);
  const { seed, params, profiles, strategy } = plan;
  const subject = subjectOf(scenario, seed, params, profiles, strategy);
  if (lacksTargets(plan, subject))
    throw new ConfigError(
      'assertHolds.profile',
      profiles.map(({ name }) => name),
      `a profile with a fault that applies to ${scenario.name}`,
    );
  checkWritable(args.out, 'assertHolds.out');
  return { ...plan, out: args.out, policy, subject, hasAsyncNodes: nemesisOf(scenario, params).hasAsyncNodes === true };
}

/** Searches, and writes the files of the command. `replayOf` says how to repeat the repro at a path. */
export function searchInProcess(plan: InProcessPlan, replayOf: (path: string) => string): SearchEntry {
  const { one, out, params, policy } = plan;
  const observer = new RunObserver();
  watchSharedMemory(one.scenario);
  const end = withHostWrappers(() => drive(plan, observer));
  const file = withMismatches(searchFileOf(end, plan, out));
  const name = `${searchName(plan)}.search`;
  const examples = failureGroups(file.findings).map(({ example }) => example);
  const target = { one, folder: out, index: `${name}.html`, kind: 'recorded' } as const;
  const reported = ({ finding, base }: KeptFinding): FindingEntry => {
    const { schedule, seed, repro } = finding;
    const replayCommand =
      repro === undefined
        ? `run(scenario, { seed: ${JSON.stringify(seed)}, faults: parseSchedule(${JSON.stringify(schedule)}) })`
        : replayOf(join(out, `${base}.repro.json`));
    return examples.includes(finding) ? withPage({ finding, base, replayCommand }, target) : { finding, replayCommand };
  };
  const files = new ResultFiles(join(out, `${name}.json`), undefined);
  const findings = files.write(file).findings.map(reported);
  const counted = withReportRuns(file, findings);
  files.write(counted);
  const entry: SearchEntry = {
    ...entryOf(counted, undefined, findings, []),
    notices: [
      ...scenarioWarnings(one.scenario, readParams(one.scenario.params, params)),
      ...(observer.observed.warnings ?? []),
    ],
    policy,
    isForTest: true,
  };
  writeSearch(out, name, entry);
  return entry;
}

function drive(plan: InProcessPlan, observer: RunObserver): SearchEnd {
  const { one, seed, params, profiles, strategy, minimiseRuns, futures, time = Infinity } = plan;
  const known = plan.known?.entries ?? [];
  const scenario = withWorld(
    preferringNew(one.scenario, () => known),
    (world) => observer.follow(world),
  );
  const repros = plan.from?.map(({ repro }) => repro);
  const spaces = spacesOf(scenario, { seed, params, profiles, strategy }, repros);
  const { nodes } = topologyOf(scenario, params);
  const secondary = secondaryChecksOf(spaces.spaceAt(0));
  const search = new Coordinator({
    nodes,
    secondary,
    minimised: true,
    count: plan.schedules,
    bail: true,
    known: plan.known,
  });
  const watch = new DivergenceWatch((warning) => observer.warn(warning), FIXED);
  // Fake timers replace `performance.now` and `process.hrtime`, but not this clock.
  const deadline = process.uptime() + time / 1_000;
  const steps = searchSerially(search, {
    budget: { minimiseRuns, futures },
    spaceAt: (index) => spaces.spaceAt(index),
    shouldStop: (index) => index > 0 && process.uptime() > deadline,
    run: (space, index) => watch.runSchedule(space, index, { needsDigest: false, known }),
    investigate(space, request) {
      const vanished = (trial: Trial): void => watch.warnOfField(space, trial);
      return investigateFailure(space, request, { known, errorText: messageOf, vanished });
    },
  });
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return { summary: search.summary(plan.subject), isOver: true, isExhausted: step.value, unexamined: 0 };
}
