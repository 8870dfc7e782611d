/** One bundled scenario without the others: the build has put each beside the models that it uses. */
import { existsSync } from 'node:fs';
import type { Scenario } from '../sim/index.ts';
import { scenarioStems } from './in-package.ts';

/** Beside what was built. Sources that run as they are have none. */
const FOLDER = new URL('../scenarios/single/', import.meta.url);

/** The built module that would hold a scenario of that name. Undefined: there is none, or nothing was built. */
export function singleModule(name: string): URL | undefined {
  if (!/^[a-z0-9-]+$/.test(name)) return undefined;
  return scenarioStems(name)
    .map((stem) => new URL(`${stem}.js`, FOLDER))
    .find((url) => existsSync(url));
}

/** Undefined: there is none of that name, or nothing was built. */
export async function singleScenario(name: string): Promise<Scenario | undefined> {
  const file = singleModule(name);
  if (file === undefined) return undefined;
  const { default: held } = (await import(file.href)) as { readonly default: Scenario | readonly Scenario[] };
  return [held].flat().find((scenario) => scenario.name === name);
}
