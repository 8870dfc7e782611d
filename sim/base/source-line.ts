/** Finds the line of the user's code that has called the engine. */

const FRAME = /(?:\(|at (?:async )?|@)((?:\w+:|\/).*?)(?:\?[^:]*)?:(\d+):(\d+)\)?$/;
const CALLEE = /^\s*at (?:async )?(.*?) \(/;
const ROOT = /^(.*\/)(?:dist\/(?:chunks|sim|testing|bench)|sim\/(?:async|base|world)|explain\/reruns)\//;
const OWN_FOLDERS = ['sim/', 'models/', 'design/', 'explain/', 'dist/', 'cli/', 'harness/', 'programs/', 'services/'];

interface Position {
  readonly file: string;
  readonly line: number;
  /** The absolute path, if `file` is relative to a bundle. */
  readonly path?: string;
}

export interface Frame extends Position {
  /** The name of the function, as V8 gives it: `sleep`, `Cache.read`, or empty. */
  readonly callee: string;
  /** The file as the stack has it, which may be a URL. */
  readonly location: string;
  /** Whether the function is the executor of a `new Promise`. */
  readonly isExecutor: boolean;
}

type SourceMap = (line: number, column: number) => Position | undefined;

const bundles = new Map<string, SourceMap>();

/** Makes the frames of the script `name` refer to its sources. Lines and columns start at 1. */
export const mapBundle = (name: string, map: SourceMap): void => void bundles.set(name, map);

function parseFrame(text: string): Frame | null {
  const [, location, line, column] = FRAME.exec(text.replaceAll('\\', '/')) ?? [];
  // Evaluated code, such as the condition of a breakpoint, has no file.
  if (location === undefined || text.includes('eval at ')) return null;
  const map = bundles.get(location);
  const position = map
    ? map(Number(line), Number(column))
    : { file: location.replace(/^file:\/\//, ''), line: Number(line) };
  return position ? { ...position, callee: CALLEE.exec(text)?.[1] ?? '', location, isExecutor: false } : null;
}

/** A report reads thousands of stacks, which have few distinct lines. */
const parsed = new Map<string, Frame | null>();
const MAX_PARSED = 5_000;

function framesOf(site: Error | undefined): Frame[] {
  if (parsed.size > MAX_PARSED) parsed.clear();
  const frames: Frame[] = [];
  const lines = String(site?.stack).split('\n');
  for (const [i, text] of lines.entries()) {
    const frame = parsed.getOrInsertComputed(text, () => parseFrame(text));
    if (frame === null) continue;
    frames.push(lines[i + 1]?.includes('new Promise (<anonymous>)') ? { ...frame, isExecutor: true } : frame);
  }
  return frames;
}

/** Returns the frames outside Orrery and Node, the innermost first. `own` is an error that the engine has created. */
function foreignFrames(site: Error | undefined, own: Error | undefined, ownFolders: readonly string[]): Frame[] {
  const frames = framesOf(site);
  const root = rootOf(own === site ? frames : framesOf(own));
  return root === undefined
    ? []
    : frames.filter(({ file }) => !file.startsWith('node:') && !isIn(file, root, ownFolders));
}

const rootOf = (ownFrames: readonly Frame[]): string | undefined => ROOT.exec(ownFrames[0]?.file ?? '')?.[1];

const isIn = (file: string, root: string, folders: readonly string[]): boolean =>
  file.startsWith(root) && folders.some((one) => file.startsWith(one, root.length));

export type Author = 'node' | 'orrery' | 'package' | 'user';

/** Returns whose code a file has. `own` is an error that the engine has created. */
export function authorOf(location: string, own: Error): Author {
  if (location.startsWith('node:')) return 'node';
  const file = location.replaceAll('\\', '/').replace(/^file:\/\//, '');
  const root = rootOf(framesOf(own));
  if (root === undefined || isIn(file, root, OWN_FOLDERS)) return 'orrery';
  return file === '' || file.includes('/node_modules/') ? 'package' : 'user';
}

/** Returns the frames outside Orrery, Node and packages, the innermost first. See `sourceLines` for `own`. */
export const sourceFrames = (site: Error | undefined, own: Error | undefined = site): Frame[] =>
  foreignFrames(site, own, [...OWN_FOLDERS, 'scenarios/']).filter(({ file }) => !file.includes('/node_modules/'));

/** A place has no folder, as in `store.ts:12`, so that a result is the same on every machine. */
export const placeOf = ({ file, line }: Position): string => `${file.slice(file.lastIndexOf('/') + 1)}:${line}`;

/**
 * Returns the places outside Orrery, Node and packages in the stack of an error that the engine has created, the innermost
 * first. For any other error, pass one that the engine has created as `own`.
 */
export const sourceLines = (site: Error | undefined, own: Error | undefined = site): string[] =>
  sourceFrames(site, own).map(placeOf);

export const sourceLine = (site: Error | undefined): string | undefined => sourceLines(site)[0];

const packageOf = (file: string): string | undefined => /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1];

const placeInPackage = (frame: Position): string => [packageOf(frame.file) ?? [], placeOf(frame)].flat().join('/');

/** Returns the place of the frame after the first `depth` ones. In a package, it starts with the package's name. */
export function callerPlace(site: Error, depth: number): string | undefined {
  const frame = framesOf(site)[depth];
  return frame && placeInPackage(frame);
}

/** Returns the place that has called the engine where it created `site`. In a package, it starts with the package's name. */
export function callingLine(site: Error): string | undefined {
  const [frame] = foreignFrames(site, site, [...OWN_FOLDERS, 'scenarios/']);
  return frame && placeInPackage(frame);
}

/** Returns the name of the package whose code has called the engine where it created `site`, if it is a package's. */
export const callerPackage = (site: Error): string | undefined =>
  packageOf(foreignFrames(site, site, OWN_FOLDERS)[0]?.file ?? '');

/** Returns the path or URL of the file that has called the engine where it created `site`. */
export const callerFile = (site: Error): string | undefined => foreignFrames(site, site, OWN_FOLDERS)[0]?.location;

/** Returns an error from which `authorOf` learns where the engine's files are. */
export const engineSite = (): Error => ({ stack: new Error('the engine').stack }) as Error;
