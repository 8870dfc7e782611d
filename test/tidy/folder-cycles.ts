/** Rule: no two source folders import each other. Type imports and `import()` count, and a subfolder is a folder of its own. */
import { dirname } from 'node:path';
import type { Finding, Rule } from './finding.ts';
import { isProduct } from './layers.ts';

export const folderCycles: Rule = (modules) => {
  const firstImports = new Map<string, Finding & { readonly reverse: string }>();
  for (const { path, imports } of modules.filter((module) => isProduct(module.path))) {
    for (const { target, line } of imports) {
      const [from, to] = [dirname(path), dirname(target ?? path)];
      if (from === to || firstImports.has(`${from} ${to}`)) continue;
      const advice = `${from}/ and ${to}/ import each other: move the shared code to a third folder, or merge the two`;
      firstImports.set(`${from} ${to}`, { path, line, rule: 'folder cycle', advice, reverse: `${to} ${from}` });
    }
  }
  return [...firstImports.values()].filter(({ reverse }) => firstImports.has(reverse));
};
