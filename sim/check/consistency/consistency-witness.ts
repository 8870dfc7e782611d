/**
 * Builds the witness of a consistency violation: a description, the operations involved and the reason for each
 * ordering constraint.
 */
import { clientText } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import type { Edge, Status, Witness } from '../core/verdict.ts';
import { assignedText, intervalText, observedText, operationText, operationWithInterval } from './format-operation.ts';
import type { OrderEdge } from './partial-order.ts';
import type { UnexplainedRead } from './reads-from.ts';
import type { Contradiction } from './saturation.ts';
import type { Sessions, SessionStep } from './session-steps.ts';

/** The result of checking a history against a consistency model. */
export interface ConsistencyResult {
  readonly status: Status;
  /** A human-readable summary. For a violation, it is the sentence of the witness. */
  readonly message: string;
  /** The number of branching steps that the search took, or 0 if no search was needed. */
  readonly steps: number;
  readonly witness?: Witness;
}

export function unexplainedWitness({ read, observers, failed }: UnexplainedRead): Witness {
  const { op } = read;
  const last = observers.at(-1)?.op ?? op;
  const via = observers.length === 0 ? '' : `, which ${operationText(last)} shows to have happened,`;
  const subject = `${clientText(op)} read ${observedText(op)} (${intervalText(op)})${via}`;
  const sentence =
    failed === undefined
      ? `${subject}, but no client wrote that value`
      : `${subject} although ${operationWithInterval(failed)} failed and nothing else wrote it`;
  const shown = [...(failed === undefined ? [] : [failed]), op, ...observers.map((step) => step.op)];
  return {
    sentence: sentence.replace(',,', ','),
    at: last.completedAt,
    operations: shown.map(({ id }) => id),
    mandatory: [last.id],
    facts: { kind: failed === undefined ? 'never-written' : 'aborted-read', culprit: op.id },
  };
}

/** Builds the witness of a contradiction. `sessions` must contain only the operations to show. */
export function contradictionWitness(sessions: Sessions, contradiction: Contradiction): Witness {
  const opOf = (index: number): Operation => (sessions.steps[index] as SessionStep).op;
  const edges = contradiction.edges.map((edge): Edge => ({
    before: opOf(edge.from).id,
    after: opOf(edge.to).id,
    reason: reasonOf(edge, opOf),
  }));
  return {
    ...shownOf(sessions, edges),
    sentence: sentenceOf(contradiction, opOf),
    facts: {
      kind: contradiction.kind,
      ...(contradiction.read === undefined ? {} : { culprit: opOf(contradiction.read).id }),
      ...(contradiction.write === undefined ? {} : { newer: opOf(contradiction.write).id }),
    },
  };
}

/**
 * Builds the witness of a violation that matches no known pattern: it lists the operations for which the search found
 * no valid order.
 */
export function exhaustedWitness(sessions: Sessions): Witness {
  const { steps, chains } = sessions;
  const edges = chains.flatMap((chain) =>
    chain.slice(1).map((index, i): Edge => {
      const before = (steps[chain[i] as number] as SessionStep).op;
      const after = (steps[index] as SessionStep).op;
      return { before: before.id, after: after.id, reason: `session order of ${clientText(after)}` };
    }),
  );
  const lines = chains
    .filter((chain) => chain.length > 0)
    .map((chain) => chain.map((index) => operationText((steps[index] as SessionStep).op)).join(', then '));
  const sentence = `no single order of these ${steps.length} operations keeps every session's order and explains every read: ${lines.join('; ')}`;
  return { ...shownOf(sessions, edges), sentence, facts: { kind: 'exhausted' } };
}

function shownOf(
  { steps }: Sessions,
  edges: readonly Edge[],
): Pick<Witness, 'at' | 'operations' | 'mandatory' | 'edges'> {
  const ids = steps.map(({ op }) => op.id);
  const definite = steps.filter((step) => step.definite);
  return {
    at: definite.reduce((latest, { op }) => Math.max(latest, op.completedAt), 0),
    operations: ids,
    mandatory: definite.map(({ op }) => op.id),
    edges,
  };
}

function sentenceOf({ kind, read, write, edges }: Contradiction, opOf: (index: number) => Operation): string {
  if (kind === 'circle' || read === undefined || write === undefined) {
    const links = edges.map(
      (edge) => `${operationText(opOf(edge.from))} → ${operationText(opOf(edge.to))} (${reasonOf(edge, opOf)})`,
    );
    return `no order explains the results, because these ordering constraints form a cycle: ${links.join('; ')}`;
  }
  const culprit = opOf(read);
  const subject = `${clientText(culprit)} read ${observedText(culprit)} (${intervalText(culprit)})`;
  const newer = operationWithInterval(opOf(write));
  if (kind === 'initial')
    return `${subject}, the initial value, although ${newer} comes before that read. The order is: ${chainText(edges, opOf)}`;
  return `${subject} although ${newer} had replaced it and comes before that read. The order is: ${chainText(edges, opOf)}`;
}

const chainText = (edges: readonly OrderEdge[], opOf: (index: number) => Operation): string =>
  edges
    .map((edge) => `${operationText(opOf(edge.from))} → ${operationText(opOf(edge.to))}: ${reasonOf(edge, opOf)}`)
    .join('; ');

function reasonOf({ from, to, reason, because }: OrderEdge, opOf: (index: number) => Operation): string {
  const after = opOf(to);
  switch (reason) {
    case 'session':
      return `session order of ${clientText(after)}`;
    case 'reads-from':
      return `${clientText(after)} saw it`;
    case 'overwritten': {
      const read = opOf(because as number);
      return `${clientText(read)} returned ${assignedText(read.key, read.f === 'cas' ? (read.input as unknown[])[0] : read.output)} (${intervalText(read)}) with the other write in its causal past`;
    }
    case 'overwrites':
      return `it replaced the value that ${clientText(opOf(from))} returned`;
    case 'initial':
      return `${clientText(opOf(from))} still returned the initial value`;
  }
}
