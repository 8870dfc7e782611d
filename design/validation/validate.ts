/** Validates a whole design, as written and with parameters: first its size, then the consistency of its fields. */
import type { Design, FaultDesign, Values, Variant } from '../core/design.ts';
import { givenValue } from '../core/field.ts';
import { formatLimit, LIMITS } from '../core/limits.ts';
import { isDisabled } from '../core/special-values.ts';
import { isError, type Inconsistency, type Unparsed } from '../framework/validation.ts';
import { pathOf } from '../language/field-address.ts';
import { ambiguousEntries, pathsOfParams, withParams } from '../language/overrides.ts';
import { SPARE } from '../language/search-limits.ts';
import { DURATION } from '../language/top-level.ts';
import { nodesOf, typedComponents } from '../language/topology.ts';
import { inconsistencies } from './consistency.ts';
import { droppedFaults } from './fault-warnings.ts';
import { ineffectiveCalls } from './ineffective-calls.ts';
import { ineffectiveFields } from './ineffective-fields.ts';
import { ineffectiveSpares } from './limit-problems.ts';
import { scheduleErrors, scheduleWarnings } from './schedule-problems.ts';
import { NODE_COUNT_FIELDS, requestProblems, sizeProblems } from './size-limits.ts';
import { structureWarnings } from './structure-warnings.ts';

const ALL_PARSED: Unparsed = { components: [], has: () => false };

/** The `variants` count as part of the design: for example, a fault may name an instance that only one of them has. */
function problemsOf(effective: Design, variants: readonly Variant[], unparsed: Unparsed): readonly Inconsistency[] {
  const tooLarge = sizeProblems(effective);
  return tooLarge.length > 0 ? tooLarge : findingsOf(effective, variants, unparsed).filter(isError);
}

function findingsOf(effective: Design, variants: readonly Variant[], unparsed: Unparsed): readonly Inconsistency[] {
  return inconsistencies(
    {
      ...effective,
      faults: effective.faults.map((fault) => (isDisabled(fault) ? { ...fault, values: {} } : fault)),
      variants: variants.map((variant) => ({ ...variant, values: variant.values.filter((value) => value !== null) })),
    },
    unparsed,
  );
}

export function problemsAsWritten(design: Design, unparsed: Unparsed): readonly Inconsistency[] {
  const alternatives = design.variants.reduce((sum, { texts }) => sum + texts.length, 0);
  if (alternatives > LIMITS.variants) {
    const message = `expected at most ${formatLimit(LIMITS.variants)} values written with | in one design`;
    return [{ path: pathOf(design.variants.at(-1) as Variant), message }];
  }
  const effective = withParams(design, {});
  const late = unparsed.has('', DURATION.key) ? [] : scheduleErrors(effective, design);
  return [...problemsOf(effective, design.variants, unparsed), ...late];
}

/** Checks each alternative with the first values of all other fields. Combinations are checked when they are chosen. */
export const problemsOfVariants = (design: Design, takesParams: boolean): readonly Inconsistency[] =>
  design.variants.flatMap(({ param, texts }) =>
    texts.slice(1).flatMap((text) =>
      problemsWithParams(design, { [param]: text }, takesParams).map(({ path, message }) => ({
        path,
        message: `with ${param}=${text}: ${message}`,
      })),
    ),
  );

/** If a parameter leaves a component with one node, `api.1` still names that node. */
function withSoleInstances(design: Design): Design {
  const sole = new Map(
    design.components.filter((part) => nodesOf(part).length === 1).map(({ name }) => [`${name}.1`, name]),
  );
  const renamed = (name: string): string => sole.get(name) ?? name;
  const faults = design.faults.map((fault): FaultDesign => ({
    ...fault,
    on: fault.on.map((target) => (typeof target === 'string' ? renamed(target) : target.map(renamed))),
  }));
  const spare = givenValue({ values: design.limits ?? {} }, SPARE)?.map(renamed);
  return { ...design, faults, ...(spare && { limits: { ...design.limits, [SPARE.key]: spare } }) };
}

