/** Gives the checks of bundled scenarios their stable IDs, which are their released titles. */
import { CHECK_IDS } from '../../compat/check-ids.ts';
import { withId, type Check } from '../../sim/index.ts';

/** Returns the checks with their stable IDs. Checks that are not in the table are unchanged. */
export const withStableIds = (checks: readonly Check[]): readonly Check[] =>
  checks.map((check) => {
    const id = CHECK_IDS.get(check.name);
    return id === undefined ? check : withId(id, check);
  });

/** Returns whether `name` is the title or the ID of a check. */
export const isNamed = (check: Check, name: string): boolean => check.name === name || check.id === name;
