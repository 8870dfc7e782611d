/** One bundled scenario without the others: the build has put each beside the models that it uses. */
import { existsSync, readFileSync } from 'node:fs';
import type { Scenario } from '../../sim/index.ts';
import { scenarioStems } from '../host/package-paths.ts';

/** Beside what was built. Sources that run as they are have none. */
const FOLDER = new URL('../scenarios/single/', import.meta.url);

/** The built module that would hold a scenario of that name. Undefined: there is none, or nothing was built. */
export function singleModule(name: string): URL | undefined {
  if (!/^[a-z0-9-]+$/.test(name)) return undefined;
  return scenarioStems(name)
    .map((stem) => new URL(`${stem}.js`, FOLDER))
    .find((url) => existsSync(url));
}

let mains: Readonly<Record<string, string>> | undefined;

/** A word for the largest piece of the models that a scenario of that name uses. Undefined: there is none, or nothing was built. */
export function mainModels(name: string): string | undefined {
  const file = singleModule(name);
  if (file === undefined) return undefined;
  mains ??= JSON.parse(readFileSync(new URL('main-models.json', FOLDER), 'utf8')) as Record<string, string>;
  return mains[file.href.slice(FOLDER.href.length)];
}

/** Undefined: there is none of that name, or nothing was built. */
export async function singleScenario(name: string): Promise<Scenario | undefined> {
  const file = singleModule(name);
  if (file === undefined) return undefined;
  const { default: held } = (await import(file.href)) as { readonly default: Scenario | readonly Scenario[] };
  return [held].flat().find((scenario) => scenario.name === name);
}
