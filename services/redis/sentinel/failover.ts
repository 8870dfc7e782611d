/**
 * Agrees that the primary is down, elects a leader and promotes a replica, with the rules and periods of Redis 7's
 * Sentinel. A leader needs the votes of a majority of the Sentinels, and at least of the quorum. Replicas are
 * reconfigured one at a time, as with `parallel-syncs 1`.
 */
import type { Reply } from '../protocol/reply.ts';
import { PERIOD, type Failover, type Group } from './group.ts';
import type { Instance } from './instance.ts';

const RECONFIGURATION_TIMEOUT = 10_000;

const mayStart = (group: Group): boolean =>
  group.failover === undefined && group.now - group.lastAttempt >= 2 * group.failoverTimeout;

/** Runs at every tick. */
export function superviseFailover(group: Group): void {
  checkQuorum(group);
  const starts = group.isAgreedDown && mayStart(group);
  if (starts) startFailover(group, false);
  askSentinels(group, starts);
  const { failover } = group;
  if (failover !== undefined) STEPS[failover.state](group, failover);
}

function checkQuorum(group: Group): void {
  const count = 1 + group.sentinels.filter(({ seesPrimaryDown }) => seesPrimaryDown).length;
  const isDown = group.primary.isDown && count >= group.quorum;
  if (isDown === group.isAgreedDown) return;
  group.isAgreedDown = isDown;
  if (isDown) group.event('+odown', group.primary, ` #quorum ${count}/${group.quorum}`);
  else group.event('-odown');
}

function askSentinels(group: Group, isUrgent: boolean): void {
  const { primary, now } = group;
  for (const sentinel of group.sentinels) {
    const age = now - sentinel.opinionAt;
    if (age > 5 * PERIOD.ask) [sentinel.seesPrimaryDown, sentinel.vote] = [false, undefined];
    if (!primary.isDown || (!isUrgent && (age < PERIOD.ask || sentinel.commands?.pending.length !== 0))) continue;
    const candidate = group.failover === undefined ? '*' : group.setup.self.runId;
    const question = [primary.ip, String(primary.port), String(group.currentEpoch), candidate];
    sentinel.link?.send(['SENTINEL', 'is-master-down-by-addr', ...question], (reply: Reply) => {
      if (!Array.isArray(reply)) return;
      const [isDown, vote, epoch] = reply as [number, string, number];
      sentinel.opinionAt = group.now;
      sentinel.seesPrimaryDown = isDown === 1;
      if (vote !== '*') [sentinel.vote, sentinel.voteEpoch] = [vote, epoch];
    });
  }
}

export function startFailover(group: Group, isForced: boolean): void {
  group.raiseEpoch(group.currentEpoch + 1);
  group.failover = { epoch: group.currentEpoch, isForced, state: 'wait_start', changedAt: group.now };
  group.postponeAttempts();
  group.event('+try-failover');
}

/** Returns the replica with the lowest priority number, then the most data, among those that respond. */
export function bestReplica({ primary, replicas, downAfter, now }: Group): Instance | undefined {
  const maxLinkDownTime = now - (primary.downSince ?? now) + 10 * downAfter;
  const maxInfoAge = primary.isDown ? 5 * PERIOD.ping : 3 * PERIOD.info;
  return replicas
    .filter(
      ({ isDown, link, lastValidPong }) => !isDown && link !== undefined && now - lastValidPong <= 5 * PERIOD.ping,
    )
    .filter(
      ({ priority, infoAt, linkDownTime }) =>
        priority > 0 && now - infoAt <= maxInfoAge && linkDownTime <= maxLinkDownTime,
    )
    .sort((a, b) => a.priority - b.priority || b.offset - a.offset || (a.runId < b.runId ? -1 : 1))[0];
}

/** Returns whether nothing would delay this Sentinel's part in a failover. */
export const isReadyForFailover = (group: Group): boolean =>
  group.tiltUntil === undefined &&
  mayStart(group) &&
  bestReplica(group) !== undefined &&
  [group.primary, ...group.replicas, ...group.sentinels].every(({ isDown, link }) => !isDown && link !== undefined);

function isElected(group: Group, { epoch }: Failover): boolean {
  const own = group.setup.self.runId;
  const votes = group.sentinels.flatMap(({ vote, voteEpoch }) => (voteEpoch === group.currentEpoch && vote) || []);
  group.voteFor(votes[0] ?? own, epoch);
  if (group.vote !== undefined && group.voteEpoch === epoch) votes.push(group.vote);
  const majority = Math.floor((group.sentinels.length + 1) / 2) + 1;
  return votes.filter((vote) => vote === own).length >= Math.max(majority, group.quorum);
}

