/**
 * Versioning by dotted version vectors (Preguiça, Baquero, Almeida, Fonte and Gonçalves, 2010; compact set form, 2012;
 * Riak's default since 2.0). Each update is identified by a *dot*, (actor, counter). A cell holds the siblings with
 * their dots, and a version vector of all dots seen. A dot in the vector without a sibling has been superseded. Two
 * writes through one coordinator with the same context thus stay concurrent, which a plain vector clock cannot express.
 *
 * A vector entry covers all of an actor's updates up to a number. This requires that actors count without gaps and that
 * cells are replicated whole, so that a replica with an update also has the actor's earlier ones. A node that has lost
 * or handed off a cell must use a new actor name for further writes to the key. Riak lost data until it did so (issue
 * kv679, "per-key actor epochs", 2.1).
 *
 * Vectors are not truncated: they have an entry for every actor that has ever written the key.
 */
import { canonicalJson } from '../../sim/index.ts';
import { advanced, compareVectors, joined, knows, type VersionVector } from './version-vector.ts';
import type { Reading, Versioning } from './versioning.ts';

export interface DottedValue {
  readonly actor: string;
  readonly counter: number;
  readonly value: unknown;
}

/** A key's siblings, with the version vector of all updates seen. */
export interface DottedCell {
  readonly seen: VersionVector;
  /** The concurrent values, sorted by dot. */
  readonly siblings: readonly DottedValue[];
}

const NOTHING: DottedCell = Object.freeze({ seen: Object.freeze({}), siblings: Object.freeze([]) });

/** Creates a versioning policy based on dotted version vectors, which keeps all concurrent updates. */
export function dottedVersionVectors(): Versioning<DottedCell, VersionVector> {
  return {
    name: 'dotted-version-vectors',
    keepsConcurrent: true,
    empty: NOTHING,
    read,
    write(cell, value, context, { actor }) {
      const known = joined(cell.seen, context);
      const seen = advanced(known, actor);
      const concurrent = cell.siblings.filter((sibling) => !isSeen(sibling, context));
      return { seen, siblings: [...concurrent, { actor, counter: seen[actor] as number, value }].toSorted(byDot) };
    },
    merge,
    compare: (a, b) => compareVectors(a.seen, b.seen),
    // The version vector alone determines which values are superseded.
    textOf: ({ seen }) => canonicalJson(seen),
  };
}

function read({ seen, siblings }: DottedCell, isKnown?: (value: unknown) => boolean): Reading<VersionVector> {
  let context = seen;
  // A vector cannot leave out a dot without the later ones of its actor.
  for (const dot of siblings)
    if (isKnown?.(dot.value) === false && isSeen(dot, context)) context = { ...context, [dot.actor]: dot.counter - 1 };
  const known = context === seen ? siblings : siblings.filter((dot) => isSeen(dot, context));
  return { values: known.map(({ value }) => value), context };
}

/** Merges two cells. A sibling survives if the other cell also has it or has never seen its dot. */
function merge(a: DottedCell, b: DottedCell): DottedCell {
  const order = compareVectors(a.seen, b.seen);
  if (order === 'after' || order === 'equal') return a;
  if (order === 'before') return b;
  const inB = (dot: DottedValue): boolean =>
    b.siblings.some(({ actor, counter }) => actor === dot.actor && counter === dot.counter);
  const ofA = a.siblings.filter((dot) => inB(dot) || !isSeen(dot, b.seen));
  const ofB = b.siblings.filter((dot) => !isSeen(dot, a.seen));
  return { seen: joined(a.seen, b.seen), siblings: [...ofA, ...ofB].toSorted(byDot) };
}

const isSeen = ({ actor, counter }: DottedValue, seen: VersionVector): boolean => knows(seen, actor, counter);

const byDot = (a: DottedValue, b: DottedValue): number =>
  a.actor < b.actor ? -1 : a.actor > b.actor ? 1 : a.counter - b.counter;
