/** Finds the location of an error in the user's code. */
import { inPackage } from './package-paths.ts';
import { hostPaths, isInPackages, isInside, pathFrom } from '../../programs/os/base/host-paths.ts';

const OWN = inPackage('dist');

/** Returns the location, such as `mine.ts:12`, of the first stack frame outside Orrery and Node, if there is one. */
export function placeIn(stack: string, base: string, { packages = false } = {}): string | undefined {
  for (const line of stack.split('\n').slice(1)) {
    const frame = hostPaths.frameIn(line);
    if (frame !== undefined && !isInside(frame.file, OWN) && (packages || !isInPackages(frame.file)))
      return `${pathFrom(base, frame.file)}:${frame.line}`;
  }
  return undefined;
}

/** Returns the error's message, prefixed with its location in the user's code, relative to the folder `base`. */
export function messageOf(error: Error, base = '.'): string {
  const place = error.cause instanceof Error ? placeIn(error.cause.stack ?? '', base) : undefined;
  if (place === undefined) return error.message;
  // The engine's own messages have the line without its folder.
  const own = `${place.slice(place.lastIndexOf('/') + 1)}: `;
  return `${place}: ${error.message.startsWith(own) ? error.message.slice(own.length) : error.message}`;
}
