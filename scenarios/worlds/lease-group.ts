/** A lease service, two lease holders and the resource that they share. Variants differ only in fencing. */
import {
  always,
  atMostOneActingHolder,
  clockDrift,
  clog,
  leaseGrantInvariants,
  ms,
  s,
  sometimes,
  type Check,
  type Fault,
  type Grant,
  type Micros,
  type NodeRef,
  type RunView,
} from '../../sim/index.ts';
import {
  leaseHolder,
  leaseService,
  protectedResource,
  type LeaseHolderState,
  type LeaseServiceProtocol,
  type LeaseServiceState,
  type ProtectedResourceProtocol,
  type ProtectedResourceState,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface LeaseGroup {
  readonly service: NodeRef<LeaseServiceProtocol>;
  readonly resource: NodeRef<ProtectedResourceProtocol>;
  readonly holders: readonly NodeRef[];
}

export interface LeaseGroupOptions extends BuildContext {
  readonly fencing: boolean;
  readonly term: Micros;
  readonly margin: Micros;
}

/** Adds `lease`, `document` and the holders h1 and h2. */
export function leaseGroup({ world, fencing, term, margin, duration }: LeaseGroupOptions): LeaseGroup {
  const service = world.node('lease', { actor: leaseService({ term }) });
  const resource = world.node('document', { actor: protectedResource({ fencing }) });
  const holder = leaseHolder({ service, resource, margin, until: duration - s(1) });
  const holders = world.refs<Record<never, never>>('h', 2);
  for (const ref of holders) world.node<LeaseHolderState, Record<never, never>>(ref, { actor: holder });
  return { service, resource, holders };
}

/** Slows h1's clock for a while, and later delays h2's messages to the resource. */
export function leaseGroupFaults({ holders: [h1, h2], resource }: LeaseGroup, driftPpm: number): Fault[] {
  if (h1 === undefined || h2 === undefined) return [];
  return [
    clockDrift({ node: h1, at: s(2), for: s(7), ppm: driftPpm }),
    clog({ from: h2, to: resource, at: ms(9_500), for: ms(2_500) }),
  ];
}

const documentOf = (view: RunView, { resource }: LeaseGroup): ProtectedResourceState | undefined =>
  view.state<ProtectedResourceState>(resource);

const latestGrant = ({ latest }: LeaseServiceState): readonly Grant[] =>
  latest.token === 0 ? [] : [{ resource: 'document', ...latest }];

export function leaseGroupChecks(group: LeaseGroup): readonly Check[] {
  const roles = ['resource'];
  return [
    atMostOneActingHolder<ProtectedResourceState>({ accepted: (state) => state.accepted }),
    ...leaseGrantInvariants<LeaseServiceState>({ latest: latestGrant, roles: ['lease-service'] }),
    always(
      'no work is overwritten',
      (view) =>
        (documentOf(view, group)?.overwritten ?? 0) === 0 || 'a holder has overwritten a version that it had not seen',
      { roles },
    ),
    sometimes('the lease changes hands', (view) => (documentOf(view, group)?.highestToken ?? 0) > 1, { roles }),
  ];
}

/** Checks that the run exercised fencing. */
export const staleTokenRefused = (group: LeaseGroup): Check =>
  sometimes('a stale fencing token is rejected', (view) => (documentOf(view, group)?.refused ?? 0) > 0, {
    roles: ['resource'],
  });

/** The lease service and the document are not replicated, so destroying either or its disk would prove nothing. */
export const leaseGroupNemesis = healingNemesis({
  roles: { 'lease-service': RECOVERABLE_FAULTS, resource: RECOVERABLE_FAULTS, holder: RECOVERABLE_FAULTS },
});
