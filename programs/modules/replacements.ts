/** Finds what a thread's features provide instead of an npm package, a native addon or a module of a newer Node. */
import { basename } from 'node:path';
import type { Feature, Thread } from '../runtime/thread.ts';

/** Returns a function that returns the replacement for a request, or undefined if there is none. */
export function replacementsOf(thread: Thread, features: readonly Feature[]): (request: string) => unknown {
  const created = new Map<() => unknown, unknown>();
  const find = (kind: 'modules' | 'packages' | 'addons', name: string): (() => unknown) | undefined =>
    features.findLast((feature) => Object.hasOwn(feature[kind] ?? {}, name))?.[kind]?.[name];
  return (request) => {
    if (request.startsWith('node:')) return find('modules', request.slice('node:'.length)) && thread.library(request);
    const create = request.endsWith('.node') ? find('addons', basename(request)) : find('packages', request);
    if (create !== undefined && !created.has(create)) created.set(create, create());
    return create && created.get(create);
  };
}
