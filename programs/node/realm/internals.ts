/**
 * Gives access to the running Node's internal modules and bindings, which requires NODE_FLAGS. They are first accessed
 * when a program boots, so a scenario can be loaded without the flags.
 */
import { createRequire } from 'node:module';
import { requireNode } from '../../../sim/base/runtime.ts';
import { ConfigError } from '../../../sim/index.ts';
import { NODE_FLAGS } from './node-flags.ts';

export { NODE_FLAGS };

/** Requires Node's modules, including internal ones. */
export const nodeRequire: NodeJS.Require = createRequire(import.meta.url);

interface Internals {
  readonly internalBinding: (name: string) => object;
  readonly primordials: object;
}

let found: Internals | undefined;

function internals(): Internals {
  if (found !== undefined) return found;
  requireNode('programs');
  try {
    found = nodeRequire('internal/test/binding') as Internals;
  } catch {
    const expected = `access to them. Use the orrery command or runFile, or start node with ${NODE_FLAGS.slice(0, 2).join(' ')}`;
    throw new ConfigError("Node's internals", undefined, expected);
  }
  return found;
}

/** Whether programs can run on this thread. */
export function hasInternals(): boolean {
  try {
    internals();
    return true;
  } catch {
    return false;
  }
}

/** Returns a native binding. `T` describes the part that the caller uses. */
export const bindingOf = <T extends object>(name: string): T => internals().internalBinding(name) as T;

/** Returns the names of Node's modules, including internal ones, that start with `prefix`. */
export const modulesBelow = (prefix: string): readonly string[] =>
  bindingOf<{ readonly builtinIds: readonly string[] }>('builtins').builtinIds.filter((id) => id.startsWith(prefix));

/** Returns the copies of the built-ins that Node's library uses instead of globals. */
export const primordials = (): object => internals().primordials;
