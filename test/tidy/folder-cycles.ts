/** Rule: the imports between source folders form no cycle. Type imports and `import()` count, and a subfolder is a folder of its own. */
import { dirname } from 'node:path';
import type { Rule } from './finding.ts';
import { isProduct } from './layers.ts';

/** A world owns its host and its guards, and both act on that world, so its subfolders only group the files of one layer. */
const layerOf = (path: string): string => (path.startsWith('sim/world/') ? 'sim/world' : dirname(path));

export const folderCycles: Rule = (modules) => {
  /** The first import from one folder to another. */
  const edges = new Map<string, Map<string, { path: string; line: number }>>();
  for (const { path, imports } of modules.filter((module) => isProduct(module.path))) {
    const from = layerOf(path);
    const targets = edges.get(from) ?? new Map();
    edges.set(from, targets);
    for (const { target = path, line } of imports) {
      const to = layerOf(target);
      if (to !== from && !targets.has(to)) targets.set(to, { path, line });
    }
  }
  const shortestPath = (from: string, to: string) => {
    const paths = new Map([[from, [from]]]);
    for (const [folder, path] of paths)
      for (const next of edges.get(folder)?.keys() ?? []) if (!paths.has(next)) paths.set(next, [...path, next]);
    return paths.get(to);
  };
  return [...edges].flatMap(([from, targets]) =>
    [...targets].flatMap(([to, place]) => {
      const back = shortestPath(to, from);
      if (back === undefined) return [];
      const advice = `${[from, ...back].join(' → ')}: move the shared code to another folder, or merge folders`;
      return [{ ...place, rule: 'folder cycle', advice }];
    }),
  );
};
