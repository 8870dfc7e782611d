/** Words the outcome of an experiment: the values that differ, and the senders of its requests. */
import type { EvidenceProof } from '../../sim/run/evidence.ts';
import type { ExperimentEvidence, Oracle } from '../../sim/world/clients/experiment.ts';

export interface Difference {
  /** A table, one of its columns, or the statuses. */
  readonly name: string;
  /** The row or the requests. It can be empty. */
  readonly place: string;
  readonly actual: string;
  readonly expected: string;
}

const VALUE_LABELS: Readonly<Record<Oracle, readonly [actual: string, expected: string]>> = {
  race: ['here', 'in either order'],
  fault: ['here', 'without the fault'],
  cache: ['cached', 'fresh'],
};

/** Returns the labels of the actual value and of the allowed values. */
export function valueLabelsOf(evidence: ExperimentEvidence): readonly [string, string] {
  if (evidence.dependsOnStatuses === true) return ['here', 'with these statuses'];
  return evidence.excludesAnOrder === true ? ['here', 'expected'] : VALUE_LABELS[evidence.oracle];
}

/** Whether each value occurs in some allowed execution, so that only their combination is wrong. */
export const isOnlyCombination = ({ cells }: ExperimentEvidence): boolean =>
  cells.length > 0 && cells.every(({ actual, expected }) => expected.includes(actual));

export const COMBINATION_NOTE = 'Each value is possible, but no order gives all of them together with these statuses.';

/** Returns the differing cells, and the statuses of a race if no serial order has them. */
export function differencesOf({ experiment, lanes }: EvidenceProof): readonly Difference[] {
  const { oracle, cells, requests, expectedStatuses } = experiment;
  const differences = cells.map(({ table, row, column, actual, expected }) => ({
    name: column === undefined ? table : `${table}${oracle === 'cache' ? ' ' : '.'}${column}`,
    place: row,
    actual,
    expected: expected.join(' or '),
  }));
  const listed = (statuses: readonly (number | undefined)[]): string =>
    statuses.map((one) => one || 'none').join(' and ');
  const actual = listed(requests.map(({ status }) => status));
  const expected = new Set(expectedStatuses.map(listed));
  if (oracle !== 'race' || expected.size === 0 || expected.has(actual)) return differences;
  const place = lanes.flatMap(({ label, request }) => (request ? label : [])).join(' and ');
  const statuses = { name: 'statuses', place, actual, expected: [...expected].join(', or ') };
  return isOnlyCombination(experiment) ? [statuses, ...differences] : [...differences, statuses];
}

/** Returns who sent a request and which instance handled it. The accounts of experiments are `first` and `second`. */
export const senderText = (user: string, machine: string | undefined): string =>
  `${/^(?:first|second)$/.test(user) ? `${user} user` : user}${machine === undefined ? '' : `, on ${machine}`}`;

export const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
