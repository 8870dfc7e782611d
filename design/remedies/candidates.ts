/** Derives the changes of single fields to try, the most promising first. Nothing here runs a simulation. */
import { ConfigError } from '../../sim/index.ts';
import type { Change } from '../../sim/internal.ts';
import type { Design, Values } from '../core/design.ts';
import { paramName } from '../language/field-address.ts';
import { withParams } from '../language/overrides.ts';
import { typedComponents } from '../language/topology.ts';
import { problemsWithParams, warningsWithParams } from '../validation/validate.ts';
import { isNodeOf, type TrialMetrics } from './trial-metrics.ts';
import { optionsFor, variantsOf, type Option } from './options.ts';
import { decidedFields, type DecidedField } from './owners.ts';
import { Diagnosis, STANDING } from './standing.ts';

export interface Candidate extends Change, Option {
  readonly decided: DecidedField;
  /** Whether the field usually helps with the kind of check that failed. */
  readonly isOnTopic: boolean;
  /** A value of `STANDING`. */
  readonly standing: number;
}

const FAR = 3;

/** Returns the number of calls and subscriptions between each component and the nearest suspect. */
function distancesFrom(design: Design, suspects: readonly string[]): (name: string) => number {
  const components = typedComponents(design);
  const names = components.map(({ name }) => name);
  const edges = components.flatMap(({ name, calls, values, type }) => {
    const mentioned = [
      ...calls.flatMap((call) => [call.to, ...Object.values(call.values)]),
      ...type.fields.flatMap(({ key, refersTo }) => (refersTo === undefined ? [] : [values[key]])),
    ];
    return names.filter((other) => mentioned.includes(other)).map((other) => [name, other]);
  });
  const found = new Map(names.filter((name) => suspects.some((node) => isNodeOf(node, name))).map((name) => [name, 0]));
  for (const [name, steps] of found)
    for (const other of edges.filter((edge) => edge.includes(name)).flat())
      if (!found.has(other)) found.set(other, steps + 1);
  return (name) => (found.size === 0 ? 0 : Math.min(FAR, found.get(name) ?? FAR));
}

/** Returns the candidates for a design that has failed with `params`, which `metrics` describe. */
export function candidatesOf(design: Design, params: Values, metrics: TrialMetrics): readonly Candidate[] {
  const effective = withParams(design, params);
  const distanceOf = distancesFrom(effective, metrics.suspects);
  const topics = metrics.verdicts
    .filter(({ status }) => status !== 'held')
    .map(({ kind, type }) => (kind === 'slo' || type === 'overload' ? 'load' : 'data'));
  const diagnosis = new Diagnosis(effective, metrics);
  const all = decidedFields(effective).flatMap((decided) => {
    const { address, decision, isWritten } = decided;
    const param = paramName(design, address);
    const isOnTopic = decision.topic === 'both' || topics.includes(decision.topic);
    const symptom = diagnosis.symptomFor(decided);
    const distance = Math.min(distanceOf(address.part), distanceOf(address.to ?? address.part));
    const options = optionsFor(decided, metrics);
    const variants = variantsOf(design, decided, options);
    return [...variants, ...options]
      .filter((one) => !diagnosis.hidesHang(decided, one))
      .map((one): Candidate => {
        const standing = diagnosis.standingOf(decided, one);
        // A default that no symptom points to is rarely the cause, unless it is a policy for this kind of check.
        const isLikely = isWritten || symptom !== undefined || (one.kind === 'policy' && decision.topic !== 'both');
        const delay =
          (isOnTopic ? 0 : 4) +
          (symptom === undefined ? distance : distance / FAR) +
          (isLikely ? 0 : 1.5) +
          Math.min(standing, symptom === undefined ? STANDING.incidental : STANDING.slack);
        const priority = one.priority + (variants.includes(one) ? 0 : delay);
        return { ...one, param, decided, isOnTopic, standing, priority };
      });
  });
  const sorted = all.toSorted((a, b) => a.priority - b.priority);
  return sorted.filter(
    (one, i) => sorted.findIndex(({ param, value }) => param === one.param && value === one.value) === i,
  );
}

/** Returns a test that rejects a change if it is invalid or gets a new warning. That is much cheaper to find out than by a run. */
export function validatorOf(design: Design, params: Values): (change: Change) => boolean {
  const known = warningsWithParams(design, params).length;
  return ({ param, value }) => {
    const changed = { ...params, [param]: value };
    try {
      return problemsWithParams(design, changed).length === 0 && warningsWithParams(design, changed).length <= known;
    } catch (error) {
      if (error instanceof ConfigError) return false;
      throw error;
    }
  };
}