function advance(group: Group, failover: Failover, state: Failover['state'], subject?: Instance): void {
  failover.state = state;
  failover.changedAt = group.now;
  group.event(`+failover-state-${state.replaceAll('_', '-')}`, subject);
}

function abort(group: Group, reason: string): void {
  group.event(`-failover-abort-${reason}`);
  group.failover = undefined;
}

const hasTimedOut = (group: Group, { changedAt }: Failover): boolean => group.now - changedAt > group.failoverTimeout;

const STEPS: Readonly<Record<Failover['state'], (group: Group, failover: Failover) => void>> = {
  wait_start(group, failover) {
    if (isElected(group, failover) || failover.isForced) {
      group.event('+elected-leader');
      advance(group, failover, 'select_slave');
    } else if (group.now - group.lastAttempt > Math.min(PERIOD.election, group.failoverTimeout))
      abort(group, 'not-elected');
  },
  select_slave(group, failover) {
    const replica = bestReplica(group);
    if (replica === undefined) return abort(group, 'no-good-slave');
    failover.promoted = replica;
    group.event('+selected-slave', replica);
    advance(group, failover, 'send_slaveof_noone', replica);
  },
  send_slaveof_noone(group, failover) {
    if (failover.promoted?.reconfigure()) advance(group, failover, 'wait_promotion', failover.promoted);
    else if (hasTimedOut(group, failover)) abort(group, 'slave-timeout');
  },
  wait_promotion(group, failover) {
    if (hasTimedOut(group, failover)) abort(group, 'slave-timeout');
  },
  reconf_slaves: reconfigureReplicas,
};

function reconfigureReplicas(group: Group, failover: Failover): void {
  const promoted = failover.promoted as Instance;
  const isLate = hasTimedOut(group, failover);
  const left = (): Instance[] => group.replicas.filter((one) => one !== promoted && one.reconfiguration !== 'done');
  for (const replica of left()) {
    if (replica.reconfiguration === 'sent' && group.now - replica.reconfiguredAt > RECONFIGURATION_TIMEOUT)
      replica.reconfiguration = 'done';
    const mustWait = !isLate && left().some(({ reconfiguration }) => reconfiguration !== undefined);
    if (replica.reconfiguration !== undefined || mustWait || !replica.reconfigure(promoted)) continue;
    replica.reconfiguration = 'sent';
    replica.reconfiguredAt = group.now;
    group.event('+slave-reconf-sent', replica);
  }
  if (promoted.isDown || (!isLate && left().some(({ isDown }) => !isDown))) return;
  if (isLate) group.event('+failover-end-for-timeout');
  group.event('+failover-end');
  group.switchTo(promoted);
}

/** Acts on a replica's INFO: it advances a failover, or corrects a server that disagrees with this Sentinel. */
export function checkReplica(group: Group, replica: Instance): void {
  const { primary, failover, now } = group;
  const promoted = failover?.promoted;
  const isPrimarySane = primary.reportedRole === 'master' && !primary.isDown && now - primary.infoAt < 2 * PERIOD.info;
  const correct = (event: string, since: number, wait: number): void => {
    const isDue = isPrimarySane && replica.hasBeenUpFor(wait, now) && now - since > wait;
    if (isDue && replica.reconfigure(primary)) group.event(event, replica);
  };
  if (replica.reportedRole === 'master') {
    // The wait lets this Sentinel hear of a newer configuration first.
    if (replica !== promoted) correct('+convert-to-slave', replica.roleReportedAt, 4 * PERIOD.hello);
    else if (failover?.state === 'wait_promotion') confirmPromotion(group, failover, replica);
    return;
  }
  if (!replica.follows(primary)) correct('+fix-slave-config', replica.primaryChangedAt, group.failoverTimeout);
  if (replica.reconfiguration === 'sent' && promoted !== undefined && replica.follows(promoted)) {
    replica.reconfiguration = 'inprog';
    group.event('+slave-reconf-inprog', replica);
  }
  if (replica.reconfiguration === 'inprog' && replica.info['master_link_status'] === 'up') {
    replica.reconfiguration = 'done';
    group.event('+slave-reconf-done', replica);
  }
}

function confirmPromotion(group: Group, failover: Failover, promoted: Instance): void {
  group.configEpoch = failover.epoch;
  group.event('+promoted-slave', promoted);
  advance(group, failover, 'reconf_slaves');
  group.store();
  group.setup.onPrimary(promoted, failover.epoch);
  for (const instance of [group.primary, ...group.replicas, ...group.sentinels]) instance.lastHelloSent = 0;
}
