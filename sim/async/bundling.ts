/** What the bundle of a scenario and that of a node's file have in common. */
import type { BuildFailure, BuildOptions, BuildResult } from 'esbuild';
import { builtIn } from '../run/hangs/interrupt.ts';

export type Bundle = BuildResult<{ write: false; metafile: true }>;

/** The names of files in the bundle are relative to `folder`. */
export const bundleOptions = (folder: string): BuildOptions & { write: false; metafile: true } => ({
  absWorkingDir: folder,
  bundle: true,
  write: false,
  metafile: true,
  target: 'node26',
  sourcesContent: false,
  logLevel: 'silent',
});

export interface BundleProblem {
  /** The absolute path of the file that has the problem. */
  readonly path: string;
  /** The path, with the line and the column if they are known. */
  readonly place: string;
  readonly text: string;
}

/** By the start of esbuild's message. Only the bundle of a node's file has the first two problems. */
const REMEDIES = [
  ['Top-level await is currently not supported', 'move the await into the exported function'],
  [
    'No loader is configured for ".wasm"',
    'a .wasm file cannot be imported: use an entry of the package that takes its bytes, or has them as base64',
  ],
  [
    'No loader is configured for ".node"',
    "a native addon cannot be bundled: use the package's JavaScript or WebAssembly build",
  ],
] as const;

/** Describes the first error of a failed build of `file`. */
export function firstProblem(error: unknown, file: string): BundleProblem {
  const { dirname, resolve } = builtIn('node:path');
  const { errors = [], message } = error as Error & Partial<BuildFailure>;
  const { text, location } = errors[0] ?? { text: message, location: null };
  const path = location ? resolve(dirname(file), location.file) : file;
  const remedy = REMEDIES.find(([start]) => text.startsWith(start))?.[1];
  return {
    path,
    place: location ? `${path}:${location.line}:${location.column + 1}` : path,
    text: remedy === undefined ? text : `${text}; ${remedy}`,
  };
}

/**
 * Replaces the matches of a pattern with values that depend on the source file in which they occur. esbuild starts the code of
 * each file with a comment that names it. No line moves.
 */
export function replaceByFile(
  code: string,
  inputs: ReadonlySet<string>,
  pattern: RegExp,
  valueOf: (match: string, file: string) => string,
): string {
  let file: string | undefined;
  const lines = code.split('\n').map((line) => {
    if (line.startsWith('// ') && inputs.has(line.slice(3))) file = line.slice(3);
    return line.replace(pattern, (match) => (file === undefined ? match : valueOf(match, file)));
  });
  return lines.join('\n');
}
