/** The checks that apply to all programs. They read the machines when the run has ended, and so never change it. */
import { warning, type Warning } from '../../sim/base/warning.ts';
import {
  DEFAULT_CHECKS,
  type HasDefaultChecks,
  type Novelty,
  type RouteWarning,
} from '../../sim/check/core/default-checks.ts';
import type { Verdict, World } from '../../sim/internal.ts';
import { experimentRunOf } from '../differential/engine.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import { followClients } from './clients.ts';
import { explorationWarnings, findCrash } from './crashes.ts';
import { hasSessions, type EndedRun, type Finding, type Problem } from './ended-run.ts';
import { experimentSettingsFrom, proofVerdicts } from './experiments.ts';
import { findHang } from './hangs.ts';
import { findLeak } from './leaks.ts';
import type { CheckSettings } from './options.ts';
import { findStall } from './progress.ts';
import { findLostResources } from './resources.ts';
import { findBrokenRoute } from './routes.ts';
import { findServerErrors } from './server-errors.ts';

type Option = Exclude<keyof CheckSettings, 'within' | 'ignore'>;

interface DefaultCheck extends Pick<Verdict, 'check' | 'kind'> {
  readonly option: Option;
  readonly find: (run: EndedRun, settings: CheckSettings) => Finding;
  /** Set if its warnings are reported once for each route. */
  readonly code?: RouteWarning['code'];
}

const CHECKS: readonly DefaultCheck[] = [
  { option: 'crashes', check: 'no program dies of an uncaught error', kind: 'always', find: findCrash },
  { option: 'hangs', check: 'no call waits forever', kind: 'eventually', find: findHang },
  { option: 'leaks', check: 'nothing is left behind', kind: 'eventually', find: findLeak },
  { option: 'progress', check: 'progress resumes after the faults', kind: 'eventually', find: findStall },
];

const SESSION_CHECKS: readonly DefaultCheck[] = [
  { option: 'routes', check: 'routes work again after the faults', kind: 'eventually', find: findBrokenRoute },
  {
    option: 'resources',
    check: 'created resources can be read',
    kind: 'eventually',
    find: findLostResources,
    code: 'lost-resource',
  },
  {
    option: 'serverErrors',
    check: 'no server error without a fault',
    kind: 'always',
    find: findServerErrors,
    code: 'server-error',
  },
];

/** A broken route is a mere symptom if one of these checks is violated. */
const CAUSES: readonly Option[] = ['hangs', 'leaks'];

/** The kind of violation, as a search determines it. */
const wayOf = ({ kind, subject }: Pick<Problem, 'kind' | 'subject'>): string =>
  subject === undefined ? kind : `${kind}: ${subject}`;

const waysOf = (problem: Problem): string[] => [problem, problem.formerly ?? []].flat().map(wayOf);

function violation(problem: Problem, all: readonly Problem[]): Pick<Verdict, 'status' | 'message' | 'witness'> {
  const { kind, isWarning: _, isProvoked: __, formerly: ___, ...rest } = problem;
  const witness = { operations: [], ...rest, facts: { kind }, problems: all.map(waysOf) };
  return { status: 'violated', message: witness.sentence, witness };
}

export function defaultChecks(world: World, cluster: ProgramWorld, settings: CheckSettings): HasDefaultChecks {
  const clients = followClients(world);
  if (world.experiment !== undefined) experimentRunOf(world).settings = experimentSettingsFrom(settings);
  const warnings: Warning[] = [];
  const routeWarnings: RouteWarning[] = [];
  const search: HasDefaultChecks[typeof DEFAULT_CHECKS]['search'] = {};

  function warn(
    { option, code }: DefaultCheck,
    { sentence, subject = '', source = {}, isWarning, isProvoked }: Problem,
  ): void {
    const advice = ` (in the options of machines(), defaultChecks: { ${option}: true } makes this a failure, and false hides it)`;
    if (code === undefined) warnings.push(warning('default-check', option, sentence + (isWarning ? '' : advice)));
    else if (!routeWarnings.some((one) => one.code === code && one.subject === subject))
      routeWarnings.push({ code, subject, message: sentence, source, ...(isProvoked && { isProvoked }) });
  }

  function evaluate(run: EndedRun, one: DefaultCheck, isDefault: boolean): Verdict | undefined {
    const { option, check, kind, find } = one;
    const finding = settings[option] === false ? undefined : find(run, settings);
    const isCheck = settings[option] ?? (isDefault && option !== 'serverErrors');
    if (typeof finding === 'string')
      return isCheck ? { check, id: check, kind, status: 'held', message: finding } : undefined;
    const problems = [finding ?? []].flat();
    if (option === 'crashes') routeWarnings.push(...explorationWarnings(run, problems));
    const failures = problems.filter(({ isWarning }) => isCheck && !isWarning);
    const hasFaults = run.view.firstFaultAt !== undefined;
    const failuresThatAre = (novelty: Novelty): Problem[] =>
      failures.filter((problem) => (search.noveltyOf?.(check, waysOf(problem), hasFaults) ?? 'new') === novelty);
    const fresh = failuresThatAre('new');
    const failure = fresh[0] ?? failuresThatAre('depends on faults')[0] ?? failures[0];
    // A verdict has one witness, so the other crashes of the run are warnings until that one is fixed or accepted.
    if (option === 'crashes')
      for (const problem of isCheck ? fresh.slice(1) : problems)
        warn(one, { ...problem, ...(isCheck && { isWarning: true }) });
    else
      for (const problem of one.code === undefined ? problems.slice(0, 1) : problems)
        if (failure === undefined || problem.subject !== failure.subject) warn(one, problem);
    return failure && { check, id: check, kind, ...violation(failure, failures) };
  }

  return {
    [DEFAULT_CHECKS]: {
      warnings,
      routeWarnings,
      search,
      finish(view, hasOwnChecks, repeat) {
        if (world.experiment !== undefined) return proofVerdicts(world, repeat);
        let baseline: ReturnType<typeof repeat>;
        const run = {
          world,
          cluster,
          view,
          within: settings.within,
          faultless: () => (baseline ??= repeat()),
          clients,
        };
        const isJudged = hasSessions(run) && [...cluster.running.values()].every(({ gap }) => gap === undefined);
        const checks = [...CHECKS, ...(isJudged ? SESSION_CHECKS : [])];
        const verdicts = new Map(checks.map((one) => [one.option, evaluate(run, one, !hasOwnChecks)]));
        const isViolated = (option: Option): boolean => verdicts.get(option)?.status === 'violated';
        if (isViolated('routes') && CAUSES.some(isViolated)) verdicts.delete('routes');
        return [...verdicts.values()].flatMap((verdict) => verdict ?? []);
      },
    },
  };
}
