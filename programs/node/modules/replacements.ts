/** Finds what a thread provides instead of an npm package, a native addon or a module of a newer Node. */
import { basename } from 'node:path/posix';
import { cached } from '../project/file-view.ts';
import { typeScriptRunnerOf } from '../project/node-options.ts';
import type { Feature, Thread } from '../runtime/thread.ts';

/** Knex, Gulp and others resolve a loader themselves, and require its absolute path. */
const packageRequestOf = (request: string): string =>
  /^\/.*\/node_modules\/(.+?)(?:\/index)?\.c?js$/.exec(request)?.[1] ?? request;

/**
 * Returns a function that finds the replacement for a request. Its result creates the module once per thread.
 * `useTypeScript` is called when the program loads a tool such as ts-node.
 */
export function replacementsOf(
  thread: Thread,
  features: readonly Feature[],
  useTypeScript: () => void,
): (request: string) => (() => unknown) | undefined {
  const merged = (kind: 'modules' | 'packages' | 'addons'): Map<string, () => unknown> =>
    new Map(features.flatMap((feature) => Object.entries(feature[kind] ?? {})));
  const modules = merged('modules');
  const packages = merged('packages');
  const addons = merged('addons');
  const created = new Map<() => unknown, unknown>();
  const typeScriptRunner = (): object => {
    useTypeScript();
    return { register: () => () => undefined };
  };
  return (request) => {
    if (request.startsWith('node:')) {
      const id = request.slice('node:'.length);
      return modules.has(id) && !id.startsWith('internal/') ? () => thread.library(request) : undefined;
    }
    const create = request.endsWith('.node')
      ? addons.get(basename(request))
      : (packages.get(request) ?? (typeScriptRunnerOf(packageRequestOf(request)) && typeScriptRunner));
    return create && (() => cached(created, create, create));
  };
}
