/** `exercise` turns one async class into a scenario. The class runs on a single async node, and Orrery generates its use. */
import { Attachment } from '../base/attachment.ts';
import { addHostedNode } from '../async/node-actor.ts';
import { callerFolder, mainOfFile } from '../async/node-file.ts';
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { ms, NEVER, type Duration } from '../base/time.ts';
import type { RunView } from '../check/core/check.ts';
import type { DefaultChecks, Extend } from '../check/core/default-checks.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { ParamSpecs, ParamsOf } from '../run/params.ts';
import { defineScenario, holds, type Scenario, type ScenarioSpec } from '../run/scenario.ts';
import type { ExerciseRecord } from '../trace/exercise-record.ts';
import type { World } from '../world/world.ts';
import { periodOf } from './periods.ts';
import type { Comparison } from './recovery.ts';
import { Session, type Settings } from './session.ts';
import type { Actions, ExerciseTools } from './tools.ts';

type SharedFields =
  | 'name'
  | 'title'
  | 'explanation'
  | 'fixedBy'
  | 'fixes'
  | 'tags'
  | 'params'
  | 'seed'
  | 'checks'
  | 'limits';

/** The definition of an exercise. It has either `setUp` or `main`. The other fields are those of `defineScenario`. */
export interface ExerciseSpec<D extends ParamSpecs> extends Pick<ScenarioSpec<D, object>, SharedFields> {
  /** A typical timeout or window of the class, such as `'200ms'`. Fakes take up to three times as long. */
  readonly timescale: Duration;
  /**
   * Creates the class and its fakes, and returns the actions that Orrery calls.
   * @defaultValue The default export of `main`.
   */
  setUp?(t: ExerciseTools, params: ParamsOf<D>): Actions | PromiseLike<Actions>;
  /**
   * The file whose default export is `setUp`, as a path from the file that calls `exercise`, or as a URL. Each run evaluates it and
   * its imports again, so use it for code with module variables.
   * @defaultValue None.
   */
  readonly main?: string | { readonly href: string };
  /**
   * Makes the wall clock step forward or back by up to this much.
   * @defaultValue The clock is correct.
   */
  readonly clockSteps?: Duration;
  /**
   * The question that the scenario answers, in one line.
   * @defaultValue Whether the class keeps its guarantees.
   */
  readonly question?: string;
  /**
   * The expected outcome.
   * @defaultValue `holds()`
   */
  readonly expect?: ScenarioSpec<D, object>['expect'];
}

const FIELDS: OptionFields<ExerciseSpec<ParamSpecs>> = {
  name: "a kebab-case name, such as 'queue'",
  timescale: "a typical timeout or window of the class, such as '200ms'",
  setUp: true,
  main: true,
  clockSteps: true,
  checks: true,
  params: true,
  expect: true,
  seed: true,
  limits: true,
  question: true,
  title: true,
  explanation: true,
  fixedBy: true,
  fixes: true,
  tags: true,
};

const NODE = 'app';
/** A run ends when its checks are decided. */
const UNBOUNDED = NEVER / 2;

/** The worlds of the further runs that compare capacity. */
const comparisons = new Attachment<World, Comparison>();
const sessions = new Attachment<World, Session>();

class ExerciseChecks implements DefaultChecks {
  readonly warnings = [];
  readonly routeWarnings = [];
  readonly search = {};
  private readonly world: World;

  constructor(world: World) {
    this.world = world;
  }

  get exercise(): ExerciseRecord | undefined {
    return sessions.get(this.world)?.record;
  }

  finish({ faults }: RunView, _faultless: unknown, extend: Extend): readonly Verdict[] {
    if (faults.length > 0)
      throw new ConfigError(
        'faults',
        faults[0]?.fault?.kind,
        'none, because an exercise generates its own calls and failures',
      );
    const compare = (comparison: Comparison): Session['recovery'] => {
      const extended = extend((world) => comparisons.set(world, comparison));
      return extended && sessions.get(extended)?.recovery;
    };
    return sessions.get(this.world)?.verdicts(compare) ?? [];
  }
}

/**
 * Creates a scenario that tests one async class, such as a limiter, a cache, a queue or a pool. Each run generates calls and
 * cancellations, and makes the class's dependencies slow or failing. It always checks that every call settles, that no error is
 * unhandled, and that the class works at full capacity again.
 * @throws ConfigError if a field is missing, unknown or invalid.
 */
export function exercise<D extends ParamSpecs>(spec: ExerciseSpec<D>): Scenario {
  const { timescale, clockSteps, setUp, main, ...shared } = checkOptions(spec, FIELDS, 'exercise');
  if (main === undefined ? typeof setUp !== 'function' : setUp !== undefined)
    throw new ConfigError(
      'exercise.setUp',
      main && 'both setUp and main',
      "either a function that returns the actions, or main: './set-up.ts'",
    );
  const settings: Settings = {
    timescale: periodOf(timescale, 'exercise.timescale') / ms(1),
    clockSteps: clockSteps === undefined ? undefined : periodOf(clockSteps, 'exercise.clockSteps') / ms(1),
    hasChecks: shared.checks !== undefined,
  };
  const origin = main === undefined ? undefined : { folder: callerFolder(), field: 'exercise.main', parameter: 't' };
  return defineScenario({
    ...shared,
    question: shared.question ?? `Does ${shared.name} keep its guarantees?`,
    expect: shared.expect ?? holds(),
    duration: UNBOUNDED,
    limits: { maxTime: UNBOUNDED, ...shared.limits },
    recovery: false,
    nemesis: { profiles: [] },
    needs: { search: 'workload', report: 'exercise' },
    build({ world: builder, params }) {
      const world = builder as World;
      const load = origin && mainOfFile(world, main, origin);
      addHostedNode(world, NODE, { isInline: load === undefined, checks: new ExerciseChecks(world) }, (loop) => {
        const session = new Session(loop, settings, comparisons.get(world));
        sessions.set(world, session);
        session.start((tools) => ((load?.(loop) ?? setUp) as (...args: unknown[]) => unknown)(tools, params));
      });
      return {};
    },
  });
}
