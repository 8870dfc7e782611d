/** Makes a prediction for the command line: loads custom components and shows progress. */
import { resolve } from 'node:path';
import type { Design } from '../../design/core/design.ts';
import type { CustomComponent } from '../../design/index.ts';
import { predict, type Question } from '../../learn/predict/index.ts';
import type { Prediction } from '../../learn/predict/prediction.ts';
import { importFile } from '../load/load-scenario.ts';
import { moduleFile } from '../load/yaml-designs.ts';
import { simulator } from './simulator.ts';
import type { JobContext } from '../host/job-context.ts';
import { simulate } from '../host/simulate.ts';

/** The paths under `uses` are relative to `folder`. */
export async function runPrediction(
  design: Design,
  { folder, question }: { readonly folder: string; readonly question: Question },
  { progress, watch }: JobContext,
): Promise<Prediction> {
  const custom: Record<string, CustomComponent> = {};
  for (const [name, file] of Object.entries(design.uses))
    custom[name] = (await importFile(moduleFile(folder, file) ?? resolve(folder, file))) as CustomComponent;
  const measure = simulator(custom, watch);
  let runs = 0;
  return simulate(() =>
    predict(design, question, (one, seed) => {
      progress?.(`  simulating run ${++runs}`);
      return measure(one, seed);
    }),
  );
}
