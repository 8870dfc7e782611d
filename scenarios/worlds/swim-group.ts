/**
 * A SWIM group of six members. Variants differ in whether indirect pings are used before a member is declared dead, and
 * whether it can refute the suspicion.
 */
import {
  crash,
  loss,
  ms,
  partitionOneWay,
  pause,
  s,
  sometimes,
  swimInvariants,
  type Check,
  type Fault,
  type Micros,
  type MemberOpinion,
  type SwimView,
  type WorldBuilder,
} from '../../sim/index.ts';
import { swim, type SwimOptions, type SwimProtocol, type SwimRef, type SwimState } from '../../models/index.ts';
import { healingNemesis } from './tolerated-faults.ts';
import { reachabilityAccuracy } from './swim-accuracy.ts';
import { majorityAgrees } from './membership-agreement.ts';

const SIZE = 6;
const PERIOD = ms(200);

export interface SwimGroup {
  readonly members: readonly SwimRef[];
}

/** Adds n1…n6. */
export function swimGroup(world: WorldBuilder, options: Omit<SwimOptions, 'nodes' | 'period'>): SwimGroup {
  const members = world.refs<SwimProtocol>('n', SIZE);
  const actor = swim({ nodes: members, period: PERIOD, syncEvery: 5, ...options });
  for (const member of members) world.node(member, { actor });
  return { members };
}

/**
 * Blocks messages from n2 to n1 only, and drops 5 % of all messages. Pauses n3 for less than the suspicion timeout, and
 * crashes n4, which every member must detect.
 */
export function swimGroupFaults({ members: [n1, n2, n3, n4] }: SwimGroup, faultFor: Micros): Fault[] {
  if (n1 === undefined || n2 === undefined || n3 === undefined || n4 === undefined) return [];
  return [
    partitionOneWay({ from: n2, to: n1, at: s(2), for: faultFor }),
    loss({ from: '*', to: '*', at: s(2), for: faultFor, probability: 0.05 }),
    pause({ node: n3, at: s(3), for: ms(600) }),
    crash({ node: n4, at: s(4), for: s(4) }),
  ];
}

/**
 * Yields a member's opinions of the others. A member that has left counts as dead, so it must never be considered alive
 * again.
 */
function* opinions(members: SwimState['members']): Generator<[string, MemberOpinion]> {
  for (const [id, { status, incarnation }] of members)
    yield [id, { status: status === 'left' ? 'dead' : status, incarnation }];
}

const viewOf = ({ incarnation, period, members, revision }: SwimState): SwimView => ({
  incarnation,
  period,
  revision,
  members: opinions(members),
});

export function swimGroupChecks({ members }: SwimGroup): readonly Check[] {
  const roles = ['member'];
  return [
    ...swimInvariants<SwimState>({
      view: viewOf,
      // It takes up to 2n − 1 periods until the crashed member is probed, and one more for the probe to time out.
      noticedWithin: { periods: 2 * members.length },
      // The window covers the periods in which a suspect can refute, plus a few for the news to spread.
      accuracy: reachabilityAccuracy(11 * PERIOD),
      roles,
    }),
    majorityAgrees<SwimState>(members, (state, id) => state.members.get(id)?.status === 'alive'),
    sometimes(
      'a probe gets no response',
      (view) => members.some((member) => (view.state<SwimState>(member)?.unanswered.size ?? 0) > 0),
      { roles },
    ),
  ];
}

export const swimGroupNemesis = healingNemesis({ quietAfter: s(5), maxDuration: s(4) });
