/** Node's module system. Installing it starts the program. */
import { isAbsolute, join, resolve } from 'node:path/posix';
import { pathToFileURL } from '../../os/base/file-urls.ts';
import { nodeArgumentsOf, parseNodeOptions, type NodeOptions } from '../project/node-options.ts';
import { lockFileAbove } from '../project/workspace.ts';
import type { Feature, Thread } from '../runtime/thread.ts';
import { setImporter } from './dynamic-import.ts';
import { Loader } from './loader.ts';
import { Sources } from './sources.ts';

/** `isChanged` returns whether a path on the machine's disk differs from the host's. */
export function modulesFeature(
  thread: Thread,
  features: readonly Feature[],
  isChanged: (path: string) => boolean,
): Feature {
  const { program } = thread;
  const options = parseNodeOptions(nodeArgumentsOf(program.env, program.execArgv));
  let created: Loader | undefined;
  const loaderOfThread = (): Loader =>
    (created ??= new Loader(thread, new Sources(thread, options, isChanged), features));
  return {
    modules: { module: () => loaderOfThread().Module },
    install() {
      const loader = loaderOfThread();
      setImporter(thread, (specifier, from, attributes, isOfHooks) =>
        (isOfHooks ? loader.hooksLoader : loader).esModules.import(specifier, from, attributes),
      );
      thread.machine.uses('Node', process.versions.node);
      const lockFile = lockFileAbove(program.mounts.toHost(program.root));
      if (lockFile !== undefined) loader.sources.usesHostFile(lockFile);
      for (const { path } of options.envFiles) loader.sources.uses(resolve(program.cwd, path));
      if (options.names.has('--expose-gc')) thread.globals['gc'] = () => undefined;
      start(loader, options);
    },
  };
}

/** Runs the preloaded modules and then the main module, in Node's order. */
function start(loader: Loader, { requires, imports, loaders }: NodeOptions): void {
  const { thread, sources, esModules } = loader;
  const { main, cwd, source } = thread.program;
  const folder = pathToFileURL(join(cwd, '/')).href;
  Object.assign(thread.process, { _preload_modules: [...requires] });
  loader.preload(requires);
  for (const specifier of loaders) loader.register(specifier, folder);
  // A worker's path may lack its extension.
  const file = source === undefined && isAbsolute(main) ? loader.Module._resolveFilename(main, null, true) : main;
  const isModule = (source?.type ?? (isAbsolute(file) ? sources.format(file) : 'module')) === 'module';
  const runCommonJs = (): void =>
    void (source === undefined ? loader.Module._load(file, null, true) : loader.requireFile(file, false, source.text));
  if (!isModule && imports.length === 0 && !loader.hasAsyncHooks) return runCommonJs();
  const run = async (): Promise<void> => {
    for (const specifier of imports) await esModules.import(specifier, folder);
    if (!isModule && source !== undefined) return runCommonJs();
    await esModules.import(isAbsolute(file) ? pathToFileURL(file).href : file, undefined, {}, source?.text);
  };
  // The import starts in a promise job, as in Node, so the program's process.nextTick callbacks run after its first
  // promises.
  thread.isEvaluating = true;
  void run()
    .catch((error) => thread.uncaught(error))
    .then(() => (thread.isEvaluating &&= thread.hasEnded));
}
