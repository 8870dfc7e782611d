/**
 * Explains a verdict in terms of client operations: the valid prefix of the history, the first operation that cannot
 * follow it, and the reason. The check supplies the valid prefix. If it does not, only the operations in its witness
 * are shown.
 */
import { clientNodeOf } from '../../sim/history/client-groups.ts';
import { NEVER, type Micros } from '../../sim/base/time.ts';
import type { Loss as Lost } from '../../sim/check/core/loss.ts';
import type { Verdict, Witness } from '../../sim/check/core/verdict.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { headline } from './headline.ts';
import { lossesOf } from './data-loss.ts';
import { formatResponse, formatRequest } from '../base/operation-text.ts';
import { valueText } from '../base/value-text.ts';
import { isMaelstromRun } from './maelstrom-run.ts';
import { counted, grouped, instant, length, withUnits } from '../base/quantity.ts';
import { memoize } from '../base/memoize.ts';
import { witnessOperations } from './witness-operations.ts';

/**
 * The role of an operation in an explanation: `legal` is in the valid prefix, `illegal` cannot follow that prefix,
 * `evidence` contradicts the illegal operation, and `beside` was in progress around the time of the failure.
 */
export type OperationRole = 'legal' | 'evidence' | 'illegal' | 'beside';

export interface ExplainedOperation {
  readonly op: Operation;
  readonly standing: OperationRole;
  /** True if the operation definitely took effect. */
  readonly certain: boolean;
  /** The position in the valid order. `point` is a time at which the operation could have taken effect. */
  readonly place?: number;
  readonly point?: Micros;
}

export interface OperationExplanation {
  readonly check: string;
  /** The operations, in order of invocation. */
  readonly bars: readonly ExplainedOperation[];
  /** The client sessions, starting with those involved in the violation. */
  readonly clients: readonly string[];
  /** The labelled lines of text shown next to the chart. */
  readonly lines: readonly (readonly [name: string, text: string])[];
  /** The time of the failure, as far as these operations show it. */
  readonly at: Micros;
  /** The legend text for each role. */
  readonly words: Readonly<Record<OperationRole, string>>;
  /** The number of the check's operations that are not shown. */
  readonly omitted: number;
}

const WORDS: OperationExplanation['words'] = {
  legal: 'valid',
  evidence: 'involved in the violation',
  illegal: 'first invalid operation',
  beside: 'concurrent',
};

const MAX_BARS = 24;
const MAX_STORIES = 3;

/** Returns an explanation for each violated check that involves operations, starting with the leading verdict. */
export const explainOperations = memoize((result: RunResult): readonly OperationExplanation[] => {
  const leading = headline(result).verdict;
  const others = result.verdicts.filter(
    (one) => one !== leading && one.status === 'violated' && one.kind === 'history',
  );
  const verdicts = leading === undefined ? others : [leading, ...others];
  return verdicts.flatMap((verdict) => storyOf(result, verdict) ?? []).slice(0, MAX_STORIES);
});

function storyOf(result: RunResult, verdict: Verdict): OperationExplanation | undefined {
  const { witness } = verdict;
  if (witness === undefined || verdict.status === 'held') return undefined;
  const named = witnessOperations(verdict, result.operations);
  if (named.length === 0) return aroundStory(result, verdict, witness);
  const culprit = result.operations[Number(witness.facts?.['culprit'] ?? -1)];
  if (witness.explained !== undefined && culprit !== undefined)
    return explainedStory(result, verdict, witness, culprit, named);
  if (typeof witness.facts?.['allowed'] === 'number') return limitStory(verdict, witness, named);
  if (witness.lost !== undefined) return lossStory(result, verdict, witness, witness.lost);
  return namedStory(verdict, witness, named, culprit);
}

// ── Histories with a valid prefix
// ─────────────────────────────────────────────────────────────────────────────────────

