/**
 * Builds the scripts that let an HTML report rerun its scenario: the shared simulator core, which
 * scripts/build-page.mjs builds, and the scenario's own code, which is bundled here. A user's scenario is taken from
 * the code that was loaded, even if its file has changed since.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { inPackage, scenarioFile } from '../host/package-paths.ts';
import { hasPrograms } from '../load/entry-points.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { bundleForPages } from './scenario-bundle.ts';
import { singleModule } from '../load/single-scenario.ts';

let shared: string | undefined;
/** Returns the simulator core that every report includes. It runs before the scenario's script. */
export const sharedEngine = (): string => (shared ??= readFileSync(inPackage('dist/page/engine.js'), 'utf8'));

/**
 * Prefers the built module of a bundled scenario: it is the code that ran, and it bundles in a third of the time of the
 * sources.
 */
function fileOf({ scenario: { name } }: LoadedScenario): string {
  const built = singleModule(name);
  return built === undefined ? scenarioFile(name) : fileURLToPath(built);
}

/** Returns the scenario with the script for its reports. */
export async function withPageEngine(one: LoadedScenario): Promise<LoadedScenario> {
  const [withEngine = one] = await withPageEngines([one]);
  return withEngine;
}

/**
 * Returns the scenarios with the scripts for their reports. A scenario that uses Node-only APIs gets no script, and its
 * report says that it cannot be rerun.
 */
export async function withPageEngines(loaded: readonly LoadedScenario[]): Promise<LoadedScenario[]> {
  // Variants of one scenario share a file, and therefore a script.
  const ours = [...new Set(loaded.filter(({ bundle }) => bundle === undefined).map(fileOf))];
  // Programs always need Node, which the bundler would only report after reading all their runtime.
  const own = [...new Set(loaded.flatMap(({ bundle }) => bundle ?? []))].filter((code) => !hasPrograms(code));
  const parts = new Map<string, string>();
  await Promise.all([
    // Bundling them together is much faster than bundling each one.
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