/** Returns the problems that these parameters add to a valid design. @throws ConfigError if a name is unknown or a value is invalid. */
export function problemsWithParams(design: Design, params: Values, takesMore = false): readonly Inconsistency[] {
  const effective = withParams(design, params);
  const tooLarge = [...sizeProblems(effective), ...(takesMore ? [] : requestProblems(effective))].slice(0, 1);
  if (tooLarge.length > 0) return tooLarge;
  const late = scheduleErrors(effective, design);
  if (late.length > 0) return late;
  const valueOf = ({ param, texts }: Variant): string => String(params[param] ?? texts[0]);
  const declared = design.variants.filter((variant) => variant.texts.includes(valueOf(variant)));
  // `problemsAsWritten` has accepted the alternatives of components and calls in any combination, unless one removes the field.
  const accepted = declared.filter(
    (variant) =>
      variant.param in params &&
      (valueOf(variant) === variant.texts[0] || (variant.section === undefined && !variant.values.includes(null))),
  );
  if (accepted.length === Object.keys(params).length) return [];
  const counts = declared.filter(({ field }) => NODE_COUNT_FIELDS.some(({ key }) => key === field));
  // `expect` describes the design as written only.
  const problemsIn = (one: Design) => problemsOf({ ...withSoleInstances(one), broken: [] }, counts, ALL_PARSED);
  const problems = problemsIn(effective);
  if (problems.length === 0) return [];
  const baseline = withParams(design, Object.fromEntries(accepted.map((one) => [one.param, valueOf(one)])));
  const before = new Set(problemsIn(baseline).map(({ path }) => path));
  return problems.filter(({ path }) => !before.has(path));
}

function warningsOf(effective: Design): readonly Inconsistency[] {
  const components = new Map(typedComponents(effective).map((one) => [one.name, one]));
  return [
    ...ineffectiveFields(effective, components),
    ...[...components.values()].flatMap((one) => ineffectiveCalls(one, components)),
    ...ineffectiveSpares(effective),
    ...structureWarnings(effective, components),
    ...findingsOf(effective, [], ALL_PARSED).filter((one) => !isError(one)),
  ];
}

/**
 * Returns the entries of a valid design that have no effect with these parameters. An entry that serves another variant
 * is not reported, such as the `backoff` beside `retries: 0 | 3`.
 */
export function warningsWithParams(design: Design, params: Values): readonly Inconsistency[] {
  const warningsWith = (values: Values): readonly Inconsistency[] => warningsOf(withParams(design, values));
  let warnings = warningsWith(params);
  for (const variant of design.variants) {
    for (const text of variant.texts) {
      if (warnings.length === 0) break;
      const remaining = new Set(warningsWith({ ...params, [variant.param]: text }).map(({ path }) => path));
      warnings = warnings.filter(
        ({ path, code }) => remaining.has(path) || path === pathOf(variant) || code === 'unplaced-component',
      );
    }
  }
  return [...ambiguousEntries(design, params), ...droppedFaults(withParams(design, params)), ...warnings];
}

/**
 * Returns the warnings that a run reports. It omits an entry of the file that only a parameter has switched off, such as
 * the `backoff` beside `-p api.db.retries=0`.
 */
export function unhonouredEntries(design: Design, params: Values): readonly Inconsistency[] {
  const warnings = warningsWithParams(design, params).filter(({ isHarmless }) => isHarmless !== true);
  if (warnings.length === 0) return [];
  const effective = withParams(design, params);
  // An event that a shorter run cuts off has not been tested.
  const late = scheduleWarnings(typedComponents(effective), effective.run);
  const blamed = [...warningsWithParams(design, {}), ...late]
    .map(({ path }) => path)
    .concat(pathsOfParams(design, params));
  return warnings.filter(
    ({ path, code = 'ineffective-setting' }) =>
      code !== 'ineffective-setting' || blamed.some((one) => `${path}.`.startsWith(`${one}.`)),
  );
}
