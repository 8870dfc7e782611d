/** Attributes lost messages, the timeouts that follow them and restarts to the faults that caused them. */
import { appendTo } from '../../sim/base/collections.ts';
import type { Fault } from '../../sim/faults/core/fault.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import type { Events } from './events.ts';

/** The reasons for which a message to a stopped node is lost. */
export const NODE_IS_DOWN: readonly unknown[] = ['crashed', 'restarting', 'gone'];

/** The kinds of fault that can cause each other reason for a loss. */
const CAUSES: Readonly<Record<string, readonly unknown[]>> = {
  partition: [
    'partition',
    'partition-one-way',
    'partition-partial',
    'flapping',
    'isolate',
    'zone-outage',
    'region-outage',
  ],
  loss: ['loss'],
  reset: ['connection-reset', 'connection-close'],
};

export class Losses {
  private readonly faults = new Map<number, FaultOutcome>();
  private readonly byFault = new Map<FaultOutcome | undefined, number[]>();

  constructor(events: Events, { faults, schedule }: RunResult) {
    const crashes = new Map<string, FaultOutcome | undefined>();
    /** By the row of a request: the fault that lost it or its response. */
    const requests = new Map<number, FaultOutcome | undefined>();
    const kinds = new Map((schedule as readonly Pick<Fault, 'id' | 'kind'>[]).map(({ id, kind }) => [id, kind]));
    const startedBy = (crash: number): FaultOutcome | undefined => {
      const cause = events.cause(crash);
      return events.kind(cause) === 'fault-begin' ? faults.find(({ id }) => id === events.label(cause)) : undefined;
    };
    const onLink = (drop: number): FaultOutcome | undefined => {
      const candidates = faults.filter(({ id, at, until = Infinity, nodes, effects }) => {
        const isActive = at <= events.at(drop) && events.at(events.sending(drop)) <= until;
        const isNear = nodes.length === 0 || nodes.includes(events.node(drop)) || nodes.includes(events.peer(drop));
        return effects > 0 && isActive && isNear && CAUSES[events.trace.detail[drop] ?? '']?.includes(kinds.get(id));
      });
      // Of overlapping faults, the latest one that the failure needs gets the loss.
      return candidates.findLast(({ unneeded }) => !unneeded) ?? candidates.at(-1);
    };
    for (const event of events.all) {
      const kind = events.kind(event);
      let fault: FaultOutcome | undefined;
      if (kind === 'crash') crashes.set(events.node(event), startedBy(event));
      else if (kind === 'boot') fault = crashes.get(events.node(event));
      else if (kind === 'timeout') fault = requests.get(events.sending(event));
      else if (kind === 'drop') {
        fault = NODE_IS_DOWN.includes(events.trace.detail[event]) ? crashes.get(events.node(event)) : onLink(event);
        requests.set(events.isResponse(event) ? events.requestOf(event) : events.sending(event), fault);
      }
      if (fault === undefined) continue;
      this.faults.set(event, fault);
      if (kind === 'drop' || (kind === 'timeout' && isIdle(events, event))) appendTo(this.byFault, fault, event);
    }
  }

  faultOf(event: number): FaultOutcome | undefined {
    return this.faults.get(event);
  }

  /** If the event is a loss, returns all losses of its fault. A timeout is one unless its node reacts to it. */
  groupOf(event: number): readonly number[] | undefined {
    const group = this.byFault.get(this.faultOf(event));
    return group?.includes(event) ? group : undefined;
  }
}

const isIdle = (events: Events, event: number): boolean =>
  events.next[event] === 0 && events.changesOf(event).length === 0;