function explainedStory(
  { operations }: RunResult,
  verdict: Verdict,
  witness: Witness,
  culprit: Operation,
  named: readonly Operation[],
): OperationExplanation {
  const { order = [], operations: legal = 0 } = witness.explained ?? {};
  const points = pointsOf(order, operations);
  const certain = certainty(witness);
  const evidence = named.filter((op) => op !== culprit).slice(1 - MAX_BARS);
  const reported = new Set(named);
  // Fill the remaining space with the valid operations closest to the violation.
  const others = order.map((id) => operations[id] as Operation).filter((op) => !reported.has(op));
  const shown = others.slice(Math.min(others.length, Math.max(0, others.length - MAX_BARS + named.length)));
  const bar = (op: Operation, standing: OperationRole): ExplainedOperation => {
    const place = order.indexOf(op.id);
    const placed = place < 0 ? {} : { place, point: points[place] as Micros };
    return { op, standing, certain: certain(op), ...placed };
  };
  const bars = [
    ...shown.map((op) => bar(op, 'legal')),
    ...evidence.map((op) => bar(op, 'evidence')),
    bar(culprit, 'illegal'),
  ];
  const on = culprit.key === '' ? '' : ` on ${culprit.key}`;
  return story(verdict, witness, bars, legal - shown.length - evidence.length, [
    [
      'valid prefix',
      `${counted(legal, 'operation')}${on} that completed earlier; the dots show a valid order for the last of them`,
    ],
    ['first invalid operation', operationLine(culprit)],
    ['because', becauseText(culprit, witness)],
    ...indefiniteLines(witness),
  ]);
}

/**
 * Returns the earliest possible linearization points: each is no earlier than the previous one or its own invocation.
 */
function pointsOf(order: readonly number[], operations: readonly Operation[]): Micros[] {
  let latest = 0;
  return order.map((id) => (latest = Math.max(latest, operations[id]?.invokedAt ?? 0)));
}

function becauseText({ key, f, output }: Operation, { facts, sentence }: Witness): string {
  const legal = facts?.['legal'];
  if (!Array.isArray(legal) || legal.length === 0) return sentence;
  const values = legal.slice(0, 5).map(valueText).join(' or ');
  const object = key === '' ? 'the object' : key;
  return f === 'read' || f === 'cas'
    ? `${object} could only be ${values} at that point, not ${valueText(facts?.['observed'] ?? output)}`
    : `it could have returned ${values} at that point, not ${valueText(output)}`;
}

function indefiniteLines({ facts }: Witness): [string, string][] {
  const indefinite = facts?.['indefinite'];
  if (!Array.isArray(indefinite)) return [];
  return (indefinite as { readonly operations?: unknown; readonly why?: unknown }[]).flatMap(({ operations, why }) =>
    typeof why !== 'string'
      ? []
      : [['unknown outcomes', typeof operations === 'number' ? `${operations}: ${why}` : why]],
  );
}

// ── Limits
// ────────────────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * All these operations lie entirely within one time window. The limit is therefore exceeded as soon as `allowed + 1` of
 * them have completed, whatever the order in which they took effect.
 */
function limitStory(verdict: Verdict, witness: Witness, named: readonly Operation[]): OperationExplanation {
  const { allowed, from, to } = witness.facts as { allowed: number; from?: number; to?: number };
  const first = named[allowed];
  const start = Math.max(0, allowed - MAX_BARS / 2);
  const bars = named.slice(start, start + MAX_BARS).map((op, i): ExplainedOperation => ({
    op,
    standing: start + i < allowed ? 'legal' : op === first ? 'illegal' : 'evidence',
    certain: true,
  }));
  const stretch = typeof from === 'number' && typeof to === 'number' ? ` in ${length(to - from)}` : '';
  const words = { ...WORDS, evidence: 'over the limit', illegal: 'first over the limit' };
  const reported = { ...witness, at: first?.completedAt ?? witness.at };
  const lines = [
    [
      'within the limit',
      `the first ${counted(allowed, 'operation')} in the window that starts at ${instant(from ?? 0)}`,
    ],
    ...(first === undefined
      ? []
      : [['first over the limit', `${operationLine(first)}: number ${allowed + 1}`] as const]),
    ['because', `the limit is ${allowed}, but ${named.length} were admitted${stretch}`],
  ] as const;
  return { ...story(verdict, reported, bars, named.length - bars.length, lines), words };
}

// ── Other checks ──────────────────────────────────────────────────────────────────────────────────────────────────────

