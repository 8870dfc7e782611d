/**
 * Builds the scripts that let an HTML report rerun its scenario: the shared simulator core, which
 * scripts/build-page.mjs builds, and the scenario's own code, which is bundled here. A user's scenario is taken from
 * the code that was loaded, even if its file has changed since.
 */
import { fileURLToPath } from 'node:url';
import { scenarioFile } from '../../harness/host/package-paths.ts';
import { usesAsyncNodes } from '../load/entry-points.ts';
import { type LoadedScenario, hasPrograms } from '../../harness/load/loaded-scenario.ts';
import { bundleForPages } from './scenario-bundle.ts';
import { singleModule } from '../load/single-scenario.ts';

/**
 * Prefers the built module of a bundled scenario: it is the code that ran, and it bundles in a third of the time of the
 * sources.
 */
function fileOf({ scenario: { name } }: LoadedScenario): string {
  const built = singleModule(name);
  return built === undefined ? scenarioFile(name) : fileURLToPath(built);
}

/** A browser cannot run promise jobs on demand, as async nodes require. */
const hasAsyncNodes = ({ bundle, scenario }: LoadedScenario): boolean =>
  bundle === undefined ? scenario.tags?.includes('async nodes') === true : usesAsyncNodes(bundle);

const keyOf = (one: LoadedScenario): string => one.bundle ?? fileOf(one);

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
  const wanted = loaded.filter((one) => !hasAsyncNodes(one));
  // Variants of one scenario share a file, and therefore a script.
  const ours = new Map(
    wanted.filter(({ bundle }) => bundle === undefined).map((one) => [keyOf(one), { file: fileOf(one) }]),
  );
  // Programs always need Node, which the bundler would only report after reading all their runtime.
  const own = [...new Set(wanted.flatMap(({ bundle }) => bundle ?? []))].filter((code) => !hasPrograms(code));
  const parts = new Map<string, string>();
  await Promise.all([
    // Bundling them together is much faster than bundling each one.
    bundleForPages([...ours.values()]).then((scripts) =>
      [...ours.keys()].forEach((key, i) => parts.set(key, scripts[i] as string)),
    ),
    ...own.map((code) =>
      bundleForPages([{ code }]).then(
        ([script = '']) => parts.set(code, script),
        () => undefined,
      ),
    ),
  ]);
  return loaded.map((one) => {
    const part = parts.get(keyOf(one));
    return part === undefined || hasAsyncNodes(one) ? one : { ...one, pageScript: part };
  });
}
