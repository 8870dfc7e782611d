/**
 * The simulator and one scenario as a script that a page carries: the part that every scenario needs, made by the build
 * (scripts/build-page.mjs), and what this one needs besides, bundled here. A user's own scenario is taken from
 * the very code that was loaded and not from what its file has become since.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { inPackage, scenarioFile } from '../host/package-paths.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { bundleForPages } from './scenario-bundle.ts';
import { singleModule } from '../load/single-scenario.ts';

let shared: string | undefined;
/** The part of the simulator that every page has, and that runs before a scenario's script. */
export const sharedEngine = (): string => (shared ??= readFileSync(inPackage('dist/page/engine.js'), 'utf8'));

/** A bundled scenario as it was built: that is what has run, and it is bundled in a third of the time that its sources take. */
function fileOf({ scenario: { name } }: LoadedScenario): string {
  const built = singleModule(name);
  return built === undefined ? scenarioFile(name) : fileURLToPath(built);
}

/** A scenario with the script for its pages. */
export async function withPageEngine(one: LoadedScenario): Promise<LoadedScenario> {
  const [equipped = one] = await withPageEngines([one]);
  return equipped;
}

/**
 * The scenarios with the script for their pages. Without one are those that reach for something which only Node has: their pages say
 * that they cannot run again.
 */
export async function withPageEngines(loaded: readonly LoadedScenario[]): Promise<LoadedScenario[]> {
  // Designs that answer one question have one file, and one script.
  const ours = [...new Set(loaded.filter(({ bundle }) => bundle === undefined).map(fileOf))];
  const own = [...new Set(loaded.flatMap(({ bundle }) => bundle ?? []))];
  const parts = new Map<string, string>();
  await Promise.all([
    // In one go, which takes much less than one after the other.
    bundleForPages(ours.map((file) => ({ file }))).then((scripts) =>
      scripts.forEach((script, i) => parts.set(ours[i] as string, script)),
    ),
    ...own.map((code) =>
      bundleForPages([{ code }]).then(
        ([script = '']) => parts.set(code, script),
        () => undefined,
      ),
    ),
  ]);
  return loaded.map((one) => {
    const part = parts.get(one.bundle ?? fileOf(one));
    return part === undefined ? one : { ...one, pageScript: part };
  });
}
