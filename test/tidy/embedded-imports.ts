/**
 * Rule: the imports of a program that a test bundles from a string must exist. Moving a file does not update them, and
 * CI runs only a part of the validation tests.
 */
import type { Rule } from './finding.ts';

export const embeddedImports: Rule = (modules) => {
  const paths = new Set(modules.map(({ path }) => path));
  return modules
    .filter(({ path, text }) => path.endsWith('.validate.ts') && text.includes('resolveDir: process.cwd()'))
    .flatMap(({ path, lines }) =>
      lines.flatMap((text, index) => {
        const target = /^\s+import .*'\.\/(.+\.ts)';$/.exec(text)?.[1];
        if (target === undefined || paths.has(target)) return [];
        return [
          { path, line: index + 1, rule: 'embedded import', advice: `${target} does not exist: update the path` },
        ];
      }),
    );
};
