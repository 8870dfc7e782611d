/** The worker that handles a report's requests, one at a time. It is bundled with one scenario. */
import {
  livenessStart,
  parseSchedule,
  reproOf,
  wilson,
  type RunResult,
  type Scenario,
  type TraceData,
} from '../../../sim/index.ts';
import { hasFaults, withFaultSwitched } from '../../views/plan-edits.ts';
import { firstDifference } from '../../../explain/facts/first-difference.ts';
import { StateHistory } from '../../views/state-history.ts';
import { checkOutcome, execute, outcomeOf, ownFaults, displayDataOf } from './execution.ts';
import { pastChanges, statesAt, trackOf } from './states-at.ts';
import type { EngineResponse, EngineRequest, RequestName, Envelope, ParamForm, Reply, RunKind } from './messages.ts';

/** The worker's end of the message channel. */
export interface Port {
  onmessage: ((event: { readonly data: Envelope }) => void) | null;
  postMessage(reply: Reply): void;
}

/**
 * Starts handling requests. `exported` holds the exports of the scenario's module, which are scenarios or arrays of
 * scenarios.
 */
export function serve(exported: readonly unknown[], port: Port): void {
  const desk = new RequestHandler(exported.flat().filter(isScenario));
  port.onmessage = ({ data: { id, ask } }) => {
    try {
      port.postMessage({ id, answer: desk.answer(ask) });
    } catch (error) {
      port.postMessage({ id, error: error instanceof Error ? error.message : String(error) });
    }
  };
}

const isScenario = (value: unknown): value is Scenario =>
  typeof value === 'object' && value !== null && typeof (value as Partial<Scenario>).build === 'function';

interface Tally {
  readonly runs: number;
  readonly violated: number;
}

const NOTHING: Tally = { runs: 0, violated: 0 };

class RequestHandler {
  private readonly scenarios: readonly Scenario[];
  private readonly kept = new Map<RunKind, RunResult>();
  private readonly futures = new Map<number, Tally>();
  private readonly histories = new Map<RunKind, StateHistory>();

  constructor(scenarios: readonly Scenario[]) {
    this.scenarios = scenarios;
  }

  answer(ask: EngineRequest): EngineResponse<RequestName> {
    switch (ask.name) {
      case 'describe':
        return { params: this.forms(this.scenario(ask.scenario)) };
      case 'schedule':
        return this.schedule(ask);
      case 'run':
        return this.run(ask);
      case 'compare':
        return this.compare();
      case 'judge':
        return this.evaluate(ask);
      case 'future':
        return this.future(ask);
      case 'states':
        return this.states(ask);
      case 'writer':
        return this.writer(ask);
      case 'past':
        return this.past(ask);
      case 'track':
        return this.track(ask);
    }
  }

  private schedule({ plan, params }: EngineRequest<'schedule'>): EngineResponse<'schedule'> {
    const scenario = this.scenario(plan.scenario);
    const isOwn = hasFaults(plan, ownFaults(scenario, plan.params));
    return { schedule: isOwn ? ownFaults(scenario, params) : plan.schedule };
  }

  private run({ which, plan, record, show, steps, leadingCheck }: EngineRequest<'run'>): EngineResponse<'run'> {
    const began = performance.now();
    const executed = execute(this.scenario(plan.scenario), plan, { record, traffic: { latency: true } });
    const result = { ...executed, ...(leadingCheck !== undefined && { leadingCheck }) };
    const outcome = outcomeOf(result, performance.now() - began);
    this.kept.set(which, result);
    this.histories.delete(which);
    return {
      outcome,
      repro: reproOf(result),
      ...(show ? { shown: displayDataOf({ ...result, ...(steps && { steps }) }) } : {}),
    };
  }

  private compare(): EngineResponse<'compare'> {
    const first = this.kept.get('recorded')?.trace;
    const second = this.kept.get('changed')?.trace;
    const divergence = first === undefined || second === undefined ? undefined : firstDifference(first, second);
    return divergence === undefined ? {} : { divergence };
  }

  private evaluate({ plan, property, without }: EngineRequest<'judge'>): EngineResponse<'judge'> {
    const less = withFaultSwitched(plan, plan, without, false);
    const scenario = this.scenario(plan.scenario);
    // As in a search, require liveness from the same time as in the original run. Otherwise a harmless fault would look
    // necessary just because it ends last.
    const { seed, params, schedule, owedFrom } = plan;
    const evaluation = livenessStart(scenario, {
      seed,
      params,
      faults: parseSchedule(schedule),
      ...(owedFrom === undefined ? {} : { owedFrom }),
    });
    return { became: checkOutcome(scenario, less, property, evaluation) };
  }

  private future({ plan, property, at, salt }: EngineRequest<'future'>): EngineResponse<'future'> {
    const scenario = this.scenario(plan.scenario);
    const { runs, violated } = salt === 1 ? NOTHING : (this.futures.get(at) ?? NOTHING);
    const hit = checkOutcome(scenario, plan, property, { redraw: { at, salt } }) === 'still fails';
    const tally = { runs: runs + 1, violated: violated + Number(hit) };
    this.futures.set(at, tally);
    return { point: { at, ...tally, ...wilson(tally.violated, tally.runs) } };
  }

  private states({ which, ...cursor }: EngineRequest<'states'>): EngineResponse<'states'> {
    const trace = this.kept.get(which)?.trace;
    if (trace === undefined) return { states: [], changes: [], changedBy: 0 };
    return statesAt(this.historyOf(which, trace), trace, cursor);
  }

  private writer({ which, node, path, row }: EngineRequest<'writer'>): EngineResponse<'writer'> {
    const trace = this.kept.get(which)?.trace;
    return { row: trace ? this.historyOf(which, trace).lastWrite(trace.nodes.indexOf(node), path, row) : 0 };
  }

  private past(ask: EngineRequest<'past'>): EngineResponse<'past'> {
    const trace = this.kept.get(ask.which)?.trace;
    return trace === undefined ? { events: [], earlier: 0 } : pastChanges(this.historyOf(ask.which, trace), trace, ask);
  }

  private track({ which, node, field }: EngineRequest<'track'>): EngineResponse<'track'> {
    const trace = this.kept.get(which)?.trace;
    return trace === undefined ? { points: [] } : trackOf(this.historyOf(which, trace), trace, node, field);
  }

  private historyOf(which: RunKind, trace: TraceData): StateHistory {
    return this.histories.getOrInsertComputed(which, () => new StateHistory(trace));
  }

  private scenario(name: string): Scenario {
    const found = this.scenarios.find((one) => one.name === name);
    if (found === undefined) throw new Error(`this report does not include the scenario ${name}`);
    return found;
  }

  private forms({ params }: Scenario): ParamForm[] {
    return Object.entries(params).map(([name, { kind, doc, choices }]) => ({
      name,
      kind,
      doc,
      ...(choices === undefined ? {} : { choices: choices.map(String) }),
    }));
  }
}
