/** The bundled scenarios as the build has written them down: a list needs neither the models nor the engine. */
import { existsSync, readFileSync } from 'node:fs';
import type { ListedScenario } from './scenario-list.ts';

/** Beside what was built. Sources that run as they are have none, and ask the scenarios themselves. */
const WRITTEN = new URL('../scenarios/list.json', import.meta.url);

/** Designs that answer one question stand together. */
export async function bundledList(): Promise<readonly (readonly ListedScenario[])[]> {
  if (existsSync(WRITTEN)) return JSON.parse(readFileSync(WRITTEN, 'utf8')) as ListedScenario[][];
  return (await import('./scenario-list.ts')).bundledList();
}
