/** The steps that need no analysis of events: exits and notes of programs, failed operations, overload, and the end. */
import type { Micros } from '../../sim/base/time.ts';
import { clientNodeOf, clientText } from '../../sim/history/client-groups.ts';
import { startsMessage } from '../base/message-start.ts';
import { untabbed } from '../base/printable.ts';
import { possessive } from '../base/possessive.ts';
import { counted, grouped } from '../base/quantity.ts';
import { failedOperationsIn } from '../facts/failed-operations.ts';
import { hasOnlyServiceWork } from '../facts/headline.ts';
import { describeRequest, formatResponse } from '../base/operation-text.ts';
import { exitsOf } from '../facts/program-exits.ts';
import type { TraceRow } from '../facts/trace-reader.ts';
import { rowOn, type Draft, type StepContext } from './context.ts';
import { exhaustedResources, growingQueues, risingCalls } from './overload.ts';
import { witnessOperations } from '../facts/witness-operations.ts';

/** Returns the machines of programs and services. Their messages are TCP segments, and their state is opaque. */
export const programNodes = ({ result }: StepContext): ReadonlySet<string> =>
  new Set(result.nodes.filter(({ role, service }) => role === 'program' || service !== undefined).map(({ id }) => id));

/** Returns the last unexpected exit before the failure, for each of the two programs that exited most recently. */
export function exitSteps({ result, reader, until }: StepContext): Draft[] {
  const exits = exitsOf(result).filter(({ at }) => at <= until);
  const latest = exits.filter((exit) => exit === exits.findLast(({ node }) => node === exit.node));
  return latest.slice(-2).map(({ at, node, text }) => ({
    at,
    kind: 'note',
    text: `${node} exits with ${text}`,
    node,
    row: rowOn(reader, at, [node]),
  }));
}

/** The step has the node's first row at that instant, so that it precedes what the node makes of it. */
export function freedomSteps({ freedom, reader }: StepContext): Draft[] {
  if (freedom === undefined) return [];
  const { at, node, text } = freedom;
  const last = rowOn(reader, at, [node]);
  let row = reader === undefined || last === 0 ? 0 : reader.firstAt(at);
  while (row < last && reader?.row(row).node !== node) row++;
  return [{ at, kind: 'event', text: `${node} ${text}`, node, row }];
}

/** Returns the last lines that the programs in the witness logged before the failure. */
export function programNoteSteps(context: StepContext, since: Micros): Draft[] {
  const { reader, until, verdict, result } = context;
  const programs = programNodes(context);
  if (reader === undefined || verdict === undefined || verdict.gap !== undefined || programs.size === 0) return [];
  const operations = witnessOperations(verdict, result.operations);
  const concerned = new Set([...(verdict.witness?.nodes ?? []), ...operations.map((op) => op.node ?? '')]);
  const exits = exitsOf(result);
  // An exit has its own step, and the last notes before it are the end of a stack trace.
  const isOfExit = (note: TraceRow): boolean => exits.some(({ at, node }) => at === note.at && node === note.node);
  const notes = [...reader.of('note')].filter(
    (note) =>
      note.at >= since && note.at <= until && concerned.has(note.node) && programs.has(note.node) && !isOfExit(note),
  );
  // The evidence has the calls that are related to the violation, whereas these are merely the last.
  return notes
    .filter(({ label }) => result.evidence === undefined || !/^[→←✗] /.test(label))
    .filter(({ label }) => startsMessage(label.replace(/^std(?:out|err): /, '')))
    .slice(-2)
    .map(({ at, node, label, row }) => ({ at, kind: 'note', text: `${node}: ${untabbed(label)}`, node, row }));
}

/** Returns the first operation that failed or timed out after the faults started. */
export function unansweredSteps({ result, reader, until, verdict }: StepContext, since: Micros): Draft[] {
  const gaveUp = failedOperationsIn(result.operations, since, until);
  const first = gaveUp[0];
  // The evidence has the failures that are related to the violation.
  if (first === undefined || (result.evidence && verdict?.kind !== 'slo')) return [];
  // The violation step already describes this operation.
  if (first.completedAt === until && verdict?.witness?.operations.includes(first.id) === true) return [];
  const others = gaveUp.length === 1 ? '' : `, the first of ${counted(gaveUp.length, 'failed operation')}`;
  const text = `${possessive(clientText(first))} ${describeRequest(first)} ${first.outcome === 'fail' ? 'is' : 'gets'} ${formatResponse(first)}${others}`;
  const row = reader?.operation(first.id, 'complete') ?? 0;
  return [{ at: first.completedAt, kind: 'note', text, node: clientNodeOf(first), row, operation: first.id }];
}

const MAX_QUEUES = 3;
const MAX_RISES = 2;

export function overloadSteps({ result, reader }: StepContext, since: Micros): Draft[] {
  const symptoms = [
    ...exhaustedResources(result, since).slice(0, MAX_QUEUES),
    ...growingQueues(result, since).slice(0, MAX_QUEUES),
    ...risingCalls(result, since).slice(0, MAX_RISES),
  ];
  return symptoms.map(({ at, node, text }) => ({
    at,
    kind: 'note',
    text,
    ...(node === '' ? {} : { node }),
    row: reader?.firstAt(at) ?? 0,
  }));
}

export function endStep({ result, reader }: StepContext): Draft {
  const ok =
    result.tallies?.flatMap(({ latency }) => latency.buckets).reduce((sum, [, count]) => sum + count, 0) ??
    result.operations.filter((op) => op.outcome === 'ok').length;
  // The history of sessions records a rightful rejection as `ok`.
  const rejected = result.operations.filter(
    ({ outcome, output }) =>
      result.sessions && outcome === 'ok' && typeof output === 'string' && /^status \d+$/.test(output),
  ).length;
  const total = counted(result.operations.length, 'operation');
  const tally = `: ${grouped(Math.max(0, ok - rejected))} of ${total} succeeded`;
  return {
    at: result.engine.reached,
    kind: 'end',
    text: `The run ends${hasOnlyServiceWork(result) ? '' : tally}`,
    row: reader?.rows ?? 0,
  };
}
