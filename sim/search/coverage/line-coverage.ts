/** The lines of the user's files that a search has and has not run. */
import { mergeBy } from './merge.ts';

/** A function, a block, or the remaining statements of a block. The regions of a file are nested or disjoint. */
export interface CodeRegion {
  /** The name of the function, or a word such as `catch`. */
  readonly name: string;
  /** The first and the last line of those that have not run. If there is none, both are the region's first line. */
  readonly from: number;
  readonly to: number;
  /** The number of lines of code that have not run. It is 0 if the region starts in the middle of its only line. */
  readonly lines: number;
  /** The line and column of its first token, and those of its last token. Lines start at 1, and columns at 0. */
  readonly span: readonly [number, number, number, number];
}

export interface FileCoverage {
  /** The path, relative to the scenario's folder. */
  readonly file: string;
  /** The digest of the file's text. */
  readonly digest: string;
  /** The number of its lines of code. Comments, types and blank lines do not count. */
  readonly lines: number;
  /** The largest regions that have never run, in the order of the file. */
  readonly neverRan: readonly CodeRegion[];
}

type Span = readonly number[];

const compare = (a: Span, b: Span): number =>
  (a[0] as number) - (b[0] as number) || (a[1] as number) - (b[1] as number);

/** Returns whether a span contains another span, or a position. */
export const contains = (outer: Span, inner: Span): boolean =>
  compare(outer, inner) <= 0 && compare(outer.slice(-2), inner.slice(-2)) >= 0;

/** Removes the regions that are inside another, and sorts the rest. Of equal regions, it keeps the first. */
export function outermost<T extends Pick<CodeRegion, 'span'>>(regions: readonly T[]): T[] {
  const sorted = regions.toSorted((a, b) => compare(a.span, b.span) || compare(b.span.slice(2), a.span.slice(2)));
  const kept: T[] = [];
  for (const region of sorted) {
    const last = kept.at(-1);
    if (last === undefined || !contains(last.span, region.span)) kept.push(region);
  }
  return kept;
}

/** Code has run if either group of runs has run it. The result does not depend on the order of the input. */
export const mergeLineCoverage = (files: readonly FileCoverage[]): readonly FileCoverage[] =>
  mergeBy(
    files,
    ({ file }) => file,
    (a, b) => ({ ...a, neverRan: outermost([...within(a, b), ...within(b, a)]) }),
  );

const within = (inner: FileCoverage, outer: FileCoverage): readonly CodeRegion[] =>
  inner.neverRan.filter(({ span }) => outer.neverRan.some((other) => contains(other.span, span)));
