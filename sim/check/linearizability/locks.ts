/**
 * Checks the linearizability of locks with `acquire` and `release`.
 *
 * Only its holder releases an owned lock. The holder is the operation's input if it has one, otherwise the client. An
 * acquisition and its release form a block (blocks.ts) that covers at least the time from the completion of the
 * acquisition to the invocation of the release. No two blocks may overlap, which takes O(n log n) to check. If an owner
 * has an operation with an unknown outcome that is not its last, its blocks are ambiguous and the search decides.
 *
 * A mutex has no owner, so any client may release it (a binary semaphore, like the mutex of Knossos). If every client
 * released only its own acquisitions, it is checked like an owned lock. Otherwise an unbalanced window proves a
 * violation (lock-imbalance.ts), or the search decides.
 */
import { clientText } from '../../history/client-groups.ts';
import { contradictingBlocks, type Block } from './blocks.ts';
import { unbalancedWindow } from './lock-imbalance.ts';
import type { Decision } from './counterexample.ts';
import type { Call, ObjectConflict, ObjectModel } from './object-model.ts';
import type { ObjectFormatter } from './object-formatter.ts';
import { decideBySearch } from './sequential-search.ts';
import { FOREVER, valueKey, type Span } from './span.ts';

const OPERATIONS = ['acquire', 'release'];
const HELD_AT_ONCE = 'held-at-once';

export const mutexModel: ObjectModel<boolean> = {
  name: 'mutex',
  noun: 'lock',
  operations: OPERATIONS,
  init: () => false,
  step: (held, { f }) => (held === (f === 'release') ? !held : undefined),
  observes: () => false,
  byClient: false,
  decide(spans, budget) {
    const owned = decideByBlocks(spans, true);
    if (owned?.status === 'held' || owned?.conflict?.kind === HELD_AT_ONCE) return owned;
    const conflict = unbalancedWindow(spans);
    if (conflict !== undefined) return { status: 'violated', steps: 0, conflict };
    return decideBySearch(spans, mutexModel, budget);
  },
  related: (spans, conflict) => (conflict.kind === HELD_AT_ONCE ? ofTheirStays(spans, conflict) : spans),
};

const ownerOf = ({ input, client }: Pick<Call, 'input' | 'client'>): unknown => valueKey(input ?? client);

export const ownedLockModel: ObjectModel<unknown> = {
  name: 'owned lock',
  noun: 'lock',
  operations: OPERATIONS,
  init: () => null,
  step(holder, call) {
    if (call.f === 'acquire') return holder === null ? ownerOf(call) : undefined;
    return holder === ownerOf(call) ? null : undefined;
  },
  observes: () => false,
  byClient: true,
  decide: (spans, budget) => decideByBlocks(spans, false) ?? decideBySearch(spans, ownedLockModel, budget),
  /** Removes the owners that have only optional operations, because they need not have held the lock. */
  trimmed(spans) {
    const certain = new Set(spans.filter(({ required }) => required).map(({ source }) => ownerOf(source)));
    return spans.filter(({ source }) => certain.has(ownerOf(source)));
  },
  related: ofTheirStays,
};

/**
 * Keeps only the acquire-release pairs that the conflict involves. Removing a whole pair does not affect the others.
 */
function ofTheirStays(spans: readonly Span[], { steps }: ObjectConflict): readonly Span[] {
  const own = new Set(steps);
  const open = new Map<unknown, Span>();
  for (const span of spans) {
    const owner = ownerOf(span.source);
    const before = open.get(owner);
    const isPair = before?.source.f === 'acquire' && span.source.f === 'release';
    if (isPair && (own.has(before) || own.has(span))) own.add(before).add(span);
    if (isPair) open.delete(owner);
    else open.set(owner, span);
  }
  return spans.filter((span) => own.has(span));
}

interface Holding extends Block {
  readonly acquire: Span;
  readonly release: Span | undefined;
}

/**
 * Decides the history by blocks. Returns undefined if releases cannot be matched to acquisitions. `isUnowned` means
 * that any client may release the lock.
 */
function decideByBlocks(spans: readonly Span[], isUnowned: boolean): Decision<ObjectConflict> | undefined {
  const owners = Map.groupBy(spans, (span) => ownerOf(span.source));
  const blocks: Holding[] = [];
  for (const own of owners.values()) {
    const found = holdingsOf(own, isUnowned);
    if (found === undefined) return undefined;
    if ('kind' in found) return { status: 'violated', steps: 0, conflict: found };
    blocks.push(...found);
  }
  const pair = contradictingBlocks(blocks);
  return pair === undefined
    ? { status: 'held', steps: 0 }
    : { status: 'violated', steps: 0, conflict: heldAtOnce(...pair) };
}

/**
 * Returns one owner's blocks, or undefined if its operations overlap or one with an unknown outcome is not the last.
 */
function holdingsOf(own: readonly Span[], isUnowned: boolean): Holding[] | ObjectConflict | undefined {
  for (let i = 1; i < own.length; i++) {
    const before = own[i - 1] as Span;
    if (!before.required || before.ret > (own[i] as Span).call) return undefined;
  }
  const blocks: Holding[] = [];
  let held: Span | undefined;
  for (const [i, span] of own.entries()) {
    if (span.source.f === 'acquire') {
      // A final acquisition with an unknown outcome can be treated as not having happened.
      if (!span.required) break;
      if (held !== undefined) return acquiredAgain(held, span);
      held = span;
    } else if (held !== undefined) {
      blocks.push({ acquire: held, release: span, l: held.ret, r: span.call });
      held = undefined;
    } else if (span.required) {
      return notHeld(span, own[i - 1]);
    } else if (isUnowned) return undefined;
  }
  if (held !== undefined) blocks.push({ acquire: held, release: undefined, l: held.ret, r: FOREVER });
  return blocks;
}

const acquiredAgain = (first: Span, second: Span): ObjectConflict => ({
  kind: 'acquired-twice',
  steps: [first, second],
  sentence: (words) =>
    `${words.subject(second.source)} although ${words.subject(first.source)}, without a release in between`,
});

const notHeld = (release: Span, before: Span | undefined): ObjectConflict => ({
  kind: 'not-held',
  steps: before === undefined ? [release] : [before, release],
  sentence: (words) =>
    `${words.subject(release.source)}, but ${clientText(release.source)} ${before === undefined ? 'had never acquired it' : 'had released it already'}`,
});

const heldAtOnce = (a: Holding, b: Holding): ObjectConflict => ({
  kind: HELD_AT_ONCE,
  steps: [a.acquire, b.acquire, ...[a.release, b.release].filter((span) => span !== undefined)],
  sentence(words) {
    const [first, second] = a.l < b.l ? [a, b] : [b, a];
    return `${words.object} had two holders at the same time: ${stay(first, words)}, and ${stay(second, words)}`;
  },
});

/** Describes when a client held the lock: `c1 from 0.0100 s at the latest to 0.0500 s at least`. */
function stay({ acquire, release, l, r }: Holding, words: ObjectFormatter): string {
  const { client, completedAt, invokedAt } = acquire.source;
  if (r <= l) {
    const end = release?.source.completedAt ?? completedAt;
    return `${client} at some time between ${words.instant(invokedAt)} and ${words.instant(end)}`;
  }
  const from = `${client} from ${words.instant(completedAt)} at the latest`;
  return release === undefined
    ? `${from}, not released by then`
    : `${from} to ${words.instant(release.source.invokedAt)} at least`;
}
