/** The further users that steps name, in `user` or in a placeholder such as `{{other.email}}`. */
import type { HttpStep } from './options.ts';
import { placeholdersIn } from './template.ts';

/**
 * The label of a second user, and with a number that of a further one. Any other label is a role that the sign-up
 * offers. The first user has none.
 */
export const OTHER_USER = 'other';
/** The name of the first user in a placeholder. */
export const FIRST_USER = 'first';

export const roleOf = (label: string | undefined): string | undefined =>
  label?.replace(/\d+$/, '') === OTHER_USER ? undefined : label;

export const senderOf = (step: HttpStep): string | undefined => ('request' in step ? step.user : undefined);

/** Returns the names that a step defines for all users. A token belongs to the user who has captured it. */
export const namesDefinedBy = (step: HttpStep): string[] =>
  Object.keys({ ...('request' in step && step.set), ...step.capture }).filter((name) => name !== 'token');

/** Returns the labels of the users other than the first. `values` has the fixed values, whose names may have dots too. */
export function usersIn(steps: readonly HttpStep[], values: readonly string[]): string[] {
  const defined = new Set([...values, ...steps.flatMap(namesDefinedBy)]);
  const isOtherNamed = placeholdersIn(steps).some((name) => name.startsWith(`${OTHER_USER}.`) && !defined.has(name));
  return [...new Set([...steps.flatMap((step) => senderOf(step) ?? []), ...(isOtherNamed ? [OTHER_USER] : [])])];
}
