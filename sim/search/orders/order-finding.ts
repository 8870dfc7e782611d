/** A violation caused by an event order, shrunk to a minimal set of deviations, with a description and a repro. */
import type { ViolationIdentity } from '../../base/violation-identity.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Repro } from '../../run/repro.ts';
import { reproOf } from '../../run/repro.ts';
import type { Scenario } from '../../run/scenario.ts';
import { replayOrder, type Alternative, type ChosenOrder, type Director } from '../../world/directed/director.ts';
import { ddmin } from '../shrinking/ddmin.ts';
import { answerOf, type OracleOptions } from '../trials/oracle.ts';
import { classifyViolation, violationKind } from '../trials/violation-kind.ts';
import { attempt, type Attempt, type ErrorText, type Trial } from '../trials/trial.ts';
import { abortedResult, classifyError } from '../../run/aborted-run.ts';

/** A violation that an exploration of event orders found. */
export interface OrderFinding {
  /** The name of the violated check. */
  readonly property: string;
  /** A one-sentence description of the violation. */
  readonly message: string;
  /** The kind of violation as fields. Files from before 0.6.0 lack it. */
  readonly violation?: ViolationIdentity | undefined;
  /** The time of the violation, in µs. Absent if the run ended with an error. */
  readonly at?: number;
  /** The index of the first run that violated the check. `count` is the number of such runs. */
  readonly run: number;
  readonly count: number;
  /** The failing order with the fewest deviations found. */
  readonly order: ChosenOrder;
  /** One line for each deviation, naming the chosen event and the event that it overtook, or the value of a draw. */
  readonly deviations: readonly string[];
  /** The repro of the shrunk run. Absent if it ends with an error other than an actor's exception. */
  readonly repro?: Repro;
}

/** Wraps a director and records its decisions. */
export class DecisionRecorder implements Director {
  private readonly director: Director;
  readonly taken: number[] = [];
  readonly deviations: string[] = [];
  /** The random streams with a draw that the seed determined. */
  readonly fixed = new Set<string>();
  chains = 0;

  constructor(director: Director) {
    this.director = director;
  }

  get rules(): Director['rules'] {
    return this.director.rules;
  }

  choose: Director['choose'] = (alternatives, position) => {
    const index = this.director.choose(alternatives, position);
    this.taken.push(index);
    this.chains = Math.max(this.chains, position.chains);
    const chosen = alternatives[index];
    if (index > 0 && chosen !== undefined) this.deviations.push(deviationText(chosen, alternatives[0] as Alternative));
    return index;
  };

  fixedBySeed(stream: string): void {
    this.fixed.add(stream);
  }

  get order(): ChosenOrder {
    return { ...this.rules, taken: this.taken.slice(0, this.taken.findLastIndex((index) => index > 0) + 1) };
  }
}

function deviationText(chosen: Alternative, first: Alternative): string {
  if (chosen.act === 'draw') return chosen.text();
  if (chosen.act === 'drop') return `${chosen.text()} (${chosen.event}) is lost`;
  const what = chosen.act === 'happen' ? 'comes' : 'comes twice, the first time';
  const instead = chosen.event === first.event ? '' : ` before ${first.text()} (${first.event})`;
  return `${chosen.text()} (${chosen.event}) ${what}${instead}`;
}

interface Evaluation extends Required<Pick<OracleOptions, 'property' | 'safetyOnly' | 'budget'>> {
  readonly stop: () => boolean;
  readonly errorText: ErrorText;
}

interface Example {
  readonly order: ChosenOrder;
  readonly deviations: readonly string[];
  readonly outcome: Attempt;
}

/** Replays an order. */
function again(scenario: Scenario, trial: Trial, order: ChosenOrder): Example {
  const recorder = new DecisionRecorder(replayOrder(order, { lenient: true }));
  const outcome = attempt(scenario, trial, { director: recorder });
  return { order: recorder.order, deviations: recorder.deviations, outcome };
}

/** Removes deviations by delta debugging while the check stays violated, and describes the result. */
export function describeOrder(
  scenario: Scenario,
  trial: Trial,
  found: ChosenOrder,
  run: number,
  { property, safetyOnly, budget, stop, errorText }: Evaluation,
): OrderFinding {
  let example = again(scenario, trial, found);
  const way = example.outcome.result && violationKind(example.outcome.result, property);
  let left = budget;
  const deviating = found.taken.flatMap((index, at) => (index > 0 ? [{ at, index }] : []));
  ddmin(deviating, (kept) => {
    if (left-- <= 0 || stop()) return false;
    const taken = found.taken.map((_, at) => kept.find((one) => one.at === at)?.index ?? 0);
    const shorter = again(scenario, trial, { ...found, taken });
    const fails = answerOf(shorter.outcome, property, safetyOnly, way) === 'same';
    if (fails && shorter.deviations.length <= example.deviations.length) example = shorter;
    return fails;
  });
  const { order, deviations, outcome } = example;
  const { result, thrown } = outcome;
  const shown = result ?? abortedResult(thrown);
  const verdict = result?.verdicts.find((one) => isCheckNamed(one, property));
  return {
    property,
    message: verdict?.message ?? (thrown && errorText(thrown)) ?? property,
    ...(verdict?.witness === undefined ? {} : { at: verdict.witness.at }),
    violation: result ? classifyViolation(result, property).violation : thrown && classifyError(thrown),
    run,
    count: 1,
    order,
    deviations,
    ...(shown && { repro: reproOf(shown) }),
  };
}
