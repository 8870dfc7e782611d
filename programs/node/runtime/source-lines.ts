/**
 * Replaces the positions in printed stack traces, which refer to compiled code, with those in the TypeScript source.
 * The program itself still sees the compiled positions, so a source map is only built once a trace is printed.
 */
import type { SourceMap, SourceMapping } from 'node:module';
import { pathToFileURL } from '../../os/base/file-urls.ts';
import { asHost } from '../../os/base/as-host.ts';

const POSITION = /(?<=\.[cm]?tsx?):(\d+):(\d+)/g;

export class SourceLines {
  /** The maps of a process's compiled files, by path and by URL. */
  private readonly maps = new Map<string, () => SourceMap>();

  add(file: string, mapOf: () => SourceMap): void {
    let map: SourceMap | undefined;
    for (const name of [file, pathToFileURL(file).href]) this.maps.set(name, () => (map ??= mapOf()));
  }

  /** Returns the source position, or undefined for code that the compiler has added. */
  original(file: string, line: number, column: number): [line: number, column: number] | undefined {
    const entry: Partial<SourceMapping> =
      this.maps
        .get(file)?.()
        .findEntry(line - 1, column - 1) ?? {};
    const { generatedLine, originalLine, originalColumn = 0 } = entry;
    return originalLine === undefined || generatedLine !== line - 1
      ? undefined
      : [originalLine + 1, originalColumn + 1];
  }

  restore(text: string): string {
    if (this.maps.size === 0) return text;
    return text.replaceAll(POSITION, (position, line: string, column: string, end: number) => {
      const [, mapOf] = [...this.maps].find(([name]) => text.endsWith(name, end)) ?? [];
      if (mapOf === undefined) return position;
      const entry: Partial<SourceMapping> = asHost(() => mapOf().findEntry(Number(line) - 1, Number(column) - 1));
      const { originalLine, originalColumn = 0 } = entry;
      return originalLine === undefined ? position : `:${originalLine + 1}:${originalColumn + 1}`;
    });
  }
}
