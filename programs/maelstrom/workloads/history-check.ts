/** Helpers for the workloads' checks, which all read the history at the end of a run. */
import {
  instantText,
  type Check,
  type Operation,
  type RunView,
  type Verdict,
  type Witness,
} from '../../../sim/index.ts';
import { excerptOf, type Json } from '../protocol/json.ts';

export type Finding = Omit<Verdict, 'check' | 'kind'>;

export const historyCheck = (name: string, promise: string, decide: (view: RunView) => Finding): Check => ({
  name,
  kind: 'history',
  promise,
  begin: (view) => ({ finish: () => ({ check: name, kind: 'history', ...decide(view) }) }),
});

export const held = (message: string): Finding => ({ status: 'held', message });

/** Returns a violation whose witness is `operations`. `kind` names the anomaly. */
export function violated(
  kind: string,
  sentence: string,
  operations: readonly Operation[],
  details: Pick<Witness, 'facts' | 'lost'> = {},
): Finding {
  const involved = [...new Set(operations)].sort((a, b) => a.id - b.id);
  const witness: Witness = {
    sentence,
    at: involved.reduce((at, op) => Math.max(at, op.outcome === 'pending' ? op.invokedAt : op.completedAt), 0),
    operations: involved.map(({ id }) => id),
    mandatory: involved.filter(({ outcome }) => outcome === 'ok').map(({ id }) => id),
    nodes: [...new Set(involved.flatMap(({ node }) => node ?? []))],
    ...details,
    facts: { kind, ...details.facts },
  };
  return { status: 'violated', message: sentence, witness };
}

/** Describes an operation, such as `c3's read from n1 at 2.5000 s`. */
export const describe = ({ client, f, node, invokedAt }: Operation): string =>
  `${client}'s ${f.replace('-', ' ')}${node === undefined ? '' : ` on ${node}`} at ${instantText(invokedAt)}`;

/** Shows a value from the history. */
export const show = (value: unknown): string => excerptOf(value as Json);

export const succeeded = (operations: readonly Operation[], ...names: readonly string[]): Operation[] =>
  operations.filter(({ f, outcome }) => outcome === 'ok' && names.includes(f));
