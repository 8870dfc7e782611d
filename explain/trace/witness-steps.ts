/** The steps that the witness of a violation gives: its operations, and the violation itself. */
import type { Verdict } from '../../sim/check/core/verdict.ts';
import { clientNodeOf, clientText } from '../../sim/history/client-groups.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { possessive } from '../base/possessive.ts';
import { counted, withUnits } from '../base/quantity.ts';
import {
  describeRequest,
  formatResponse,
  hasOutput,
  hasResponse,
  isRead,
  isUnanswered,
} from '../base/operation-text.ts';
import { witnessOperations } from '../facts/witness-operations.ts';
import { rowOn, type Draft, type StepContext } from './context.ts';

/** A witness without ordering constraints has its operations listed individually only up to this number. */
const MAX_REPORTED = 3;
const LONGEST_SENTENCE = 170;

export interface WitnessSteps {
  readonly operations: readonly Draft[];
  readonly violation: Draft;
}

export function witnessSteps(context: StepContext, verdict: Verdict): WitnessSteps {
  const { result, until } = context;
  if (context.acknowledged !== undefined) return lossSteps(context, verdict, context.acknowledged);
  const all = witnessOperations(verdict, result.operations);
  const operations = all.filter((op) => op.invokedAt <= until);
  const last =
    operations.findLast((op) => op.completedAt === until) ??
    operations.findLast((op) => op.completedAt <= until) ??
    operations.at(verdict.kind === 'slo' ? 0 : -1);
  const edges = verdict.witness?.edges ?? [];
  const isDirect = (op: Operation): boolean => edges.some((edge) => edge.before === op.id && edge.after === last?.id);
  // If there are many operations, keep only those that are linked to the wrong response.
  const earlier = operations
    .filter((op) => op !== last && (isDirect(op) || edges.length > 0 || all.length <= MAX_REPORTED))
    .toSorted((a, b) => Number(isDirect(b)) - Number(isDirect(a)) || b.completedAt - a.completedAt)
    .slice(0, MAX_REPORTED);
  // A check of effects dates its violation by the acknowledgement, which is not a wrong response.
  const isAboutEffects =
    verdict.kind === 'history' &&
    edges.length === 0 &&
    all.length === 1 &&
    last?.outcome === 'ok' &&
    !isRead(last) &&
    last.input !== null;
  const isWrong = last?.completedAt === until && !isAboutEffects;
  return {
    operations: (last === undefined || isWrong || all.length > MAX_REPORTED ? earlier : [...earlier, last]).map((op) =>
      operationStep(context, op),
    ),
    violation: isWrong ? wrongResponseStep(context, verdict, last) : violationStep(context, verdict),
  };
}

/** Returns the acknowledgement and the cause of the loss, or the time at which it was noticed if the cause is unknown. */
function lossSteps(context: StepContext, { check, witness }: Verdict, acknowledged: Operation): WitnessSteps {
  const { loss = { at: context.until, row: 0, text: `${describeRequest(acknowledged)} is missing` } } = context;
  const step = operationStep(context, { ...acknowledged, output: acknowledged.output ?? undefined });
  const lost = witness?.lost?.count ?? 1;
  const among = lost > 1 ? `, the first of ${counted(lost, 'lost operation')}` : '';
  return {
    operations: [{ ...step, consequence: among }],
    violation: { ...loss, kind: 'violation', text: `${loss.text}: “${check}” is violated` },
  };
}

function operationStep({ reader, until }: StepContext, op: Operation): Draft {
  const answered = (hasResponse(op) || op.outcome === 'info') && op.completedAt <= until;
  const row = reader?.operation(op.id, answered ? 'complete' : 'invoke') ?? 0;
  // A worker describes its own jobs.
  const sentence = reader?.trace.sentences?.[row]?.[0];
  const text = answered ? answeredText(op) : `${clientText(op)} starts ${describeRequest(op)}`;
  return {
    at: answered ? op.completedAt : op.invokedAt,
    kind: 'operation',
    text: sentence === undefined || op.background !== true ? text : `${clientNodeOf(op)} ${sentence}`,
    node: clientNodeOf(op),
    row,
    operation: op.id,
  };
}

function answeredText(op: Operation): string {
  const by = op.node === undefined || isUnanswered(op) ? '' : ` from ${op.node}`;
  if (op.outcome === 'fail') return `${possessive(clientText(op))} ${describeRequest(op)} is ${formatResponse(op)}`;
  if (hasOutput(op) || op.outcome === 'info')
    return `${clientText(op)} gets ${formatResponse(op)} for ${describeRequest(op)}${by}`;
  if (op.input === undefined)
    return `${possessive(clientText(op))} ${describeRequest(op)} succeeds${op.node === undefined ? '' : ` at ${op.node}`}`;
  return op.node === undefined
    ? `${possessive(clientText(op))} ${describeRequest(op)} is acknowledged`
    : `${op.node} acknowledges ${describeRequest(op)} to ${clientText(op)}`;
}

/** Returns the check's own words, unless they only repeat its title, its operations or the evidence. */
function violationReason(result: RunResult, { check, status, witness, message }: Verdict): string {
  if (status === 'undecided') return '';
  const sentence = withUnits(witness?.sentence ?? message).replace(/\n.*/s, '');
  if (sentence.replace(/^“/, '').startsWith(check) || witness?.edges?.length || result.evidence !== undefined)
    return '';
  return `: ${sentence.length > LONGEST_SENTENCE ? `${sentence.slice(0, LONGEST_SENTENCE).replace(/\s+\S*$/, '')} …` : sentence}`;
}

function wrongResponseStep(context: StepContext, verdict: Verdict, op: Operation): Draft {
  const { check, status } = verdict;
  const consequence = status === 'undecided' ? `: “${check}” is undecided` : `, which violates “${check}”`;
  const reason = violationReason(context.result, verdict);
  const step = operationStep(context, op);
  return { ...step, kind: 'violation', text: op.outcome === 'ok' ? step.text : answeredText(op), consequence, reason };
}

function violationStep(context: StepContext, verdict: Verdict): Draft {
  const { reader, until } = context;
  const { witness, check, status } = verdict;
  const nodes = witness?.nodes ?? [];
  const isDuringRun = verdict.kind === 'always' || until < context.result.engine.reached;
  const row =
    witness?.events?.at(-1) ??
    (reader?.trace.checkReads?.find((reads) => reads.check === check)?.row ||
      (isDuringRun ? rowOn(reader, until, nodes) || rowOn(reader, until, []) : 0));
  const node = (row > 0 && reader?.row(row).node) || nodes[0];
  if (witness?.stack !== undefined) {
    const thrown = witness.sentence
      .replace(/^.*? threw /s, '')
      .replace(/\s+/g, ' ')
      .trim();
    const text = `${node ?? 'the run'} throws ${thrown.length > 200 ? `${thrown.slice(0, 200)}…` : thrown}`;
    const changes = witness.stack.map((line) => `at ${line}`);
    return { at: until, kind: 'violation', text, changes, ...(node === undefined ? {} : { node }), row };
  }
  const outcome =
    status === 'undecided' ? 'undecided' : `violated${witness?.isFinalState ? ' by the final state' : ''}`;
  const text = `“${check}” is ${outcome}`;
  const reason = violationReason(context.result, verdict);
  return { at: until, kind: 'violation', text, reason, ...(node === undefined ? {} : { node }), row };
}
