/** Describes the nodes, the faults and the output of a finished run for its result. */
import type { Fault } from '../faults/core/fault.ts';
import { faultText, targetsOf, wholeFaultText } from '../faults/core/schedule.ts';
import { asInjected } from '../faults/inject/grace.ts';
import type { Injector } from '../faults/inject/injector.ts';
import { SERVICE_NAME } from '../trace/service-requests.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import type { Node } from '../world/nodes/node.ts';
import type { World } from '../world/world.ts';
import type { FaultOutcome, RunResult } from './result.ts';
import { exceptionFor } from '../base/diagnostics/exceptions.ts';
import { familyOf } from '../faults/core/traits.ts';

export function printedBy({ output, uses }: World): Pick<RunResult, 'output' | 'uses' | 'serviceRequests'> {
  const { requests, omitted } = output.requestLog;
  const lines = output.toJSON();
  const names = [...uses.keys()].sort();
  return {
    ...(names.length === 0 ? {} : { uses: Object.fromEntries(names.map((name) => [name, uses.get(name) as string])) }),
    ...(lines === undefined ? {} : { output: lines }),
    ...(requests.length === 0 ? {} : { serviceRequests: { requests, omitted } }),
  };
}

export function nodeOutcome(node: Node): RunResult['nodes'][number] {
  const { id, role, zone, region, phase, status } = node;
  const service = (node.actor.spec as { readonly [SERVICE_NAME]?: string })[SERVICE_NAME];
  const turns = node.world.keepsTrace ? node.clock.turns : undefined;
  const inventory =
    status === 'up' || status === 'paused' ? node.actor.spec.inventory?.(node.state as never) : undefined;
  return {
    id,
    role,
    zone,
    region,
    phase,
    status,
    ...(service === undefined ? {} : { service }),
    ...(asyncTraitsOf(node) && { isAsync: true as const }),
    ...(inventory === undefined ? {} : { inventory }),
    ...(turns === undefined || turns.length === 0 ? {} : { clock: turns }),
  };
}

export function faultOutcome(fault: Fault, injector: Injector, world: World, timing: string | undefined): FaultOutcome {
  const { count: effects = 0, lostWritesOn, lateSends } = injector.effects.find(({ id }) => id === fault.id) ?? {};
  const injected = asInjected(fault, world);
  const mayMiss =
    familyOf(fault) !== 'clock' && exceptionFor(world.exceptions, { code: 'fault-missed', subject: fault.id });
  const text = faultText(injected);
  const whole = wholeFaultText(injected);
  return {
    id: fault.id,
    text,
    ...(whole === text ? {} : { whole }),
    at: fault.at,
    ...(timing === undefined ? {} : { timing }),
    ...(fault.for === undefined || fault.after !== undefined ? {} : { until: fault.at + fault.for }),
    ...(fault.stays === true && { stays: true }),
    nodes: targetsOf(fault, world.nodes),
    effects,
    ...(mayMiss && { mayMiss: true }),
    ...(lostWritesOn === undefined ? {} : { lostWritesOn: [...lostWritesOn] }),
    ...(lateSends && { lateSends }),
    struck: injector.sightings.of(fault.id),
  };
}
