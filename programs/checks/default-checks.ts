/** The checks that apply to all programs. They read the machines when the run has ended, and so never change it. */
import { diagnostic, type Diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { exceptionFor, intendedLine } from '../../sim/base/diagnostics/exceptions.ts';
import { onePerSubject } from '../../sim/base/diagnostics/warning.ts';
import {
  DEFAULT_CHECKS,
  type DefaultChecks,
  type HasDefaultChecks,
  type RouteWarning,
} from '../../sim/check/core/default-checks.ts';
import { verdictOnProblems, type DefaultProblem } from '../../sim/check/core/default-problems.ts';
import type { Verdict, World } from '../../sim/internal.ts';
import { experimentRunOf } from '../differential/engine.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import { followClients } from './clients.ts';
import { findCrash, onLastRoute } from './crashes.ts';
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
  readonly find: (run: EndedRun) => Finding;
  /** Set if an exception can name one route. */
  readonly code?: 'server-error' | 'lost-resource';
  readonly needsSessions?: true;
}

const CHECKS: readonly DefaultCheck[] = [
  { option: 'crashes', check: 'no program dies of an uncaught error', kind: 'always', find: findCrash },
  { option: 'hangs', check: 'no call waits forever', kind: 'eventually', find: findHang },
  { option: 'leaks', check: 'nothing is left behind', kind: 'eventually', find: findLeak },
  { option: 'progress', check: 'progress resumes after the faults', kind: 'eventually', find: findStall },
  {
    option: 'routes',
    check: 'routes work again after the faults',
    kind: 'eventually',
    find: findBrokenRoute,
    needsSessions: true,
  },
  {
    option: 'resources',
    check: 'created resources can be read',
    kind: 'eventually',
    find: findLostResources,
    code: 'lost-resource',
    needsSessions: true,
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

function described({ option, code }: DefaultCheck, problem: Problem): DefaultProblem {
  const { kind, formerly, ...evidence } = problem;
  const identity = code ? { code, subject: problem.subject ?? '' } : { code: 'default-check', subject: option };
  const line = code ? intendedLine([identity]) : `defaultChecks: { ${option}: false }`;
  return {
    ...identity,
    witness: { operations: [], ...evidence, facts: { kind }, exception: `If that is intended, add ${line}` },
    ways: [problem, formerly ?? []].flat().map(wayOf),
  };
}

export function defaultChecks(world: World, cluster: ProgramWorld, settings: CheckSettings): HasDefaultChecks {
  const clients = followClients(world);
  if (world.experiment !== undefined) experimentRunOf(world).settings = experimentSettingsFrom(settings);
  const { exceptions } = world;
  const warnings: Diagnostic[] = [];
  const routeWarnings: RouteWarning[] = [];
  const search: DefaultChecks['search'] = {};

  /** Keeps the accepted problems for the report, and those of an exploration for its search, which drops the verdicts. */
  function keep(run: EndedRun, { check, option, code }: DefaultCheck, problem: DefaultProblem): void {
    const { subject, witness, ways } = problem;
    const exception = exceptionFor(exceptions, problem);
    if (exception === 'accepted' && code === undefined)
      warnings.push(diagnostic('default-check', option, witness.sentence));
    else if (exception === 'accepted' && code !== undefined)
      routeWarnings.push({ code, subject, message: witness.sentence });
    else if (exception === undefined && world.sequences === 'explore') {
      const crash = option === 'crashes' ? onLastRoute(run, witness) : undefined;
      const own = code === undefined ? crash : { code, subject, message: witness.sentence };
      if (own !== undefined && exceptionFor(exceptions, own) !== 'intended')
        routeWarnings.push({ ...own, violates: { check, ways } });
    }
  }

  function evaluate(run: EndedRun, one: DefaultCheck): Verdict | undefined {
    const { check, kind, find } = one;
    const finding = find(run);
    if (typeof finding === 'string') return { check, id: check, kind, status: 'held', message: finding };
    const problems = [finding ?? []].flat().map((problem) => described(one, problem));
    if (problems.length === 0) return undefined;
    for (const problem of one.code === undefined ? problems : onePerSubject(problems)) keep(run, one, problem);
    return verdictOnProblems(one, problems, { search, exceptions, hasFaults: run.view.firstFaultAt !== undefined });
  }

  return {
    [DEFAULT_CHECKS]: {
      warnings,
      routeWarnings,
      search,
      finish(view, repeat) {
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
        const checksSessions = hasSessions(run) && [...cluster.running.values()].every(({ gap }) => gap === undefined);
        const checks = CHECKS.filter(
          ({ option, needsSessions }) => settings[option] !== false && (checksSessions || !needsSessions),
        );
        const verdicts = new Map(checks.map((one) => [one.option, evaluate(run, one)]));
        const isViolated = (option: Option): boolean => verdicts.get(option)?.status === 'violated';
        if (isViolated('routes') && CAUSES.some(isViolated)) verdicts.delete('routes');
        return [...verdicts.values()].flatMap((verdict) => verdict ?? []);
      },
    },
  };
}
