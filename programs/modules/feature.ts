/** Node's module system. Installing it starts the program. */
import { relative, sep } from 'node:path';
import { sharedModule } from '../realm/turn.ts';
import type { Feature, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { setImporter } from './dynamic-import.ts';
import { EsModules } from './es-modules.ts';
import { replacementsOf } from './replacements.ts';
import { CommonJs, type Loading } from './required-modules.ts';
import { isModule, lockFileAbove, sourceOf } from './source.ts';

/** Records a source file as a dependency of the run. The lock file stands for the files of packages. */
function usesFile({ machine, program }: Thread, file: string): void {
  if (file.includes(`${sep}node_modules${sep}`)) return;
  machine.uses(relative(program.seenFrom, file).split(sep).join('/'), sourceOf(file).digest);
}

export function modulesFeature(thread: Thread, features: readonly Feature[]): Feature {
  const replacement = replacementsOf(thread, features);
  const { main, records, root } = thread.program;
  const loading: Loading = {
    builtin: (request) => thread.builtin(request) ?? replacement(request),
    refusal,
    loading(file) {
      thread.hasLoaded = true;
      if (file !== undefined) usesFile(thread, file);
    },
    loaded(file, exports) {
      for (const recording of records) recording.module?.(file, exports, thread.machine.recorder);
    },
  };
  const modules = new EsModules(loading);
  const commonJs = new CommonJs(loading, (file) => modules.require(file));
  modules.commonJs = commonJs;
  return {
    modules: {
      module: () =>
        Object.assign(Object.create(sharedModule('node:module') as object) as object, {
          createRequire: (from: string | URL) => commonJs.createRequire(from),
        }),
    },
    install() {
      setImporter(thread, (specifier, from) => modules.import(specifier, from));
      thread.machine.uses('Node', process.versions.node);
      const lock = lockFileAbove(root);
      if (lock !== undefined) usesFile(thread, lock);
      if (!isModule(main)) return void commonJs.load(main);
      // The import starts in a promise job, as in Node, so the program's process.nextTick callbacks run after its first
      // promises.
      thread.isEvaluating = true;
      void Promise.resolve()
        .then(() => modules.import(main, 'file:///'))
        .then(() => (thread.isEvaluating = false));
    },
  };
}
