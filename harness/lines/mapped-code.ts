/** Compiled code with its source map, addressed by offsets. */
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';
import { countBelow } from '../../sim/base/binary-search.ts';

/** A token of the compiled code, and its place in a source. Lines start at 1, and columns at 0. */
export interface Token {
  readonly offset: number;
  readonly source: number;
  readonly line: number;
  readonly column: number;
}

export interface Insertion {
  readonly offset: number;
  /** It has no line break. */
  readonly text: string;
}

const INLINE_MAP = /^(\/\/# sourceMappingURL=data:application\/json.*?;base64,)(.*)$/m;

export interface SourceMap {
  readonly sources: readonly string[];
  readonly mappings: string;
}

/** Separates code from the source map in its last such comment. */
export function splitInlineMap(
  text: string,
): { code: string; map: SourceMap; join(code: string, map: SourceMap): string } | undefined {
  const at = text.lastIndexOf('\n//# sourceMappingURL=');
  const [comment = '', start, encoded] = INLINE_MAP.exec(text.slice(at + 1)) ?? [];
  if (at < 0 || encoded === undefined) return undefined;
  const rest = text.slice(at + 1 + comment.length);
  return {
    code: text.slice(0, at),
    map: JSON.parse(Buffer.from(encoded, 'base64').toString()) as SourceMap,
    join: (code, map) => `${code}\n${start}${Buffer.from(JSON.stringify(map)).toString('base64')}${rest}`,
  };
}

export class MappedCode {
  readonly code: string;
  /** In the order of the code. */
  readonly tokens: Token[] = [];
  private readonly map: SourceMap;
  private readonly offsets: readonly number[];
  private readonly lineStarts: readonly number[];
  private readonly segments: readonly (readonly SourceMapSegment[])[];

  constructor(code: string, map: SourceMap) {
    this.code = code;
    this.map = map;
    this.lineStarts = [0, ...Array.from(code.matchAll(/\r\n|[\r\n\u2028\u2029]/g), (one) => one.index + one[0].length)];
    this.segments = decode(map.mappings);
    for (const [i, segments] of this.segments.entries())
      for (const [at, source, line = 0, column = 0] of segments) {
        // esbuild maps a statement from the start of its indentation.
        let offset = (this.lineStarts[i] as number) + at;
        while (code[offset] === ' ') offset++;
        if (this.tokens.at(-1)?.offset === offset) this.tokens.pop();
        if (source !== undefined) this.tokens.push({ offset, source, line: line + 1, column });
      }
    this.offsets = this.tokens.map(({ offset }) => offset);
  }

  /** Returns the tokens from the offset `start` up to, but not including, `end`. */
  between(start: number, end: number): readonly Token[] {
    return this.tokens.slice(countBelow(this.offsets, start), countBelow(this.offsets, end));
  }

  /** Returns the first token of a range. Code that the compiler has generated has none. */
  firstOf({ start, end }: { readonly start: number; readonly end: number }): Token | undefined {
    const token = this.tokens[countBelow(this.offsets, start)];
    return token !== undefined && token.offset < end ? token : undefined;
  }

  /** Returns the code with the insertions, and a map in which each token keeps its place in the source. */
  with(insertions: readonly Insertion[]): { code: string; map: SourceMap } {
    const sorted = insertions.toSorted((a, b) => a.offset - b.offset);
    const pieces = sorted.map(({ offset, text }, i) => this.code.slice(sorted[i - 1]?.offset ?? 0, offset) + text);
    const code = pieces.join('') + this.code.slice(sorted.at(-1)?.offset ?? 0);
    const offsets = sorted.map(({ offset }) => offset);
    const lengths = [0];
    for (const { text } of sorted) lengths.push((lengths.at(-1) as number) + text.length);
    const insertedBefore = (offset: number): number => lengths[countBelow(offsets, offset)] as number;
    // A token starts before the text that is inserted at it, so a stack has the same line for both.
    const shifted = this.segments.map((segments, i) => {
      const start = this.lineStarts[i] as number;
      const shift = (at: number): number => at + insertedBefore(start + at) - insertedBefore(start);
      return segments.map(([at, ...place]) => [shift(at), ...place] as SourceMapSegment);
    });
    return { code, map: { ...this.map, mappings: encode(shifted) } };
  }
}