function namedStory(
  verdict: Verdict,
  witness: Witness,
  named: readonly Operation[],
  culprit: Operation | undefined,
): OperationExplanation {
  const certain = certainty(witness);
  const bars = named.slice(-MAX_BARS).map((op): ExplainedOperation => ({
    op,
    standing: op === culprit ? 'illegal' : 'evidence',
    certain: certain(op),
  }));
  return story(verdict, witness, bars, named.length - bars.length, [['because', withUnits(witness.sentence)]]);
}

/** Explains operations that were acknowledged but are missing at the end of the run. */
function lossStory(result: RunResult, verdict: Verdict, witness: Witness, lost: Lost): OperationExplanation {
  // In a Maelstrom test, the witness also has the reads that show the loss.
  const isLost = ({ id }: Operation): boolean => id === lost.operation || !isMaelstromRun(result);
  const bars = witnessOperations(verdict, result.operations)
    .slice(0, MAX_BARS)
    .map((op): ExplainedOperation => ({ op, standing: isLost(op) ? 'illegal' : 'evidence', certain: true }));
  const loss = lossesOf(result).get(verdict);
  const lines = [
    [
      'acknowledged',
      `${counted(lost.acknowledged, 'operation')}; ${grouped(lost.count)} of them are missing at the end`,
    ],
    ...(loss === undefined ? [] : [['lost', `at ${instant(loss.at)}: ${loss.text}`] as const]),
    ['because', withUnits(witness.sentence)],
  ] as const;
  return {
    ...story(verdict, witness, bars, lost.count - bars.length, lines),
    words: { ...WORDS, illegal: 'acknowledged but lost' },
  };
}

/**
 * An invariant's witness has no operations, so this shows what the clients of the affected nodes were doing at the
 * time.
 */
function aroundStory({ operations }: RunResult, verdict: Verdict, witness: Witness): OperationExplanation | undefined {
  const { at, nodes = [] } = witness;
  if (verdict.kind !== 'always') return undefined;
  const concerns = ({ client, node }: Operation): boolean =>
    nodes.includes(clientNodeOf({ client })) || (node !== undefined && nodes.includes(node));
  const distance = (op: Operation): number => Math.max(op.invokedAt - at, at - op.completedAt, 0);
  const own = operations.filter(concerns);
  const near = (own.length > 0 ? own : operations)
    .toSorted((a, b) => distance(a) - distance(b) || a.id - b.id)
    .slice(0, Math.floor(MAX_BARS / 2));
  if (near.length === 0) return undefined;
  const bars = near.map((op): ExplainedOperation => ({ op, standing: 'beside', certain: op.outcome === 'ok' }));
  return story(verdict, witness, bars, 0, [
    ['note', 'this check examines node state, not client operations; these operations ran closest to the violation'],
    ['because', withUnits(witness.sentence)],
  ]);
}

function certainty({ mandatory, operations }: Witness): (op: Operation) => boolean {
  const sure = new Set(mandatory ?? operations);
  return ({ id, outcome }) => outcome === 'ok' || sure.has(id);
}

/** Formats an operation: `c2 read x → c1.142, 3.0773 s to 3.0778 s, from n2`. */
export function operationLine(op: Operation): string {
  const end = op.completedAt >= NEVER ? 'never completed' : `to ${instant(op.completedAt)}`;
  const by = op.node === undefined ? '' : `, from ${op.node}`;
  return `${op.client} ${formatRequest(op)} → ${formatResponse(op)}, ${instant(op.invokedAt)} ${end}${by}`;
}

function story(
  verdict: Verdict,
  witness: Witness,
  bars: readonly ExplainedOperation[],
  omitted: number,
  lines: OperationExplanation['lines'],
): OperationExplanation {
  const rank = ({ standing }: ExplainedOperation): number =>
    ['illegal', 'evidence', 'beside', 'legal'].indexOf(standing);
  const clients = [
    ...new Set(bars.toSorted((a, b) => rank(a) - rank(b) || a.op.invoked - b.op.invoked).map(({ op }) => op.client)),
  ];
  const inOrder = bars.toSorted((a, b) => a.op.invoked - b.op.invoked);
  return {
    check: verdict.check,
    bars: inOrder,
    clients,
    lines,
    at: witness.at,
    words: WORDS,
    omitted: Math.max(0, omitted),
  };
}
