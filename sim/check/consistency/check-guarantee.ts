/** Checks a session guarantee against a whole history, and reports the operations that violate it. */
import { clientText } from '../../history/client-groups.ts';
import { ConfigError } from '../../base/errors.ts';
import { checkOptions } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import type { Edge, Witness } from '../core/verdict.ts';
import type { ConsistencyResult } from './consistency-witness.ts';
import { intervalText, observedText, operationText, operationWithInterval } from './format-operation.ts';
import type { WriteOrder } from './older-reads.ts';
import { brokenGuarantee } from './session-guarantees.ts';
import type { BrokenGuarantee, SessionGuarantee } from './session-guarantees.ts';
import { SESSION_READ_OPTIONS, VERSION_OPTIONS, versionedHistory } from './session-versions.ts';
import type { SessionReadOptions, VersionedStep, VersionOptions } from './session-versions.ts';
import { plural } from '../../base/text.ts';

/**
 * Checks one session guarantee against a history of reads, writes and compare-and-sets. The result is undecided if a
 * value that was read was written twice and the `version` option is not set.
 */
export function checkGuarantee(
  operations: readonly Operation[],
  guarantee: SessionGuarantee,
  options: SessionReadOptions = {},
): ConsistencyResult {
  const isAboutReads = guarantee === 'read your writes' || guarantee === 'monotonic reads';
  if (isAboutReads) checkOptions(options, SESSION_READ_OPTIONS, 'checkGuarantee');
  else checkOptions<VersionOptions>(options, VERSION_OPTIONS, 'checkGuarantee');
  const order = writeOrderOf(options);
  const history = versionedHistory(operations, options);
  if (history.kind === 'ambiguous') return { status: 'undecided', message: history.reason, steps: 0 };
  if (history.kind === 'unexplained') {
    const reason =
      history.failed === undefined ? 'no client wrote this value' : `${operationText(history.failed)} failed`;
    return {
      status: 'undecided',
      message: `${operationWithInterval(history.read)}: ${reason}, so it has no version`,
      steps: 0,
    };
  }
  const { steps, clients } = history;
  const broken = brokenGuarantee(steps, clients, guarantee, order);
  if (broken === undefined) {
    const summary = `${guarantee}: ${plural(steps.length, 'operation')} of ${plural(clients, 'session')}`;
    const suspect = isAboutReads && order === 'causal' && brokenGuarantee(steps, clients, guarantee, 'real time');
    const caveat = suspect
      ? `, but only if the store may order a write before one that had already completed. With a single primary, this is a violation: ${sentenceOf(suspect, guarantee)}`
      : '';
    return { status: 'held', message: summary + caveat, steps: 0 };
  }
  const witness = witnessOf(broken, guarantee);
  return { status: 'violated', message: witness.sentence, steps: 0, witness };
}

/** @throws ConfigError if the options give two orders. */
export function writeOrderOf({ version, realTime = false }: SessionReadOptions): WriteOrder {
  if (version === undefined) return realTime ? 'real time' : 'causal';
  if (realTime) throw new ConfigError('realTime', realTime, 'false, because `version` gives the order of the writes');
  return 'numbered';
}

function witnessOf(broken: BrokenGuarantee, guarantee: SessionGuarantee): Witness {
  const { culprit, newer, through, proof = [] } = broken;
  const shown = new Set([culprit, newer, through, ...proof].filter((step) => step !== undefined));
  for (const { source } of shown) if (source !== undefined) shown.add(source);
  const steps = [...shown].toSorted((a, b) => a.op.invoked - b.op.invoked);
  return {
    sentence: sentenceOf(broken, guarantee),
    at: culprit.op.completedAt,
    operations: steps.map(({ op }) => op.id),
    mandatory: steps.filter(({ definite }) => definite).map(({ op }) => op.id),
    edges: edgesOf(steps),
    facts: {
      kind: guarantee,
      culprit: culprit.op.id,
      newer: newer.op.id,
      ...(through === undefined ? {} : { through: through.op.id }),
    },
  };
}

function edgesOf(steps: readonly VersionedStep[]): Edge[] {
  const edges: Edge[] = [];
  for (const [i, after] of steps.entries()) {
    const before = steps.slice(0, i).findLast((step) => step.client === after.client && step.definite);
    if (before !== undefined)
      edges.push({ before: before.op.id, after: after.op.id, reason: `session order of ${clientText(after.op)}` });
    if (after.source !== undefined && steps.includes(after.source)) {
      edges.push({ before: after.source.op.id, after: after.op.id, reason: `${clientText(after.op)} saw it` });
    }
  }
  return edges;
}

function sentenceOf({ culprit, newer, through }: BrokenGuarantee, guarantee: SessionGuarantee): string {
  const { op } = culprit;
  if (culprit.saw === undefined)
    return `${operationWithInterval(op)} created a version older than one that its client already knew: ${operationWithInterval(newer.op)}`;
  const subject = `${clientText(op)} read ${observedText(op)} (${intervalText(op)})`;
  const newest = operationWithInterval(newer.op);
  if (guarantee === 'read your writes') return `${subject} although it had already written a newer value: ${newest}`;
  if (guarantee === 'monotonic reads') return `${subject} although it had already read a newer value: ${newest}`;
  const write = through?.source;
  const seen = `${subject} although it had already seen ${write === undefined ? 'a later write' : operationWithInterval(write.op)}`;
  if (write === newer) return `${seen}, which overwrote that value`;
  return `${seen}. Before that write, its client had ${guarantee === 'monotonic writes' ? 'written' : 'read'} a newer value: ${newest}`;
}
