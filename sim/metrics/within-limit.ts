/** Compares a metric with its limit. Experiments and their reports share this rule. */
interface Limit {
  readonly relation: '<=' | '>=';
  readonly limit: number;
  readonly exclusive?: true;
}

export const isWithin = ({ relation, limit, exclusive }: Limit, value: number): boolean =>
  value === limit ? exclusive !== true : relation === '<=' ? value < limit : value > limit;
