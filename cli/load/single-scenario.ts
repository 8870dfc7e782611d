/** Loads one bundled scenario without the others. The build bundles each one with only the models that it uses. */
import { existsSync, readFileSync } from 'node:fs';
import type { Scenario } from '../../sim/index.ts';
import { scenarioStems } from '../../harness/host/package-paths.ts';

/** The folder in the build. It does not exist when running from source. */
const FOLDER = new URL('../scenarios/single/', import.meta.url);

/** Returns the built module that would define the named scenario, or undefined if there is none. */
export function singleModule(name: string): URL | undefined {
  if (!/^[a-z0-9-]+$/.test(name)) return undefined;
  return scenarioStems(name)
    .map((stem) => new URL(`${stem}.js`, FOLDER))
    .find((url) => existsSync(url));
}

let mains: Readonly<Record<string, string>> | undefined;

/**
 * Returns an id of the largest chunk of model code that the named scenario uses, or undefined if it has no built
 * module.
 */
export function mainModels(name: string): string | undefined {
  const file = singleModule(name);
  if (file === undefined) return undefined;
  mains ??= JSON.parse(readFileSync(new URL('main-models.json', FOLDER), 'utf8')) as Record<string, string>;
  return mains[file.href.slice(FOLDER.href.length)];
}

/** Returns the scenario with this name, or undefined if it has no built module. */
export async function singleScenario(name: string): Promise<Scenario | undefined> {
  const file = singleModule(name);
  if (file === undefined) return undefined;
  const { default: held } = (await import(file.href)) as { readonly default: Scenario | readonly Scenario[] };
  return [held].flat().find((scenario) => scenario.name === name);
}
