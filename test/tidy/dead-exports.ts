/**
 * Rule: every export is imported somewhere, or is public through an entry point.
 *
 * A top-level folder is checked only if its entry point exists. Imports from tests count, except for models and
 * scenarios, which must be reachable by users. A type that its own file mentions again counts as used.
 */
import type { Finding, Rule } from './finding.ts';
import type { Export, SourceModule } from './module.ts';
import { ENTRY_POINTS, ENTRIES, INTERNAL_ENTRY, isProduct } from './layers.ts';

export const deadExports: Rule = (modules) => {
  const used = usedNames(modules);
  const paths = new Set(modules.map((module) => module.path));
  const isEvaluated = (module: SourceModule): boolean => {
    if (!isProduct(module.path) || ENTRY_POINTS.includes(module.path) || ENTRIES.includes(module.path)) return false;
    // It also lists the released internal names that no other folder needs.
    if (module.path === INTERNAL_ENTRY) return false;
    const entryPoint = ENTRY_POINTS.find((path) => path.split('/')[0] === module.path.split('/')[0]);
    return entryPoint === undefined || paths.has(entryPoint);
  };
  return modules.filter(isEvaluated).flatMap((module) =>
    module.exports
      .filter(({ name }) => !used.has(`${module.path}#${name}`) && !used.has(`${module.path}#*`))
      .filter((item) => !isMentioned(module, item))
      .map((item) => deadAt(module, item)),
  );
};

function usedNames(modules: readonly SourceModule[]): ReadonlySet<string> {
  const used = new Set<string>();
  for (const module of modules) {
    for (const { target, names } of module.imports) {
      const counts = isProduct(module.path) || !/^(models|scenarios)\//.test(target ?? '');
      if (target !== undefined && counts) for (const name of names) used.add(`${target}#${name}`);
    }
  }
  return used;
}

function isMentioned({ text }: SourceModule, { name, typeOnly }: Export): boolean {
  return typeOnly && (text.match(new RegExp(`\\b${name}\\b`, 'g')) ?? []).length > 1;
}

function deadAt(module: SourceModule, { name, line }: Export): Finding {
  const advice = `${name} is never imported: remove the export, or add it to the entry point`;
  return { path: module.path, line, rule: 'dead export', advice };
}
