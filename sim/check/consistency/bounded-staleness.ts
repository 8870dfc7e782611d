/**
 * Checks bounded staleness per key, with a bound in time or in versions.
 *
 * Time bound (Δ-atomicity; Golab, Li and Shah, "Analyzing consistency properties for fun and profit", PODC 2011): the
 * history must be linearizable after the invocation of every read is moved Δ earlier. Δ = 0 is linearizability. Values
 * may repeat. A compare-and-set does not count as a read.
 *
 * Version bound: when a read starts, at most k writes are known to be newer than the write that it returns. A write is
 * known to be newer if it started after the other completed, or if the store gave it a higher version number. Only
 * writes that completed before the read started count. This takes O(n log n). It is weaker than k-atomicity, which
 * requires a single write order for all reads and has no known fast test.
 */
import { clientText } from '../../history/client-groups.ts';
import { checkOptions } from '../../base/options.ts';
import { durationText, instantText, NEVER, type Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import { comparableJson } from '../../base/values/comparable.ts';
import { checkRegister } from '../linearizability/linearizable-register.ts';
import type { Witness } from '../core/verdict.ts';
import type { ConsistencyResult } from './consistency-witness.ts';
import { intervalText, observedText, operationText, operationWithInterval } from './format-operation.ts';
import { CountAbove } from './count-above.ts';
import { VERSION_OPTIONS, versionedHistory } from './session-versions.ts';
import type { VersionedStep, VersionOptions } from './session-versions.ts';

/**
 * Checks that no read in a history of reads, writes and compare-and-sets is staler than `within`, in virtual time.
 * `budget` limits the search steps that repeated values need.
 */
export function checkStaleness(
  operations: readonly Operation[],
  within: Micros,
  options: { readonly initial?: unknown; readonly budget?: number } = {},
): ConsistencyResult {
  checkOptions(options, { initial: true, budget: true }, 'checkStaleness');
  const result = checkRegister(lookingBack(operations, within), options);
  const { status, steps } = result;
  if (status === 'held')
    return { status, steps, message: `no read staler than ${durationText(within)}: ${operations.length} operations` };
  if (result.witness === undefined) return { status, steps, message: result.message };
  const original = new Map(operations.map((op) => [op.id, op]));
  const shown = result.witness.operations.map((id) => original.get(id) as Operation);
  const culprit = original.get(result.witness.facts?.['culprit'] as number);
  const sentence = culprit?.f === 'read' ? staleSentence(culprit, shown, within) : undefined;
  const witness = {
    ...result.witness,
    sentence: sentence ?? `allowing reads to be ${durationText(within)} old: ${result.witness.sentence}`,
  };
  return { status, steps, message: witness.sentence, witness };
}

/**
 * Returns the history with the invocation of each read moved `within` earlier. Events are renumbered by time; ties keep
 * their original order.
 */
function lookingBack(operations: readonly Operation[], within: Micros): Operation[] {
  const events: { index: number; at: Micros; sequence: number; end: boolean }[] = [];
  operations.forEach((op, index) => {
    const began = op.f === 'read' ? op.invokedAt - within : op.invokedAt;
    events.push({ index, at: began, sequence: op.invoked, end: false });
    if (op.completed !== Number.MAX_SAFE_INTEGER)
      events.push({ index, at: op.completedAt, sequence: op.completed, end: true });
  });
  events.sort((a, b) => a.at - b.at || a.sequence - b.sequence);
  const moved = operations.map((op): { -readonly [K in keyof Operation]: Operation[K] } => ({ ...op }));
  events.forEach(({ index, end }, place) => {
    const op = moved[index];
    if (op !== undefined && end) op.completed = place;
    else if (op !== undefined) op.invoked = place;
  });
  return moved;
}

function staleSentence(culprit: Operation, shown: readonly Operation[], within: Micros): string | undefined {
  const begin = culprit.invokedAt - within;
  const writes = shown.filter(
    (op) => op.f !== 'read' && op.outcome === 'ok' && op.completedAt <= begin && observed(op) !== observed(culprit),
  );
  const newest = writes.toSorted((a, b) => b.completedAt - a.completedAt)[0];
  if (newest === undefined) return undefined;
  const late = durationText(culprit.invokedAt - newest.completedAt);
  return `${clientText(culprit)} read ${observedText(culprit)} (${intervalText(culprit)}) although ${operationText(newest)} had been acknowledged at ${instantText(newest.completedAt)}, ${late} before the read began: staler than ${durationText(within)}`;
}

const observed = (op: Operation): string =>
  comparableJson(op.f === 'cas' ? (op.input as unknown[])[1] : op.f === 'write' ? op.input : op.output);

/**
 * Checks that no read is more than `versions` versions behind. The result is undecided if a value that was read was
 * written twice and the `version` option is not set.
 */
export function checkVersionsBehind(
  operations: readonly Operation[],
  versions: number,
  options: VersionOptions = {},
): ConsistencyResult {
  checkOptions(options, VERSION_OPTIONS, 'checkVersionsBehind');
  const original = new Map(operations.map((op) => [op.id, op]));
  const { version, ...rest } = options;
  const versionOf =
    version === undefined ? {} : { version: (op: Operation) => version(original.get(op.id) as Operation) };
  // Give each operation its own session, because session order is irrelevant here and operations may overlap.
  const alone = operations.map((op) => ({ ...op, client: `${op.client}#${op.id}` }));
  const history = versionedHistory(alone, { ...rest, ...versionOf });
  if (history.kind === 'ambiguous') return { status: 'undecided', message: history.reason, steps: 0 };
  if (history.kind === 'unexplained')
    return {
      status: 'undecided',
      message: `${operationWithInterval(history.read)}: no client wrote this value, so it has no version`,
      steps: 0,
    };
  let worst = 0;
  for (const part of Map.groupBy(history.steps, ({ key }) => key).values()) {
    for (const [read, behind] of countsBehind(part, options.version !== undefined)) {
      worst = Math.max(worst, behind);
      if (behind <= versions) continue;
      const witness = behindWitness(read, part, options.version !== undefined, behind, versions, original);
      return { status: 'violated', message: witness.sentence, steps: 0, witness };
    }
  }
  return {
    status: 'held',
    message: `no read more than ${worst} versions behind: ${operations.length} operations`,
    steps: 0,
  };
}

/**
 * Returns the value that a write must exceed to count as newer than the read's result: a version number, or the
 * completion of the write that was read.
 */
const threshold = (read: VersionedStep, numbered: boolean): number =>
  numbered ? (read.saw?.rank ?? 0) : read.saw?.line === -1 ? -1 : (read.source?.op.completed ?? Infinity);
const standing = (write: VersionedStep, numbered: boolean): number =>
  numbered ? (write.made?.rank ?? 0) : write.op.invoked;

/** Pairs each read with the number of writes that are known to be newer than the value it returned. */
function countsBehind(part: readonly VersionedStep[], numbered: boolean): [VersionedStep, number][] {
  const writes = part.filter((step) => step.made !== undefined && step.definite);
  const reads = part
    .filter((step) => step.saw !== undefined && step.op.f === 'read')
    .toSorted((a, b) => a.op.invoked - b.op.invoked);
  const above = new CountAbove(writes.map((write) => standing(write, numbered)));
  const ended = writes.toSorted((a, b) => a.op.completed - b.op.completed);
  let at = 0;
  return reads.map((read) => {
    for (let write = ended[at]; write !== undefined && write.op.completed < read.op.invoked; write = ended[++at])
      above.add(standing(write, numbered));
    return [read, above.count(threshold(read, numbered))];
  });
}

function behindWitness(
  read: VersionedStep,
  part: readonly VersionedStep[],
  numbered: boolean,
  behind: number,
  versions: number,
  original: ReadonlyMap<number, Operation>,
): Witness {
  const newer = part.filter(
    (step) =>
      step.made !== undefined &&
      step.definite &&
      step.op.completed < read.op.invoked &&
      standing(step, numbered) > threshold(read, numbered),
  );
  const enough = newer.toSorted((a, b) => a.op.invoked - b.op.invoked).slice(0, versions + 1);
  const shown = [...(read.source === undefined ? [] : [read.source]), ...enough, read].map(
    ({ op }) => original.get(op.id) as Operation,
  );
  const culprit = original.get(read.op.id) as Operation;
  const last = enough.at(-1)?.op as Operation;
  return {
    sentence: `${clientText(culprit)} read ${observedText(culprit)} (${intervalText(culprit)}), ${behind} versions behind where ${versions} are allowed: ${operationWithInterval(original.get(last.id) as Operation)} is newer write number ${versions + 1}`,
    at: culprit.completedAt === NEVER ? culprit.invokedAt : culprit.completedAt,
    operations: shown.map(({ id }) => id),
    mandatory: shown.filter(({ outcome }) => outcome === 'ok').map(({ id }) => id),
    edges: shown.slice(1).map((op, i) => ({
      before: (shown[i] as Operation).id,
      after: op.id,
      reason: op === culprit ? 'completed before the read began' : 'came later',
    })),
    facts: { kind: 'versions-behind', culprit: culprit.id, behind, versions },
  };
}
