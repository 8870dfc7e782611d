/** Programs find the steps of an estimate by `name`, so a reworded step keeps its released name and gets a `title`. */
const RELEASED_NAMES: readonly (readonly [title: string, name: string])[] = [
  ['downtime per year', 'away in a year'],
  ['daily active users', 'active users a day'],
  [': written per day', ': written a day'],
  ['peak request rate', 'requests at the peak'],
  ['stored with replication', 'stored with all copies'],
  ['available, with common causes', 'available, with causes'],
];

/** Returns the step with its released name. */
export function withReleasedName<T extends { readonly name: string }>(step: T): T {
  const row = RELEASED_NAMES.find(([title]) => step.name.endsWith(title));
  return row === undefined ? step : { ...step, name: step.name.slice(0, -row[0].length) + row[1], title: step.name };
}
