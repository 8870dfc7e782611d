/** Makes a prediction for the command line: loads custom components and shows progress. */
import { resolve } from 'node:path';
import type { Design } from '../../design/core/design.ts';
import type { CustomComponent } from '../../design/index.ts';
import { predict, type Question } from '../../learn/predict/index.ts';
import type { Prediction } from '../../learn/predict/prediction.ts';
import type { Terminal } from '../host/terminal.ts';
import { importFile } from '../load/load-scenario.ts';
import { moduleFile } from '../load/yaml-designs.ts';
import { simulator } from './simulator.ts';

/** The paths under `uses` are relative to `folder`. */
export async function runPrediction(
  design: Design,
  folder: string,
  question: Question,
  terminal: Terminal,
): Promise<Prediction> {
  const custom: Record<string, CustomComponent> = {};
  for (const [name, file] of Object.entries(design.uses))
    custom[name] = (await importFile(moduleFile(folder, file) ?? resolve(folder, file))) as CustomComponent;
  const simulate = simulator(custom);
  let runs = 0;
  try {
    return predict(design, question, (one, seed) => {
      terminal.live?.(`  simulating run ${++runs}`);
      return simulate(one, seed);
    });
  } finally {
    terminal.live?.('');
  }
}
