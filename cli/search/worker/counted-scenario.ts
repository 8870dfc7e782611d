/** Loads the scenario of a search worker so that its lines are counted. */
import { dirname } from 'node:path';
import { LineCounter } from '../../../harness/lines/line-counter.ts';
import { splitInlineMap } from '../../../harness/lines/mapped-code.ts';
import { hasPrograms } from '../../../harness/load/loaded-scenario.ts';
import { COUNTER, instrumentNodeFiles } from '../../../sim/async/node-file.ts';
import type { Scenario } from '../../../sim/index.ts';
import { bundler } from '../../load/bundler.ts';
import { loadWorkerScenario, type ScenarioSource } from '../../load/worker-scenario.ts';

/** The global through which the bundle gets its counter. It exists only while the bundle loads. */
const KEY = 'orrery.count';

/** Bundled scenarios, designs without code, and programs have no counter. */
export async function loadCounted(given: ScenarioSource): Promise<{ scenario: Scenario; lines?: LineCounter }> {
  const { bundle = '', file = '' } = given.source ?? {};
  const parts = hasPrograms(bundle) ? undefined : splitInlineMap(bundle);
  instrumentNodeFiles(undefined);
  if (parts === undefined) return { scenario: await loadWorkerScenario(given) };
  const lines = new LineCounter(dirname(file), bundler);
  instrumentNodeFiles(lines);
  const { code, map } = lines.instrument(parts.code, parts.map, dirname(file));
  const declared = code.replace(
    /^(#!.*\n)?/,
    (hashbang) => `${hashbang}const ${COUNTER} = globalThis[Symbol.for('${KEY}')];`,
  );
  Reflect.set(globalThis, Symbol.for(KEY), lines.count);
  try {
    return { scenario: await loadWorkerScenario(given, parts.join(declared, map)), lines };
  } finally {
    Reflect.deleteProperty(globalThis, Symbol.for(KEY));
  }
}
