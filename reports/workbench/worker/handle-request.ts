/**
 * Handles one request: parses the design, and runs it or searches it for faults. To cancel a request, terminate the
 * worker.
 */
import type { Design } from '../../../design/core/design.ts';
import { designSchema, scenarioOf } from '../../../design/index.ts';
import { parseDesign } from '../../../design/parse.ts';
import { ConfigError } from '../../../sim/index.ts';
import { headerOf } from '../design-header.ts';
import type { WorkerRequest, WorkerMessage } from '../messages.ts';
import { controlsOf } from './controls.ts';
import { searchRemedies } from './remedies.ts';
import { sketchOf } from './sketch.ts';
import { searchFaults } from './search.ts';
import { outcomeOf } from './observe.ts';
import { choicesOf, type Choice } from './variants.ts';

type Respond = (message: WorkerMessage) => void;

export function handleRequest(request: WorkerRequest, respond: Respond): void {
  try {
    if (request.kind === 'schema') return respond({ kind: 'schema', schema: designSchema() });
    const { text, name } = request.document;
    const { design, problems, warnings } = parseDesign(text, name);
    const choices = choicesOf(design, headerOf(text).fix);
    const own = Object.keys(design.uses);
    if (request.kind === 'run') {
      const sketch = problems.length > 0 ? undefined : sketchOf(design);
      const controls = problems.length > 0 ? [] : controlsOf(text, design);
      respond({ kind: 'read', design, problems, warnings, variants: choices.length, sketch, controls });
    }
    if (problems.length > 0) return;
    if (own.length > 0) throw new Error(`custom components run only on the command line: ${own.join(', ')}`);
    if (request.kind === 'hunt') searchFaults(scenarioOf(design), request.runs, respond);
    else if (request.kind === 'remedies') searchRemedies(text, design, respond);
    else runChoices(design, choices, respond);
  } catch (error) {
    respond({ kind: 'failed', message: error instanceof Error ? error.message : String(error) });
  } finally {
    respond({ kind: 'done' });
  }
}

function runChoices(design: Design, choices: readonly Choice[], respond: Respond): void {
  const scenario = scenarioOf(design);
  for (const [variant, choice] of choices.entries()) {
    const report = (fraction: number): void => respond({ kind: 'progress', variant, fraction });
    try {
      respond({ kind: 'outcome', outcome: outcomeOf(scenario, choice, report) });
    } catch (error) {
      // The parser does not check the comment with the fix, which an edit may have made invalid.
      if (choice.isFix !== true || !(error instanceof ConfigError)) throw error;
      respond({ kind: 'invalid fix', message: error.message });
    }
  }
}
