/** Finds the location of an error in the user's code. */
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inPackage } from './package-paths.ts';

const OWN = inPackage('dist');

/** Returns the location, such as `mine.ts:12`, of the first stack frame outside Orrery and Node, if there is one. */
export function placeIn(stack: string, base: string, { packages = false } = {}): string | undefined {
  for (const line of stack.split('\n').slice(1)) {
    const frame = /\(?((?:file:\/\/)?\/[^()]*?):(\d+):\d+\)?$/.exec(line.trim());
    if (frame === null || /[ (]node:/.test(line)) continue;
    const [, place = '', row = ''] = frame;
    const path = place.startsWith('file:') ? fileURLToPath(place) : place;
    if (!path.startsWith(OWN) && (packages || !path.includes('/node_modules/')))
      return `${relative(base, path)}:${row}`;
  }
  return undefined;
}

/** Returns the error's message, prefixed with its location in the user's code, relative to the folder `base`. */
export function messageOf(error: Error, base = '.'): string {
  const place = error.cause instanceof Error ? placeIn(error.cause.stack ?? '', base) : undefined;
  return place === undefined ? error.message : `${place}: ${error.message}`;
}
