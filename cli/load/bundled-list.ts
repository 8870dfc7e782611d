/** Reads the list of bundled scenarios that the build writes, so that listing loads neither the models nor the engine. */
import { existsSync, readFileSync } from 'node:fs';
import type { ListedScenario } from './scenario-list.ts';

/** The file exists only in a build. When running from source, the scenarios are loaded instead. */
const WRITTEN = new URL('../scenarios/list.json', import.meta.url);

/** Returns the bundled scenarios, with the variants of each design grouped together. */
export async function bundledList(): Promise<readonly (readonly ListedScenario[])[]> {
  if (existsSync(WRITTEN)) return JSON.parse(readFileSync(WRITTEN, 'utf8')) as ListedScenario[][];
  return (await import('./scenario-list.ts')).bundledList();
}
