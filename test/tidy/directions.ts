/**
 * Rule: imports follow the layer order and use entry points, and each dependency is imported only where it is allowed.
 */
import type { Finding, Rule } from './finding.ts';
import type { Import, SourceModule } from './module.ts';
import {
  HELPERS,
  INTERNAL_ENTRY,
  isInside,
  isProduct,
  MAY_IMPORT,
  MAY_IMPORT_TYPES,
  NODE_FOLDERS,
  PACKAGES,
  folderOf,
  SIM_LAYERS,
} from './layers.ts';

export const directions: Rule = (modules) =>
  modules
    .filter((module) => isProduct(module.path))
    .flatMap((module) => [...placeOf(module), ...module.imports.flatMap((item) => check(module, item))]);

function placeOf(module: SourceModule): Finding[] {
  if (folderOf(module.path) !== 'sim' || layerOf(module.path) >= 0) return [];
  const advice = `is in no known folder of sim/: move it into one, or add its layer to SIM_LAYERS in test/tidy/layers.ts`;
  return [{ path: module.path, line: 1, rule: 'direction', advice }];
}

function check(module: SourceModule, item: Import): Finding[] {
  const advice =
    item.target === undefined ? packageAdvice(module.path, item) : targetAdvice(module.path, item.target, item);
  return advice === undefined ? [] : [{ path: module.path, line: item.line, rule: 'direction', advice }];
}

/** Returns the index of the file's layer, or −1 for an unknown folder. */
const layerOf = (path: string): number => SIM_LAYERS.findIndex((layer) => layer.includes(path.split('/')[1] ?? ''));

function targetAdvice(from: string, target: string, item: Import): string | undefined {
  const fromFolder = folderOf(from);
  const targetFolder = folderOf(target);
  if (fromFolder === 'sim' && targetFolder === 'sim') return insideSim(from, target);
  if (target === INTERNAL_ENTRY) {
    if (fromFolder === 'scenarios') return `imports ${target}: users copy scenarios, so use only public names`;
    return targetAdvice(from, 'sim/index.ts', item);
  }
  const isOtherService = fromFolder === 'services' && from.split('/')[1] !== target.split('/')[1];
  if (fromFolder === targetFolder && !isOtherService) return undefined;
  if (isInside(target, MAY_IMPORT[fromFolder] ?? [])) return undefined;
  if (HELPERS.includes(target) && MAY_IMPORT[fromFolder]?.length !== 0) return undefined;
  if (item.typeOnly && isInside(target, MAY_IMPORT_TYPES[fromFolder] ?? [])) return undefined;
  if (target.startsWith('sim/') && (MAY_IMPORT[fromFolder] ?? []).includes('sim/index.ts')) {
    return `imports ${target}: ${fromFolder}/ sees sim/ only through its entry point; import from sim/internal.ts`;
  }
  if (fromFolder === 'reports' && target.startsWith('sim/')) {
    return `imports values of ${target}: reports/ may use types of sim/ (import type), and values of sim/base/ and sim/metrics/ only`;
  }
  return `imports ${target}: ${fromFolder}/ may import ${(MAY_IMPORT[fromFolder] ?? []).join(', ') || 'nothing'} besides itself; move the shared piece down`;
}

function insideSim(from: string, target: string): string | undefined {
  const fromPart = from.split('/')[1];
  const targetPart = target.split('/')[1];
  const fromLayer = layerOf(from);
  const targetLayer = layerOf(target);
  if (fromPart === targetPart || fromLayer < 0 || targetLayer < 0 || targetLayer < fromLayer) return undefined;
  const relation = fromLayer === targetLayer ? 'a stranger on the same layer' : 'a higher layer';
  return `sim/${fromPart} imports ${target}, ${relation}: move the shared piece to a lower layer (SIM_LAYERS in test/tidy/layers.ts)`;
}

function packageAdvice(from: string, item: Import): string | undefined {
  const { specifier } = item;
  if (specifier.startsWith('node:')) {
    if (NODE_FOLDERS.includes(from.split('/')[0])) return undefined;
    // Async nodes get these modules at run time, so that the engine also loads in a browser.
    if (/^sim\/(async|web)\//.test(from) && item.typeOnly) return undefined;
    return `imports ${specifier}: only ${NODE_FOLDERS.join('/ and ')}/ touch the machine; pass the value in`;
  }
  const name = specifier.split('/')[0] ?? specifier;
  const allowed = PACKAGES[name];
  if (allowed === undefined) {
    return `imports the package ${specifier}: give the reason in docs/internals/architecture.md and add it to PACKAGES in test/tidy/layers.ts (Node's own modules are written node:…)`;
  }
  if (isInside(from, allowed)) return undefined;
  return `imports the package ${name}: only ${allowed.join(', ')} may (PACKAGES in test/tidy/layers.ts)`;
}
