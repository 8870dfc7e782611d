/** Validates the `checks` and `expect` of a design against its components. */
import type { CheckDesign, Design } from '../core/design.ts';
import { isScoped } from '../core/scoped-target.ts';
import { suggestName } from '../core/suggestions.ts';
import { namesOf } from '../core/terms.ts';
import type { Component } from '../framework/component-type.ts';
import { problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { checkedTypeNames, checkTitlesOf, checkTypeOf, findTitle, isCheckedBy } from '../language/check-types.ts';
import { COMPONENT_TYPES } from '../language/component-types.ts';
import { CHECKS, EXPECT } from '../language/top-level.ts';

export function checkProblems(design: Design, validation: Validation): readonly Inconsistency[] {
  const { unparsed } = validation;
  const titles = checkTitlesOf(design);
  const unknown = design.broken.filter(
    (name) => findTitle(name, titles) === undefined && !unparsed.has(CHECKS.key, name) && !unparsed.has('', CHECKS.key),
  );
  return [
    ...(unparsed.components.length > 0 ? [] : design.promises.flatMap((check) => subjectProblems(check, validation))),
    ...unknown.map((name) => ({
      path: EXPECT.key,
      message: `"${name}" is not listed under \`checks\`${suggestName(name, titles)}`,
    })),
  ];
}

function subjectProblems({ name, value }: CheckDesign, validation: Validation): readonly Inconsistency[] {
  const path = `${CHECKS.key}.${name}`;
  const components = [...validation.components.values()];
  const scopes = isScoped(value) ? Object.keys(value.scopes) : [];
  // A client check that names its scopes can be about workers, so it needs no client group.
  const needsNothing = scopes.length > 0 && checkTypeOf(name).buildForClients !== undefined;
  const missing = needsNothing ? [] : missingTypes(name, components);
  if (missing.length > 0)
    return [{ path, message: `there is nothing to check; add a component of type ${missing.join(' or ')}` }];
  const isScope = (one: Component): boolean => isCheckedBy(one, name) || one.type.isScopeOf?.includes(name) === true;
  return scopes.flatMap((scope) => {
    const component = validation.components.get(scope);
    if (component === undefined) return validation.unknownComponent(path, scope);
    const candidates = components.filter(isScope).map((one) => one.name);
    const message = `${name} cannot be checked for "${scope}", which has type ${component.type.name}; name one of ${candidates.join(', ')}`;
    return problemIf(!isScope(component), path, message);
  });
}

/** Returns the types of which a check needs one. Empty if the design has such a component. */
function missingTypes(check: string, components: readonly Component[]): readonly string[] {
  const required = COMPONENT_TYPES.filter((type) => type.isRequiredBy?.includes(check));
  if (required.length > 0) return components.some(({ type }) => required.includes(type)) ? [] : namesOf(required);
  return components.some((one) => isCheckedBy(one, check)) ? [] : checkedTypeNames(check);
}
