/**
 * Finds the faults that make a request arrive after its timeout, its retry and a later request.
 *
 * No fault selects one message, so each of these lasts an instant. A delay at the moment of sending postpones an actor's
 * request. TCP would repeat a program's request meanwhile, so a partition drops each copy at the moment of its arrival.
 * Each attempt takes one pilot run, which ends when the request arrives.
 */
import type { Micros } from '../../base/time.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import type { LiveFaults } from '../../faults/inject/live-faults.ts';
import { pilotRun, type Pilot } from '../../run/pilot.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { NodeStep, StepCall } from '../../world/recording/steps.ts';
import type { Occurrence } from './observed-calls.ts';
import type { Trial } from '../trials/trial.ts';

/** The number of requests of the same name that should be handled first: a retry and a later request. */
const ENOUGH = 2;
/** Each attempt roughly doubles the delay. */
const MAX_ATTEMPTS = 8;

class Arrival implements Pilot {
  readonly until = Infinity;
  isDone = false;
  at: Micros | undefined;
  /** The requests that were sent after the timeout and got a response before the arrival, and those of the same name. */
  overtaking = 0;
  alike = 0;
  readonly faults: FaultSchedule;
  private readonly request: Occurrence;
  private readonly timedOutAt: Micros;
  private readonly later = new Set<StepCall>();
  private call: StepCall | undefined;

  constructor(request: Occurrence, timedOutAt: Micros, faults: FaultSchedule) {
    this.request = request;
    this.timedOutAt = timedOutAt;
    this.faults = faults;
  }

  begin(live: LiveFaults): void {
    for (const fault of this.faults) live.add(fault);
  }

  step({ at, node, actions }: NodeStep): void {
    const { caller, callee, sentAt, content, name: own } = this.request;
    for (const { verb, name, peer, call, body } of actions) {
      if (call === undefined || this.isDone) continue;
      if (verb === 'sends' && node.id === caller.id && peer?.id === callee.id) {
        if (at === sentAt && name === own && body === content) this.call ??= call;
        else if (at >= this.timedOutAt) this.later.add(call);
      } else if (verb === 'receives' && call === this.call) {
        this.at = at;
        this.isDone = true;
      } else if ((verb === 'replies' || verb === 'rejects') && this.later.delete(call)) {
        this.overtaking++;
        if (name === own) this.alike++;
      }
    }
  }
}

export interface Postponement {
  readonly request: Occurrence;
  readonly timedOutAt: Micros;
  /** The faults of the first attempt. */
  readonly faults: readonly Fault[];
  /** Returns faults with which the request arrives later than at `arrival`, if the limits allow any. */
  readonly extend: (faults: readonly Fault[], arrival: Micros) => readonly Fault[] | undefined;
}

export interface LateRequest {
  readonly faults: FaultSchedule;
  readonly delay: Micros;
  /** The number of later requests that the callee handles first. */
  readonly overtaking: number;
}

/** Returns the shortest delay with the most requests ahead of this one, or undefined if none overtakes it. */
export function postpone(
  scenario: Scenario,
  run: Pick<Trial, 'seed' | 'params'>,
  { request, timedOutAt, faults: first, extend }: Postponement,
): LateRequest | undefined {
  let best: LateRequest | undefined;
  let faults: readonly Fault[] | undefined = first;
  let previous = request.sentAt;
  for (let attempt = 0; attempt < MAX_ATTEMPTS && faults !== undefined; attempt++) {
    const pilot: Arrival = new Arrival(request, timedOutAt, schedule(faults));
    pilotRun(scenario, run, pilot);
    const { at, overtaking, alike } = pilot;
    if (at === undefined || at <= previous) break;
    if (overtaking > (best?.overtaking ?? 0)) best = { faults: pilot.faults, delay: at - request.sentAt, overtaking };
    if (alike >= ENOUGH) break;
    faults = extend(faults, at);
    previous = at;
  }
  return best;
}
