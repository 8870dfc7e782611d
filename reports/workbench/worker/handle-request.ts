/**
 * Handles one request: parses the design, and runs it or searches it for faults. To cancel a request, terminate the
 * worker.
 */
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import type { WorkerRequest, WorkerMessage } from '../messages.ts';
import { searchFaults } from './search.ts';
import { outcomeOf } from './observe.ts';
import { choicesOf } from './variants.ts';

export function handleRequest(ask: WorkerRequest, tell: (told: WorkerMessage) => void): void {
  const { text, name } = ask.document;
  try {
    const { design, problems } = parseDesign(text, name);
    const choices = choicesOf(design);
    const own = Object.keys(design.uses);
    if (ask.kind === 'run') tell({ kind: 'read', design, problems, variants: choices.length });
    if (problems.length > 0) return;
    if (own.length > 0) throw new Error(`custom components run only on the command line: ${own.join(', ')}`);
    const scenario = scenarioOf(design);
    if (ask.kind === 'hunt') searchFaults(scenario, design, ask.runs, tell);
    else for (const choice of choices) tell({ kind: 'outcome', outcome: outcomeOf(scenario, design, choice) });
  } catch (error) {
    tell({ kind: 'failed', message: error instanceof Error ? error.message : String(error) });
  } finally {
    tell({ kind: 'done' });
  }
}
