/**
 * Answers "what if" for a design. Each metric is an estimate with a range that covers three sources of error: chance,
 * the ends of the design's uncertain values, and the difference between the recording and its replay.
 */
import { compile, ConfigError, readParams, findParam } from '../../sim/internal.ts';
import type { Design, UncertainField } from '../../design/core/design.ts';
import { uncertainFields } from '../../design/index.ts';
import { distribution } from '../../design/core/value-types.ts';
import { isAsWritten, withParams } from '../../design/language/overrides.ts';
import { paramsOf } from '../../design/parameters.ts';
import { problemsWithParams } from '../../design/validation/validate.ts';
import { collapseOf, lightRun } from './collapse.ts';
import { latencyCurve } from './curve.ts';
import type { Simulate } from './measurement.ts';
import type { Prediction, UncertainValue } from './prediction.ts';
import { predictedRows } from './rows.ts';
import { Runner, type Sample } from './runner.ts';
import { saturationOf, withoutRejectedBounds } from './saturation.ts';
import { warningsOf } from './warnings.ts';
import { clientGroups, isDisturbed, withLoadFor, undisturbed, withLoad, withSlower } from './what-if.ts';

export interface Question {
  readonly seed: string;
  /** The factor for the load of every client group. */
  readonly load?: number;
  /** The factor for the times of each component that is named. */
  readonly slower?: Readonly<Record<string, number>>;
  readonly params?: Readonly<Record<string, unknown>>;
  readonly replications?: number | undefined;
  /** Whether to also measure latency against load. */
  readonly hasCurve?: boolean;
  /** Whether to leave out the faults and actions, as the replay of a recording does. */
  readonly isReplay?: boolean;
}

/** The events of the main runs together. They take a few seconds. */
const BUDGET = 3_500_000;
const REPLICATIONS = { min: 5, max: 12 };
/** Without a bottleneck, the curve ends at this multiple of the predicted load. */
const UNLIMITED_CURVE = 4;
const MAX_CURVE = 100;

/** Returns the parameters by their canonical names. @throws ConfigError if one is invalid. */
function canonicalParams(design: Design, given: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const specs = paramsOf(design);
  const values = readParams(specs, given);
  const names = Object.entries(given).map(([typed, value]) => findParam(specs, typed, value).name);
  return Object.fromEntries(names.map((name) => [name, values[name]]));
}

/** @throws ConfigError if the design has no clients, or would exceed a limit at this load. */
function checkLoad(design: Design, load: number): void {
  if (clientGroups(design).length === 0)
    throw new ConfigError('design', design.name, 'a design with load; add a component of type clients');
  const [problem] = load > 1 ? problemsWithParams(withLoad(design, load), {}) : [];
  if (problem !== undefined) throw new ConfigError('--load', `${load}x`, `a lower load: ${problem.message}`);
}

/** A value that the user sets, itself or as a part of a map, is no longer uncertain. */
const stillUncertain = (design: Design, names: readonly string[]): readonly UncertainField[] =>
  uncertainFields(design).filter(({ param }) => !names.some((name) => param === name || param.startsWith(`${name}.`)));

function withMeans(field: UncertainField): UncertainValue {
  const [value, low, high] = [field.value, field.optimistic, field.pessimistic].map((text) => {
    const time = /^\d+$/.test(field.value) ? undefined : distribution.parse(text);
    return time === undefined ? undefined : compile(time).mean;
  });
  return value === undefined || low === undefined || high === undefined
    ? field
    : { ...field, meanUs: { value, low, high } };
}

/** @throws ConfigError if the question does not fit the design. */
export function predict(design: Design, question: Question, simulate: Simulate): Prediction {
  const { seed, load = 1, slower = {} } = question;
  const params = canonicalParams(design, question.params ?? {});
  const uncertain = stillUncertain(design, Object.keys(params));
  const changed = (more: Readonly<Record<string, string>>): Design => {
    const one = withSlower(withParams(design, { ...more, ...params }), slower);
    return question.isReplay === true ? undisturbed(one) : one;
  };
  const centre = changed({});
  const ends = (uncertain.length === 0 ? [] : (['optimistic', 'pessimistic'] as const)).map((end) =>
    changed(Object.fromEntries(uncertain.map((one) => [one.param, one[end]]))),
  );
  checkLoad(centre, load);

  const runner = new Runner(simulate, seed, centre);
  const needsReplay =
    design.recorded !== undefined &&
    (load !== 1 || Object.keys(slower).length > 0 || !isAsWritten(design, params) || isDisturbed(centre));
  const share = BUDGET / (1 + ends.length + (needsReplay ? 1 / load : 0));
  const isFixed = Object.hasOwn(params, 'duration') || isDisturbed(centre);
  const length = isFixed ? Infinity : runner.lengthFor(share / REPLICATIONS.min, load);
  const affordable = Math.floor(share / runner.eventsOf(withLoadFor(centre, length), load));
  const replications = question.replications ?? Math.min(REPLICATIONS.max, Math.max(REPLICATIONS.min, affordable));
  const sampleOf = (one: Design): Sample => {
    const short = withLoadFor(one, length);
    return { design: short, load, runs: runner.runs(short, load, replications) };
  };
  const usual = sampleOf(centre);
  const others = ends.map(sampleOf);
  // The recording has none of the faults and actions of the design.
  const written = undisturbed(withParams(design, {}));
  const replay = needsReplay ? runner.runs(withLoadFor(written, length), 1, replications) : usual.runs;

  const light = lightRun(centre, load, runner);
  const saturation = saturationOf(usual, others, runner, light);
  const limit = saturation[0]?.load.value ?? Infinity;
  const highest = limit === Infinity ? UNLIMITED_CURVE * load : Math.min(limit, MAX_CURVE * load);
  const curve = question.hasCurve === true ? latencyCurve(centre, ends, highest, runner, light) : [];
  const collapse = collapseOf({ centre: usual, ends: others, curve, light, limit }, runner);
  const all = {
    centre: usual.runs,
    ends: others.map(({ runs }) => runs),
    light,
    collapsedRuns: collapse?.collapsedRuns ?? 0,
  };
  const rows = predictedRows(all, replay, design.recorded);
  const findings = {
    uncertain: uncertain.map(withMeans),
    replications,
    rows,
    saturation: withoutRejectedBounds(saturation, rows),
    ...(collapse && { collapse }),
  };
  return {
    load,
    durationUs: usual.design.run,
    ...findings,
    curve,
    warnings: warningsOf(centre, usual.design, findings),
  };
}
