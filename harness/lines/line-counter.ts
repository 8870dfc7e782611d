/**
 * Counts the lines of the user's files that a thread runs. It adds a call to each statement of those files in a bundle. The
 * engine and packages stay as they are, whereas V8's precise coverage would slow them too.
 */
import { resolve } from 'node:path';
import { unescape } from 'node:querystring';
import type * as Esbuild from 'esbuild';
import { isInPackages, pathFrom } from '../../programs/os/base/host-paths.ts';
import { COUNTER } from '../../sim/async/node-file.ts';
import { contains, outermost, type FileCoverage } from '../../sim/search/coverage/line-coverage.ts';
import { textDigest } from '../../sim/trace/digest.ts';
import { readText } from '../host/files.ts';
import { MappedCode, type Insertion, type SourceMap, type Token } from './mapped-code.ts';
import { regionsOf, type Region } from './regions.ts';
import { SourceRegions, type SourceRegion } from './source-regions.ts';

const CODE = /\.[cm]?[jt]sx?$/i;
/** esbuild starts the code of each file with a comment that names it. */
const FILE_COMMENT = /^\/\/ (.+)$/gm;

interface CountedFile {
  readonly text: string;
  /** The counters, by the place of their statements. Several bundles can have the same file. */
  readonly counters: Map<string, Counter>;
  /** For each bundle, the counter of the function that loads the file on demand, or null if it loads with the bundle. */
  readonly loaders: Map<number, number | null>;
  regions?: SourceRegions;
}

interface Counter {
  readonly number: number;
  readonly place: readonly [line: number, column: number];
}

const keyOf = ({ line, column }: Token): string => `${line}:${column}`;

/** The code of a function also works where it is evaluated again from its text, without the counter. */
function insertionsFor(
  { first, place }: Region,
  number: number,
  start: number,
): { open: Insertion; close?: Insertion } {
  const call = `typeof ${COUNTER}=="function"&&${COUNTER}(${number})`;
  const open = (text: string): Insertion => ({ offset: start + first.start, text });
  const close = (text: string): Insertion => ({ offset: start + first.end, text });
  if (place === 'list') return { open: open(`${call};`) };
  if (place === 'branch') return { open: open(`{${call};`), close: close('}') };
  return { open: open(`(${call},`), close: close(')') };
}

export class LineCounter {
  /** By absolute path. A file that cannot be counted is null. */
  private readonly files = new Map<string, CountedFile | null>();
  private readonly hasRun: boolean[] = [];
  private bundles = 0;
  private current: readonly FileCoverage[] | undefined;
  private readonly folder: string;
  private readonly bundler: () => typeof Esbuild;

  /** The paths of the result start at `folder`. */
  constructor(folder: string, bundler: () => typeof Esbuild) {
    this.folder = folder;
    this.bundler = bundler;
  }

  /** Counted code needs this function in the variable `COUNTER`. */
  readonly count = (number: number): void => {
    if (this.hasRun[number]) return;
    this.hasRun[number] = true;
    this.current = undefined;
  };

  /** Adds counters to a bundle of esbuild, whose sources start at `folder`. No line moves. */
  instrument(code: string, map: SourceMap, folder: string): { code: string; map: SourceMap } {
    const bundle = this.bundles++;
    const mapped = new MappedCode(code, map);
    // esbuild escapes the names of files, but not those of generated modules, on which `decodeURIComponent` can throw.
    const names = new Set(map.sources.map((source) => unescape(source)));
    const comments = [...code.matchAll(FILE_COMMENT)].filter(([, name]) => names.has(name as string));
    const opening: Insertion[] = [];
    const closing: Insertion[] = [];
    for (const [i, { 1: name = '', index: start }] of comments.entries()) {
      const path = resolve(folder, name);
      if (!CODE.test(name) || isInPackages(path)) continue;
      this.withFile(path, (file) => {
        const add = (region: Region, number: number): void => {
          const { open, close } = insertionsFor(region, number, start);
          opening.push(open);
          if (close !== undefined) closing.push(close);
        };
        if (!file.loaders.has(bundle)) file.loaders.set(bundle, null);
        for (const region of regionsOf(code.slice(start, comments[i + 1]?.index))) {
          const token = mapped.firstOf({ start: start + region.first.start, end: start + region.first.end });
          // esbuild names a file's loader after the file.
          if (region.name === name) {
            const number = this.newCounter();
            file.loaders.set(bundle, number);
            add(region, number);
          } else if (token !== undefined) add(region, this.counterAt(file, token).number);
        }
      });
    }
    this.current = undefined;
    return mapped.with([...closing.reverse(), ...opening]);
  }

  /** All that this thread has run so far. It stays the same object until further code runs. */
  get coverage(): readonly FileCoverage[] {
    return (this.current ??= [...this.files.keys()]
      .sort()
      .flatMap((path) => this.withFile(path, (file) => this.coverageOf(path, file)) ?? []));
  }

  /** Counting is only advice, so a file that cannot be read or parsed is left out. */
  private withFile<T>(path: string, work: (file: CountedFile) => T): T | undefined {
    try {
      const file = this.files.getOrInsertComputed(path, () => ({
        text: readText(path, 'scenario file'),
        counters: new Map(),
        loaders: new Map(),
      }));
      return file === null ? undefined : work(file);
    } catch {
      this.files.set(path, null);
      return undefined;
    }
  }

  private newCounter(): number {
    return this.hasRun.push(false) - 1;
  }

  private counterAt({ counters }: CountedFile, token: Token): Counter {
    return counters.getOrInsertComputed(keyOf(token), () => ({
      number: this.newCounter(),
      place: [token.line, token.column],
    }));
  }

  private coverageOf(path: string, file: CountedFile): FileCoverage {
    const source = (file.regions ??= new SourceRegions(path, file.text, this.bundler()));
    const hasLoaded = file.loaders.values().some((number) => number === null || this.hasRun[number]);
    const neverRan = hasLoaded
      ? outermost(source.regions.filter((region) => this.hasNeverRun(region, file)))
      : [source.whole];
    return {
      file: pathFrom(this.folder, path),
      digest: textDigest(file.text),
      lines: source.lines,
      neverRan: neverRan.map((region) => source.withLines(region)),
    };
  }

  private hasNeverRun({ first, span, isFunction }: SourceRegion, { counters }: CountedFile): boolean {
    const counter = counters.get(keyOf(first));
    if (counter !== undefined) return !this.hasRun[counter.number];
    // A function without any counter is in no bundle.
    return isFunction && !counters.values().some(({ place }) => contains(span, place));
  }
}
