/** Copies the data that leaves the memory of an async node. */
import { isObject } from '../base/objects.ts';
import { builtInTypeOf } from '../base/values/kinds.ts';
import { partsOf, placeText } from '../base/values/paths.ts';
import { functionText } from '../world/guards/actor-guard.ts';
import type { NodeLoop } from './node-loop.ts';

export const isPromise = (value: unknown): boolean => isObject(value) && builtInTypeOf(value) === 'Promise';

/** Returns the copy of an operation's input or output. That may be anything which a call happens to return. */
export const copyObserved = <T>({ node }: NodeLoop, value: T): T =>
  typeof value === 'object' ? node.world.guards.copier.copy(value, 'recorded') : value;

/**
 * Returns the copy of a message or a stored value. `kind` and `name` describe it, as in `the message` and `vote`. `site` is the
 * user's code, if that is not on the stack. A function in a class instance is an error only if its copy is called.
 */
export function copyData<T>(loop: NodeLoop, value: T, kind: string, name: string, site?: Error): T {
  if (typeof value !== 'object' && typeof value !== 'function') return value;
  const { node } = loop;
  const { copier } = node.world.guards;
  let copy: unknown = copier.copy(value, 'flattened');
  if (!copier.hasFunction && copier.uncopied.length === 0) return copy as T;
  const placeOf = (path: string): string => placeText(path, `${kind} ${name}`);
  for (const { path, value: part, isInInstance } of partsOf(value))
    if (!isInInstance && isPromise(part))
      loop.reject(`${placeOf(path)} is a promise, whose value would be lost: await it first`);
  node.guard?.noteUncopied(node, value, kind, name, site ?? loop.site());
  for (const part of partsOf(copy, (next) => void (copy = next))) {
    if (typeof part.value !== 'function') continue;
    // A snapshot of the receiver's state may call it, as with `toJSON`.
    part.replace(function (this: unknown): unknown {
      const caller = loop.host.node?.eventLoop as NodeLoop | undefined;
      return caller === undefined ? { ...Object(this) } : caller.reject(functionText(placeOf(part.path)));
    });
  }
  return copy as T;
}
