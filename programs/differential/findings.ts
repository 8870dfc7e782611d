/** Describes how an execution differs from the allowed ones. */
import { truncate } from '../../sim/base/text.ts';
import type { ViolationIdentity } from '../../sim/base/violation-identity.ts';
import type { DifferingCell, ExperimentCall, ExperimentEvidence } from '../../sim/world/clients/experiment.ts';
import type { Exchange } from '../clients/sessions/exchange.ts';
import { textOf } from '../clients/sessions/template.ts';
import type { Execution } from './lab.ts';
import {
  cellsOf,
  dataName,
  GENERATED,
  isNew,
  type Comparison,
  type Fact,
  type Omits,
  type Outcome,
} from './outcomes.ts';
import type { Baseline, Case } from './plan.ts';
import { withGivenNames } from './scripts.ts';
import { NOW } from './times.ts';

export interface Finding extends Baseline {
  readonly violation: ViolationIdentity;
  /** The broader name that it had in 0.5.0. */
  readonly formerViolation?: ViolationIdentity;
  /** Distinguishes two bugs with the same violation, such as two races in one handler. */
  readonly site?: string | undefined;
  /** The calls whose source lines identify the bug in any route. */
  readonly culprits?: readonly ExperimentCall[];
  /** The route at fault, unless it is that of the script's first request. */
  readonly route?: string;
  readonly sentence: string;
  /** Why the difference is probably harmless. */
  readonly excuse?: { readonly code: string; readonly text: string } | undefined;
  readonly evidence: ExperimentEvidence;
}

export const MAX_CELLS = 8;
const MAX_TEXT = 80;
const NOUNS = { tables: 'row', keys: 'key', objects: 'object', messages: 'message', mail: 'mail', calls: 'call' };

export const excerpt = (text: string): string => truncate(text, MAX_TEXT, MAX_TEXT);

export const callOf = ({ from, to, name, at }: ExperimentCall): ExperimentCall => ({ from, to, name, at });

const rowText = ({ cells }: Fact): string =>
  excerpt(
    [...cells]
      .filter(([, value]) => ![GENERATED, NOW, 'null'].includes(value))
      .map(([column, value]) => `${column} = ${value}`)
      .join(', '),
  );

/** Returns the differing values of existing rows first, and then the rows that are new or removed. */
export function differingCells(
  comparison: Comparison,
  actual: Outcome,
  allowed: readonly Outcome[],
  omits?: Omits,
): DifferingCell[] {
  const [nearest] = comparison.byDistance(actual, allowed, omits);
  const { surplus, missing } = comparison.differenceOf(actual, nearest as Outcome, omits);
  const [own = [], ...others] = [actual, ...allowed].map((one) => comparison.factsOf(one, omits));
  const cell = (
    place: Omit<DifferingCell, 'actual' | 'expected'>,
    valueIn: (facts: Fact[]) => string,
  ): DifferingCell => ({
    ...place,
    actual: excerpt(valueIn(own)),
    expected: [...new Set(others.map((facts) => excerpt(valueIn(facts))))],
  });
  const placeOf = (fact: Fact): string =>
    JSON.stringify([fact.change.table, isNew(fact) || fact.change.identity, fact.column]);
  const cells = [...Map.groupBy([...surplus, ...missing], placeOf)].flatMap(
    ([place, [fact, ...rest]]): DifferingCell[] => {
      const { change, column } = fact as Fact;
      const { table, key = '', kind } = change;
      const at = (facts: Fact[]): Fact[] => facts.filter((one) => placeOf(one) === place);
      if (column !== undefined) {
        const old = textOf(cellsOf(change.before).get(column) ?? null);
        const isRemoval = ({ change: one }: Fact): boolean =>
          one.table === table && one.identity === change.identity && one.after === undefined;
        const valueIn = (facts: Fact[]): string =>
          at(facts)[0]?.cells.get(column) ?? (facts.some(isRemoval) ? 'deleted' : old);
        return [cell({ table, row: key, column }, valueIn)];
      }
      if (!isNew(fact as Fact))
        return [
          cell({ table, row: key || rowText(fact as Fact) }, (facts) => (at(facts).length > 0 ? 'deleted' : 'kept')),
        ];
      const twin = at([...missing])[0];
      if (twin === undefined || at([...surplus]).length !== at([...missing]).length || rest.length === 0) {
        const count = ({ length }: Fact[]): string => `${length} new ${NOUNS[kind]}${length === 1 ? '' : 's'}`;
        return [cell({ table, row: rowText(fact as Fact) }, (facts) => count(at(facts)))];
      }
      const { cells: found } = fact as Fact;
      const columns = [...new Set([...found.keys(), ...twin.cells.keys()])].filter(
        (name) => twin.cells.get(name) !== found.get(name),
      );
      return columns.map((name) =>
        cell({ table, row: `the new ${NOUNS[kind]}s`, column: name }, (facts) =>
          at(facts)
            .map(({ cells: values }) => values.get(name) ?? 'null')
            .sort()
            .join(' and '),
        ),
      );
    },
  );
  const rankOf = ({ column, actual: value }: DifferingCell): number =>
    column === undefined ? 1 : [GENERATED, NOW, 'null'].includes(value) ? 2 : 0;
  return cells.sort((a, b) => rankOf(a) - rankOf(b));
}

/** `otherwise` introduces the expected value, as in `in either order`. */
export function cellText({ table, column, row, actual, expected }: DifferingCell, otherwise: string): string {
  const usual = expected.join(' or ');
  if (column !== undefined) return `${table}.${column} is ${actual}; ${otherwise} it is ${usual}`;
  if (/^\d/.test(actual)) return `${table} has ${actual}; ${otherwise} it has ${usual.replace(/ new \w+/g, '')}`;
  return `the row of ${table} with ${row} is ${actual}; ${otherwise} it is ${usual}`;
}

export const dataOf = (cells: readonly DifferingCell[]): string[] =>
  [...new Set(cells.map(({ table, column }) => dataName(table, column)))].sort();

export const statusesOf = ({ exchanges }: Pick<Execution, 'exchanges'>): number[] =>
  exchanges.map((one) => one?.status ?? 0);

/** Returns the part of the evidence that all oracles share. */
export function evidenceOf(
  { oracle, action, script }: Case,
  { exchanges, start, caught, releasedAt }: Execution,
): Pick<ExperimentEvidence, 'oracle' | 'start' | 'requests' | 'gate'> {
  const steps = [script.a, typeof script.b === 'object' ? script.b : script.a];
  // A call whose response is held takes effect when it arrives.
  const how =
    action === 'hold reply' || action === 'hold commit'
      ? { action: 'hold' as const }
      : action && { action, ...(releasedAt && { until: releasedAt }) };
  const gate = caught && how && { ...callOf(caught), ...how };
  return {
    oracle,
    start,
    requests: exchanges.flatMap((one, at) => (one === undefined ? [] : requestOf(one, steps[at]?.user))),
    ...(gate && { gate }),
  };
}

export const requestOf = (
  { operation, request, status }: Exchange,
  user = 'first',
): ExperimentEvidence['requests'][number] => ({
  operation,
  route: withGivenNames(request.route),
  user,
  ...(status && { status }),
});
