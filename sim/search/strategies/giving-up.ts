/** Finds the time at which a caller gives up on a request, if its timeout is not known in advance. */
import type { Micros } from '../../base/time.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { pilotRun, type Pilot } from '../../run/pilot.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { LiveFaults } from '../../faults/inject/live-faults.ts';
import type { NodeStep, StepCall } from '../../world/recording/steps.ts';
import type { World } from '../../world/world.ts';
import type { Occurrence } from './observed-calls.ts';
import type { Trial } from '../trials/trial.ts';

class GivingUp implements Pilot {
  readonly until: Micros;
  isDone = false;
  at: Micros | undefined;
  private readonly request: Occurrence;
  private readonly partition: Fault;
  private call: StepCall | undefined;

  constructor(request: Occurrence, partition: Fault) {
    this.request = request;
    this.partition = partition;
    this.until = partition.at + (partition.for as Micros) - 1;
  }

  begin(live: LiveFaults, world: World): void {
    live.add(this.partition);
    // Closing a connection is not a step, and none may follow it.
    world.at(this.until, { fire: () => this.settle(this.call?.connection?.closedAt) });
  }

  step({ at, node, actions }: NodeStep): void {
    const { caller, callee, sentAt, content, isUnique } = this.request;
    this.settle(this.call?.connection?.closedAt);
    if (node.id !== caller.id || at < sentAt) return;
    const same = actions.find(
      ({ verb, peer, call, body }) => verb === 'sends' && peer?.id === callee.id && call && body === content,
    );
    if (at === sentAt) this.call ??= same?.call;
    else if (same !== undefined && isUnique) this.settle(at);
  }

  private settle(at: Micros | undefined): void {
    if (at === undefined || at <= this.partition.at) return;
    this.at ??= at;
    this.isDone = true;
  }
}

/**
 * Returns the first time during `partition` at which the caller closes the request's connection or repeats the request.
 * It takes one pilot run.
 */
export function givesUpAt(
  scenario: Scenario,
  run: Pick<Trial, 'seed' | 'params'>,
  request: Occurrence,
  partition: Fault,
): Micros | undefined {
  const pilot = new GivingUp(request, partition);
  pilotRun(scenario, run, pilot);
  return pilot.at;
}
