/** Validates the `checks` and `expect` of a design against its components. */
import type { CheckDesign, Design } from '../core/design.ts';
import { DEFAULT_SCOPE, splitScope, targetsOf } from '../../sim/slo/scoped-target.ts';
import { delayTargets } from '../../sim/slo/slo-targets.ts';
import { suggestName } from '../core/suggestions.ts';
import { namesOf } from '../core/terms.ts';
import type { Component } from '../framework/component-type.ts';
import { problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import {
  checkedTypeNames,
  checkTitlesOf,
  checkTypeOf,
  findTitle,
  isCheckedBy,
  isOtherScope,
  measuresCalls,
  METRICS,
} from '../language/check-types.ts';
import { COMPONENT_TYPES } from '../language/component-types.ts';
import { limitsIn, RECOVERY } from '../language/recovery-target.ts';
import { CHECKS, EXPECT } from '../language/top-level.ts';

export function checkProblems(design: Design, validation: Validation): readonly Inconsistency[] {
  const { unparsed } = validation;
  const titles = checkTitlesOf(design);
  const unknown = design.broken.filter(
    (name) => findTitle(name, titles) === undefined && !unparsed.has(CHECKS.key, name) && !unparsed.has('', CHECKS.key),
  );
  return [
    ...(unparsed.components.length > 0 ? [] : design.checks.flatMap((check) => subjectProblems(check, validation))),
    ...outageProblems(design),
    ...unknown.map((name) => ({
      path: EXPECT.key,
      message: `"${name}" is not listed under \`checks\`${suggestName(name, titles)}`,
    })),
  ];
}

function outageProblems({ checks }: Design): readonly Inconsistency[] {
  const targets = checks.flatMap(({ name, value }) => (name === RECOVERY ? targetsOf(value) : []));
  const scopes = targets.flatMap(([scope, target]) => (limitsIn(target).outage === undefined ? [] : scope));
  const path = `${CHECKS.key}.${RECOVERY}`;
  const hasSlo = checks.some(({ name }) => {
    const { callees, target } = checkTypeOf(name);
    return callees !== undefined || target === delayTargets;
  });
  return [
    ...problemIf(
      scopes.some((scope) => scope !== DEFAULT_SCOPE),
      path,
      'an accepted outage applies to all SLOs; remove its scope',
    ),
    ...problemIf(
      scopes.length > 0 && !hasSlo,
      path,
      'an outage is the time in which an SLO is missed; add one, such as `availability: 99.9%`',
    ),
  ];
}

function subjectProblems({ name, value }: CheckDesign, validation: Validation): readonly Inconsistency[] {
  const path = `${CHECKS.key}.${name}`;
  const components = [...validation.components.values()];
  const scopes = targetsOf(value).map(([scope]) => scope);
  const isCallee = (scope: string): boolean => {
    const component = validation.components.get(splitScope(scope).name);
    return scope !== DEFAULT_SCOPE && (component === undefined || measuresCalls(component.type, name));
  };
  const { buildForClients, callees } = checkTypeOf(name);
  // A check that names workers or callees needs no client group and no queue.
  const needsNothing =
    buildForClients === undefined ? callees !== undefined && scopes.every(isCallee) : !scopes.includes(DEFAULT_SCOPE);
  const missing = needsNothing || name === METRICS.key ? [] : missingTypes(name, components);
  // With `calls`, a type can take a form that has other checks.
  const caller = components.find(({ type, calls }) => missing.includes(type.name) && calls.length > 0);
  if (caller !== undefined) {
    const others = missing.filter((type) => type !== caller.type.name).join(' or ');
    const message = `"${caller.name}" has \`calls\`, so this check applies to its callees, and none has it; call a component of type ${others}, or check the \`writes\` of a store`;
    return [{ path, message }];
  }
  if (missing.length > 0) {
    const callee = components.findLast(({ type }) => measuresCalls(type, name));
    const other = callee === undefined ? '' : `, or name a scope such as \`for ${callee.name}\``;
    return [{ path, message: `there is nothing to check; add a component of type ${missing.join(' or ')}${other}` }];
  }
  return scopes.flatMap((scope) => (scope === DEFAULT_SCOPE ? [] : scopeProblems(name, scope, validation)));
}

function scopeProblems(check: string, scope: string, validation: Validation): readonly Inconsistency[] {
  const path = `${CHECKS.key}.${check}`;
  const { name, endpoint } = splitScope(scope);
  const component = validation.components.get(name);
  if (component === undefined) return validation.unknownComponent(path, name);
  const isScope = (one: Component): boolean => isCheckedBy(one, check) || isOtherScope(one.type, check);
  if (!isScope(component)) {
    const candidates = [...validation.components.values()].filter(isScope).map((one) => one.name);
    const advice = candidates.length === 0 ? 'remove the check' : `name one of ${candidates.join(', ')}`;
    return [
      { path, message: `${check} cannot be checked for "${name}", which has type ${component.type.name}; ${advice}` },
    ];
  }
  if (endpoint === undefined) return [];
  if (!measuresCalls(component.type, check))
    return [{ path, message: `${check} cannot be checked for an endpoint of "${name}"; write \`for ${name}\`` }];
  // A request keeps its endpoint along calls, so a component that declares none receives those that clients request.
  const requested = [...validation.components.values()].flatMap((one) => one.type.clients?.endpoints(one) ?? []);
  const declared = component.type.endpoints?.(component) ?? [];
  const endpoints = declared.length > 0 ? declared : [...new Set(requested)].filter((one) => one !== '');
  const advice = endpoints.length === 0 ? `; write \`for ${name}\`` : suggestName(endpoint, endpoints);
  return problemIf(!endpoints.includes(endpoint), path, `"${name}" has no endpoint "${endpoint}"${advice}`);
}

/** Returns the types of which a check needs one. Empty if the design has such a component. */
export function missingTypes(check: string, components: readonly Component[]): readonly string[] {
  const required = COMPONENT_TYPES.filter((type) => type.isRequiredBy?.includes(check));
  if (required.length > 0) return components.some(({ type }) => required.includes(type)) ? [] : namesOf(required);
  return components.some((one) => isCheckedBy(one, check)) ? [] : checkedTypeNames(check);
}
