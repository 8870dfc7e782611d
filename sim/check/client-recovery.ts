/** The recovery time and the longest outage of each client group, as reported in the result of a run. */
import type { Micros } from '../base/time.ts';
import { cachedClientNodeOf } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import { ByRequestClass, type RequestClass } from '../history/request-classes.ts';
import { worstRecovery, type RecoveryOutcome } from '../metrics/recovery-outcome.ts';
import { ClassRecovery, isAnswerable, isExcessLoad, notableParts, outageLevel } from './class-recovery.ts';
import type { RunView } from './core/check.ts';
import { foldRequests } from './core/request-fold.ts';
import { OutageMeter } from './longest-outage.ts';
import { RECOVERY_SHARE, type Recovery } from './recovery-time.ts';

/** The recovery of a client node. It has recovered when each of its endpoints, its reads and its writes have. */
export interface ClientRecovery extends RecoveryOutcome {
  /** The client node. */
  readonly client: string;
  /** The instant from which recovery time is counted: the end of the last fault, or the start of a fault that never heals. */
  readonly from: Micros;
  /** The separate results for each endpoint, for reads and writes, and for the keys of each failing shard. Absent if all requests are alike. */
  readonly classes?: readonly (RequestClass & RecoveryOutcome)[];
}

class Meters extends ClassRecovery {
  readonly outages = new OutageMeter(this.span);

  override add(request: Operation): void {
    super.add(request);
    this.outages.add(request);
  }
}

/** Call it before the run starts. The returned function gives one entry for each client group, or none if the run has no fault. */
export function followRecoveries(view: RunView): () => readonly ClientRecovery[] {
  const { firstFaultAt, end } = view;
  if (firstFaultAt === undefined) return () => [];
  const from = view.healedAt ?? view.recoveryFrom;
  const span = { firstFaultAt, from: from ?? end, end, share: RECOVERY_SHARE.measured };
  const nodeOf = cachedClientNodeOf();
  const fold = foldRequests(view, (isStreamed) => {
    const clients = new Map<string, ByRequestClass<Meters>>();
    const add = (request: Operation): void => {
      if (!isAnswerable(request, view)) return;
      const client = nodeOf(request);
      if (!clients.has(client)) clients.set(client, new ByRequestClass((of) => new Meters(span, of, isStreamed)));
      clients.get(client)?.add(request);
    };
    return { clients, add };
  });
  return () =>
    [...fold().sink.clients].map(([client, meters]) => {
      const recoveryOf = (one: Meters): Recovery =>
        from === undefined ? notMeasured('the run ends before the last fault does') : one.finish(view, client);
      const whole = recoveryOf(meters.whole);
      const classes = notableParts(meters).map((one) => ({
        ...one.of,
        ...outcomeOf(ofPart(recoveryOf(one), whole), one),
      }));
      const overall = worstRecovery([outcomeOf(whole, meters.whole)], classes);
      return { client, from: span.from, ...overall, ...(classes.length === 0 ? {} : { classes }) };
    });
}

const notMeasured = (reason: string): Recovery => ({ status: 'not measured', reason });

function ofPart(part: Recovery, whole: Recovery): Recovery {
  if (isExcessLoad(part, whole)) return whole;
  if (part.status === 'not measured' || !part.isUncertain) return part;
  const isCovered = whole.status === part.status && part.time <= whole.time;
  return isCovered ? part : notMeasured('too few requests to distinguish an outage from random failures');
}

function outcomeOf(recovery: Recovery, { outages }: Meters): RecoveryOutcome {
  const longestOutageUs = outages.finish(recovery.status === 'recovered' ? recovery.time : 0);
  const outage = longestOutageUs === undefined ? {} : { longestOutageUs };
  if (recovery.status === 'not measured') return { timeUs: null, ...recovery, ...outage };
  return recovery.status === 'recovered'
    ? { timeUs: recovery.time, status: 'recovered', service: 'up', ...outage }
    : { timeUs: null, status: 'not recovered', service: outageLevel(recovery), ...outage };
}
