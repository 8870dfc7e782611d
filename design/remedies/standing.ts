/** Orders changes as an engineer would: first those that remove the cause of a failure, and last those that only absorb it. */
import type { Design } from '../core/design.ts';
import { FOREVER } from '../core/special-values.ts';
import type { Component } from '../framework/component-type.ts';
import { typedComponents } from '../language/topology.ts';
import type { Symptom } from './decision.ts';
import { isNodeOf, type TrialMetrics } from './trial-metrics.ts';
import type { Option } from './options.ts';
import { decidedFields, type DecidedField } from './owners.ts';

/** A lower standing is better. */
export const STANDING = {
  missingTimeout: 0,
  /** A budget, a backoff or fewer retries for a call that feeds an overload. */
  retryControl: 0.5,
  /** A mechanism against a symptom of this run, or a policy for one specific hazard. */
  safeguard: 1,
  /** A tighter limit against a symptom of this run, or the instances that make up for a lost one. */
  tightened: 1.5,
  /** Load shedding, which treats an overload but not its cause, or a tighter limit for one specific hazard. */
  mitigation: 2,
  /** More of a resource, or more time for one specific hazard. */
  slack: 2.5,
  /** A mechanism against a symptom that this run lacks, so that it helps by accident. */
  incidental: 3,
  /** Longer timeouts and more retries. */
  patience: 3.5,
  capacity: 4,
  /** Patience during an overload, which only lengthens the queues. */
  queueing: 4.5,
  contract: 5,
  /** A larger number that a longer fault defeats. */
  outlasting: 6,
} as const;

/** The symptoms of a failed run, by the fields that they concern. */
export class Diagnosis {
  readonly #components: ReadonlyMap<string, Component>;
  readonly #metrics: TrialMetrics;
  /** The components that wait for a dependency without a timeout. */
  readonly #unbounded: ReadonlySet<string>;

  constructor(design: Design, metrics: TrialMetrics) {
    this.#components = new Map(typedComponents(design).map((one) => [one.name, one]));
    this.#metrics = metrics;
    const missing = decidedFields(design).filter(
      ({ decision, value }) => decision.isTimeout && Number(value) >= FOREVER,
    );
    this.#unbounded = new Set(missing.map(({ address }) => address.part));
  }

  /** Returns the components on which a field acts: the callee of a call or its own component, and their backends. */
  #targetsOf({ address: { part, to } }: DecidedField): readonly string[] {
    const found = new Set([to ?? part]);
    for (const name of found) {
      const one = this.#components.get(name);
      if (one?.type.picksOneCallee === true) for (const call of one.calls) found.add(call.to);
    }
    return [...found];
  }

  /** Returns these components and all that they call, directly or not. */
  #withDependencies(names: readonly string[]): readonly Component[] {
    const found = new Set(names);
    for (const name of found) for (const { to } of this.#components.get(name)?.calls ?? []) found.add(to);
    return [...found].flatMap((name) => this.#components.get(name) ?? []);
  }

  #has(decided: DecidedField, symptom: Symptom): boolean {
    const { failing, slowed, overloaded } = this.#metrics;
    const targets = this.#targetsOf(decided);
    const isAmong = (nodes: readonly string[], names = targets): boolean =>
      names.some((name) => nodes.some((node) => isNodeOf(node, name)));
    switch (symptom) {
      case 'failure':
        return isAmong(failing) || targets.some((name) => Boolean(this.#components.get(name)?.values['error rate']));
      case 'slowness':
        return isAmong(slowed);
      case 'overload':
        return isAmong(overloaded);
      case 'retry storm':
        return isAmong(
          overloaded,
          this.#withDependencies(targets).map(({ name }) => name),
        );
    }
  }

  /** Returns the first symptom of the run that a field is meant for. */
  symptomFor(decided: DecidedField): Symptom | undefined {
    return decided.decision.answers?.find((symptom) => this.#has(decided, symptom));
  }

  #isOfClient({ address }: DecidedField): boolean {
    return this.#components.get(address.part)?.type.clients !== undefined;
  }

  /** Returns whether a change makes callers wait longer while a request behind them can wait forever. */
  hidesHang(decided: DecidedField, { move }: Option): boolean {
    const { waits, isTimeout } = decided.decision;
    const addsClientRetries = move === 'add' && !isTimeout && this.#isOfClient(decided);
    if (!waits || (move !== 'loosen' && !addsClientRetries)) return false;
    return this.#withDependencies(this.#targetsOf(decided)).some(({ name }) => this.#unbounded.has(name));
  }

  /** Returns whether the instances that a fault has left are too few for the load. */
  #lacksRedundancy(decided: DecidedField): boolean {
    const { failing, overloaded } = this.#metrics;
    return (
      decided.field.name === 'instances' &&
      [failing, overloaded].every((nodes) => nodes.some((node) => isNodeOf(node, decided.address.part)))
    );
  }

  /** Returns whether a timeout is off, or is left to the default in the call of a service to a faulty dependency. */
  #lacksTimeout(decided: DecidedField): boolean {
    const { address, value, isWritten } = decided;
    const isDependency = address.to !== undefined && !this.#isOfClient(decided);
    return Number(value) >= FOREVER || (isDependency && !isWritten && this.symptomFor(decided) !== undefined);
  }

  standingOf(decided: DecidedField, { kind, move }: Option): number {
    const { answers, isTimeout } = decided.decision;
    if (kind === 'capacity' && this.#lacksRedundancy(decided)) return STANDING.tightened;
    if (kind === 'capacity' || kind === 'contract') return STANDING[kind];
    if (move === 'loosen' && answers === undefined) return STANDING.slack;
    if (move === 'loosen') return this.#metrics.overloaded.length > 0 ? STANDING.queueing : STANDING.patience;
    if (isTimeout && move === 'add' && this.#lacksTimeout(decided)) return STANDING.missingTimeout;
    if (answers === undefined) return move === 'add' ? STANDING.safeguard : STANDING.mitigation;
    const symptom = this.symptomFor(decided);
    if (symptom === undefined) return STANDING.incidental;
    if (symptom === 'retry storm') return STANDING.retryControl;
    if (symptom === 'overload') return STANDING.mitigation;
    return move === 'add' && !isTimeout ? STANDING.safeguard : STANDING.tightened;
  }
}
