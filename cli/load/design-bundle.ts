/**
 * The bundle of a YAML design without custom components. Such a design is only data, so it needs neither esbuild nor a
 * temporary module, and loads only the models that designs use. The bundle is still a valid module, for HTML reports.
 */
import type { Design } from '../../design/core/design.ts';
import type * as DesignBuilder from '../../design/scenario.ts';
import type { Scenario } from '../../sim/index.ts';
import { ENTRY_POINTS, type EntryPoint } from './entry-points.ts';

const { url } = ENTRY_POINTS.find(({ name }) => name === 'orrery/design') as EntryPoint;
const PREFIX = `import { scenarioOf } from ${JSON.stringify(url)};\nexport default scenarioOf(`;
const SUFFIX = ', {});\n';

export const designBundle = (design: Design): string => PREFIX + JSON.stringify(design) + SUFFIX;

/** Returns the design in a bundle as JSON, or undefined if `designBundle` did not create the bundle. */
export const designJsonIn = (bundle: string): string | undefined =>
  bundle.startsWith(PREFIX) ? bundle.slice(PREFIX.length, -SUFFIX.length) : undefined;

/** Loads the code that builds designs. It is imported lazily, because most commands read no design. */
export const loadDesignBuilder = (): Promise<typeof DesignBuilder> => import('../../design/scenario.ts');

export async function scenarioOfJson(json: string): Promise<Scenario> {
  const { scenarioOf } = await loadDesignBuilder();
  return scenarioOf(JSON.parse(json) as Design, {});
}
