/** The recovery time of one client group, as reported in the result of a run. */
import type { Micros } from '../base/time.ts';
import type { FaultlessRun, RunView } from './core/check.ts';
import { answerableRequests } from './goodput.ts';
import { measureRecovery, RECOVERY_SHARE, type Recovery } from './recovery-time.ts';
import { clientGroups, clientNodeOf } from '../history/client-groups.ts';

export interface ClientRecovery {
  /** The client node. */
  readonly client: string;
  /** The instant from which recovery time is counted: the end of the last fault, or the start of a fault that never heals. */
  readonly from: Micros;
  /** The time until goodput was back at 90 % of its baseline and stayed there, or null unless the status is `recovered`. */
  readonly timeUs: Micros | null;
  readonly status: Recovery['status'];
  /** Why recovery could not be measured. */
  readonly reason?: string;
}

type View = FaultlessRun & Pick<RunView, 'end' | 'firstFaultAt' | 'healedAt' | 'recoveryFrom' | 'neverBegun'>;

/** Returns one entry for each client group, or none if the run has no fault. */
export function clientRecoveries(view: View): readonly ClientRecovery[] {
  const { firstFaultAt, end } = view;
  if (firstFaultAt === undefined) return [];
  const from = view.healedAt ?? view.recoveryFrom;
  return [...clientGroups(answerableRequests(view))].map(([client, requests]): ClientRecovery => {
    if (from === undefined)
      return {
        client,
        from: end,
        timeUs: null,
        status: 'not measured',
        reason: 'the run ends before the last fault does',
      };
    const unsent = (longest: Micros) =>
      view.neverBegun(longest, requests).filter((one) => clientNodeOf(one) === client);
    const recovery = measureRecovery({ requests, unsent, firstFaultAt, from, end, share: RECOVERY_SHARE.measured });
    if (recovery.status === 'not measured') return { client, from, timeUs: null, ...recovery };
    return { client, from, timeUs: recovery.status === 'recovered' ? recovery.time : null, status: recovery.status };
  });
}
