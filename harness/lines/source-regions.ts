/** Finds the regions of a user's file. The file is compiled alone, because a bundle lacks the functions that are never imported. */
import { extname } from 'node:path';
import type * as Esbuild from 'esbuild';
import { contains, type CodeRegion } from '../../sim/search/coverage/line-coverage.ts';
import { MappedCode, type SourceMap, type Token } from './mapped-code.ts';
import { regionsOf } from './regions.ts';

export interface SourceRegion extends Pick<CodeRegion, 'name' | 'span'> {
  /** The first token of its first statement. */
  readonly first: Token;
  readonly isFunction: boolean;
}

/** Every kind of decorator can be parsed with this setting. */
const TSCONFIG = { compilerOptions: { experimentalDecorators: true } };

const inSourceOrder = (a: Token, b: Token): number => a.line - b.line || a.column - b.column;

export class SourceRegions {
  readonly regions: readonly SourceRegion[];
  /** The token that decides whether each line of code has run: its first, unless that only closes an earlier line's bracket. */
  private readonly lineTokens: readonly Token[];

  /** @throws Error if the text does not compile. */
  constructor(path: string, text: string, { transformSync }: typeof Esbuild) {
    const loader = extname(path)
      .replace(/^\.[cm]?/, '')
      .toLowerCase() as Esbuild.Loader;
    const { code, map } = transformSync(text, {
      loader,
      target: 'node26',
      sourcemap: true,
      sourcesContent: false,
      tsconfigRaw: TSCONFIG,
    });
    const mapped = new MappedCode(code, JSON.parse(map) as SourceMap);
    const closes = ({ offset }: Token): boolean => '})]'.includes(code.charAt(offset));
    const isComment = ({ offset }: Token): boolean => code.startsWith('//', offset) || code.startsWith('/*', offset);
    const byLine = Map.groupBy(mapped.tokens.filter((one) => !isComment(one)).sort(inSourceOrder), ({ line }) => line);
    this.lineTokens = [...byLine.values()].map((tokens) => tokens.find((one) => !closes(one)) ?? (tokens[0] as Token));
    this.regions = regionsOf(code).flatMap(({ name, start, end, first: statement, isFunction }) => {
      const first = mapped.firstOf(statement);
      if (first === undefined) return [];
      const tokens = mapped.between(start, end);
      const from = tokens[0] as Token;
      const to = tokens.reduce((a, b) => (inSourceOrder(a, b) > 0 ? a : b));
      return { name, first, isFunction, span: [from.line, from.column, to.line, to.column] as const };
    });
  }

  /** The region of a file that has never been loaded. */
  get whole(): Pick<SourceRegion, 'name' | 'span'> {
    return { name: 'the whole file', span: [1, 0, (this.lineTokens.at(-1)?.line ?? 0) + 1, 0] };
  }

  /** The number of lines of code. */
  get lines(): number {
    return this.lineTokens.length;
  }

  /** Adds the lines that have not run if this region has not. */
  withLines({ name, span }: Pick<SourceRegion, 'name' | 'span'>): CodeRegion {
    const lines = this.lineTokens.filter(({ line, column }) => contains(span, [line, column])).map(({ line }) => line);
    return { name, from: lines[0] ?? span[0], to: lines.at(-1) ?? span[0], lines: lines.length, span };
  }
}
