/** Rule: only programs/node/ uses Node's internal modules and bindings, so a new Node version affects one folder. The engine has two such files. */
import type { Rule } from './finding.ts';
import { isProduct } from './layers.ts';

const INTERNAL = /\b(bindingOf|internalBinding|nodeRequire)\b|\.binding\(|\(['`]internal\/|\bprocess\._/;

const IN_ENGINE = ['sim/async/host-process.ts', 'sim/run/hangs/interrupt.ts'];

export const nodeInternals: Rule = (modules) =>
  modules
    .filter(({ path }) => isProduct(path) && !path.startsWith('programs/node/') && !IN_ENGINE.includes(path))
    .flatMap(({ path, lines }) =>
      lines.flatMap((text, index) =>
        INTERNAL.test(text)
          ? [
              {
                path,
                line: index + 1,
                rule: 'Node internals',
                advice: 'use a public API, or move this to programs/node/',
              },
            ]
          : [],
      ),
    );
