/**
 * Checks the four session guarantees from the clients' point of view (Terry, Demers, Petersen, Spreitzer, Theimer and
 * Welch, "Session guarantees for weakly consistent replicated data", PDIS 1994). "Older" means known to be older: see
 * session-versions.ts.
 *
 * Read your writes and monotonic reads: see older-reads.ts.
 *
 * Monotonic writes: a session's writes become visible in order. After a client has read one of them, it never reads a
 * version of any key that is older than the writer's earlier writes to that key, nor an earlier write of that session
 * to the same key. Returning to a version that the reader itself had read violates monotonic reads and is not counted
 * here. If the store has version numbers, they must also increase within a session.
 *
 * Writes follow reads: after a client has read a write, it never reads a version of any key that is older than the one
 * the writer had read before that write, nor the version that the write replaced. If the store has version numbers, the
 * write's must also exceed those that its session had read for the key.
 *
 * PRAM implies the first three guarantees, and causal memory implies all four. The check takes O(n × sessions × log n).
 */
import { LatestSeen } from './latest-seen.ts';
import { checkSessionReads, type ReadGuarantee, type WriteOrder } from './older-reads.ts';
import { isOlder } from './session-versions.ts';
import type { Version, VersionedStep } from './session-versions.ts';

/** The name of one of the four session guarantees. */
export type SessionGuarantee = 'read your writes' | 'monotonic reads' | 'monotonic writes' | 'writes follow reads';

/**
 * A violation: `culprit` read or wrote a version that is older than that of `newer`. If another session made `newer`,
 * the culprit's session learnt of it through its read `through`.
 */
export interface BrokenGuarantee {
  readonly culprit: VersionedStep;
  readonly newer: VersionedStep;
  readonly through?: VersionedStep;
  /** The operations which prove that `newer` replaced the culprit's version. */
  readonly proof?: readonly VersionedStep[];
}

/** Returns the first violation of the guarantee, if any. `steps` must be in invocation order. */
export function brokenGuarantee(
  steps: readonly VersionedStep[],
  clients: number,
  guarantee: SessionGuarantee,
  order: WriteOrder,
): BrokenGuarantee | undefined {
  switch (guarantee) {
    case 'read your writes':
    case 'monotonic reads':
      return olderRead(steps, guarantee, order);
    case 'monotonic writes':
      return shrinkingWrite(steps, clients, madeOf) ?? outOfOrder(steps, clients, madeOf, false);
    case 'writes follow reads':
      return shrinkingWrite(steps, clients, sawOf) ?? outOfOrder(steps, clients, sawOf, true);
  }
}

type Aspect = (step: VersionedStep) => Version | undefined;

const madeOf: Aspect = (step) => step.made;
const sawOf: Aspect = (step) => step.saw;

function olderRead(
  steps: readonly VersionedStep[],
  guarantee: ReadGuarantee,
  order: WriteOrder,
): BrokenGuarantee | undefined {
  const valueOf = (version: Version | undefined): string | number | undefined =>
    version && (order === 'numbered' ? version.rank : `${version.line} ${version.rank}`);
  const accesses = steps.map((step) => ({
    step,
    session: step.client,
    key: step.key,
    invoked: step.op.invoked,
    completed: step.definite ? step.op.completed : Infinity,
    read: valueOf(step.saw),
    written: valueOf(step.made),
  }));
  const { older } = checkSessionReads(accesses, guarantee, order);
  return older && { culprit: older.read.step, newer: older.newer.step, proof: older.proof.map(({ step }) => step) };
}

/**
 * Finds a write whose version number is lower than one that its session had written or read for the key. It applies
 * only if the store has version numbers.
 */
function shrinkingWrite(steps: readonly VersionedStep[], clients: number, aspect: Aspect): BrokenGuarantee | undefined {
  const before = LatestSeen.perClient(clients);
  for (const step of steps) {
    const own = before[step.client] as LatestSeen;
    const newer = step.made === undefined ? undefined : own.newerThan(step.key, step.made, step.rank);
    if (newer !== undefined) return { culprit: step, newer };
    const version = aspect(step);
    if (version !== undefined && step.definite) own.note(step, version);
  }
  return undefined;
}

/**
 * A reader's knowledge of other sessions: for each writer, the read that observed its latest write, overall and per
 * key.
 */
interface SessionKnowledge {
  readonly latest: Map<number, VersionedStep>;
  readonly byKey: Map<string, VersionedStep>;
  readonly own: LatestSeen;
}

/**
 * Finds a read that is older than a version that an observed writer had written (or read, if `reads` is set) before the
 * observed write.
 */
function outOfOrder(
  steps: readonly VersionedStep[],
  clients: number,
  aspect: Aspect,
  reads: boolean,
): BrokenGuarantee | undefined {
  const done = LatestSeen.perClient(clients);
  for (const step of steps) {
    const version = aspect(step);
    if (version !== undefined && step.definite) (done[step.client] as LatestSeen).note(step, version);
  }
  const readers = Array.from({ length: clients }, (): SessionKnowledge => ({
    latest: new Map(),
    byKey: new Map(),
    own: new LatestSeen(),
  }));
  for (const step of steps) {
    if (step.saw === undefined || !step.definite) continue;
    const reader = readers[step.client] as SessionKnowledge;
    if (reader.own.with(step.key, step.saw, step.rank) === undefined) {
      const broken = outOfOrderRead(step, step.saw, reader, done, reads);
      if (broken !== undefined) return broken;
    }
    reader.own.note(step, step.saw);
    const { source } = step;
    if (source === undefined || source.client === step.client) continue;
    if (rankSeen(reader.latest.get(source.client)) < source.rank) reader.latest.set(source.client, step);
    const slot = `${source.client} ${source.key}`;
    if (rankSeen(reader.byKey.get(slot)) < source.rank) reader.byKey.set(slot, step);
  }
  return undefined;
}

const rankSeen = (read: VersionedStep | undefined): number => read?.source?.rank ?? -1;

function outOfOrderRead(
  step: VersionedStep,
  saw: Version,
  reader: SessionKnowledge,
  done: readonly LatestSeen[],
  reads: boolean,
): BrokenGuarantee | undefined {
  for (const [client, latest] of reader.latest) {
    const writer = done[client] as LatestSeen;
    const newer = writer.newerThan(step.key, saw, rankSeen(latest));
    if (newer !== undefined) return { culprit: step, newer, through: latest };
    const through = reader.byKey.get(`${client} ${step.key}`);
    const write = through?.source;
    if (through === undefined || write?.made === undefined) continue;
    if (!reads && step.source?.client === client && isOlder(saw, write.made))
      return { culprit: step, newer: write, through };
    const before = reads ? writer.with(step.key, saw, write.rank) : undefined;
    if (before !== undefined) return { culprit: step, newer: write, through, proof: [before] };
  }
  return undefined;
}
