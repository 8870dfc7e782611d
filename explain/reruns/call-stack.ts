/** Chooses the frames of a call stack that a step cites. */
import type { Frame } from '../../sim/base/source-line.ts';

export interface Stack {
  /** The frames in the user's files, the innermost first. */
  readonly frames: readonly Frame[];
  /** The methods among them, because other functions mostly connect a class to its node. Without a method, all frames. */
  readonly path: readonly Frame[];
  readonly hasMethod: boolean;
}

/** Matches a method. The body of an async method that TypeScript has down-levelled is `Class.<anonymous>`. */
const METHOD = /^(?!(?:Object|Timeout|Immediate)\.)[\w$]+\.(?:[\w$#]+|<anonymous>)$|^#|^new /;
const MAX_CITED = 3;

export const keyOf = ({ path, file, line }: Frame): string => `${path ?? file}:${line}`;

/** The line of a write is on the path even outside a method. Returns undefined if there is no frame. */
export function stackOf(all: readonly Frame[], isWrite: boolean): Stack | undefined {
  const frames = all.filter((frame, i) => i === 0 || keyOf(frame) !== keyOf(all[i - 1] as Frame));
  if (frames.length === 0) return undefined;
  const isMethod = (frame: Frame): boolean => all.some((one) => keyOf(one) === keyOf(frame) && METHOD.test(one.callee));
  if (!frames.some(isMethod)) return { frames, path: frames, hasMethod: false };
  return { frames, path: frames.filter((frame, i) => isMethod(frame) || (isWrite && i === 0)), hasMethod: true };
}

/** Returns the innermost frame of the path that is not in a helper: a private method at its end, or one that other stacks reach from another line. */
export function distinctFrame({ path }: Stack, all: readonly Stack[]): Frame {
  const isInHelper = (frame: Frame, i: number): boolean => {
    const caller = path[i + 1];
    if (caller === undefined) return false;
    if (i === 0 && frame.callee.includes('#')) return true;
    const callers = all.flatMap((other) =>
      other.path.filter((_, k) => k > 0 && keyOf(other.path[k - 1] as Frame) === keyOf(frame)),
    );
    return callers.some((other) => keyOf(other) !== keyOf(caller));
  };
  return path.find((frame, i) => !isInHelper(frame, i)) as Frame;
}

/** Returns the frames to cite, the outermost first. Of a long path, these are its ends and the distinct frame. */
export function citedFrames({ path }: Stack, distinct: Frame): Frame[] {
  const isKept = (frame: Frame, i: number): boolean => i === 0 || i === path.length - 1 || frame === distinct;
  return (path.length <= MAX_CITED ? path : path.filter(isKept)).toReversed();
}
