/**
 * A permanent fault can leave a minority partly alive: it keeps restarting, fails requests or is slow. If a check is violated then,
 * but holds when the same nodes fail completely, it counts as not evaluated in two cases:
 *
 * 1. The fault recurs, and the check is about each node, as "no dead member is listed" is. Each occurrence then makes it
 *    false again, and there is no last one from which a deadline could count.
 * 2. The fault is on a leader, and its peers cannot notice it. Two experiments show that: the same fault on a peer is harmless,
 *    and it does not help if the callers avoid the node.
 *
 * A follower that stalls the majority remains a finding, and so does a backend that its load balancer keeps using.
 */
import type { Micros } from '../../base/time.ts';
import type { Check } from '../../check/core/check.ts';
import { withheld } from '../../check/core/not-evaluated.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import { crash } from '../../faults/constructors/node.ts';
import { isolate, partitionPartial } from '../../faults/constructors/partition.ts';
import type { Fault, FaultKind } from '../../faults/core/fault.ts';
import { renamedTargets } from '../../faults/inject/step-match.ts';
import { callersOf } from '../../faults/nemesis/dependencies.ts';
import type { RunResult } from '../../run/result.ts';
import type { FinishedRun } from '../../run/scenario.ts';
import { CutOff, isCrashLoop, withoutCutOffs } from './cut-off-minority.ts';
import type { StandIns } from './stand-in-views.ts';
import { cutsLinks, linksCutBy, type Layout } from './total-outage.ts';
import { isProgress } from './trial.ts';

/** The faults that keep a node from responding at random times. */
const INTERMITTENT: readonly FaultKind[] = ['loss', 'jitter', 'reorder', 'noisy-neighbour'];
/** The faults under which a node still exchanges all messages. */
const DEGRADING: readonly FaultKind[] = [
  'brown-out',
  'bad-version',
  'slow',
  'disk-slow',
  'disk-full',
  'fsync-fail',
  'link-delay',
  'bandwidth',
  'node-bandwidth',
];
/** Another fault can make one peer the leader, so a second one is tried. */
const PEERS_TRIED = 2;
/** Chance alone makes the difference in one of four samples at most, and so in all of these once in 4,096 times. */
const SAMPLES = [0, 1, 2, 3, 4, 5];

/** Returns the length of each outage of a fault that takes a node down repeatedly. */
function downtimeOf(fault: Fault): Micros | undefined {
  if (fault.kind === 'bad-version') return fault.diesAfter === undefined ? undefined : fault.down;
  if (fault.kind === 'breakdowns') return fault.mttr;
  return 'down' in fault ? fault.down : undefined;
}

const recurs = (fault: Fault): boolean => downtimeOf(fault) !== undefined || INTERMITTENT.includes(fault.kind);

/** Returns whether a check has held, apart from the minority. */
const isMet = (verdict: Verdict | undefined): boolean =>
  verdict?.status === 'held' || (verdict?.unjudged === true && verdict.reason === 'fault-never-heals');

/** Exchanges each node with its stand-in. */
function onPeers(fault: Fault, standIns: StandIns): Fault {
  const partnerOf = (id: string): string =>
    standIns.get(id) ?? [...standIns].find(([, peer]) => peer === id)?.[0] ?? id;
  return renamedTargets(fault, partnerOf) as Fault;
}

class PartialFailure {
  private readonly run: FinishedRun;
  private readonly layout: Layout;
  private readonly cutOff: CutOff;
  private readonly callers: readonly string[];
  private readonly repeats = new Map<string, readonly Verdict[]>();

  constructor(run: FinishedRun, layout: Layout, cutOff: CutOff) {
    this.run = run;
    this.layout = layout;
    this.cutOff = cutOff;
    this.callers = callersOf(cutOff.minority, layout.origins());
  }

  excuseFor(check: Check): string | undefined {
    if (this.lacksDeadline(check)) return 'a fault on a minority keeps recurring, so no deadline can count from it';
    if (this.isUnnoticed(check))
      return 'a fault on a minority never heals, and the nodes that would take over cannot notice it';
    return undefined;
  }

  private lacksDeadline(check: Check): boolean {
    const { cutOff } = this;
    if (check.comparesNodes !== true || !cutOff.permanent.some(recurs) || !cutOff.isSubjectOf(check)) return false;
    const failures = cutOff.completeFailures(cutOff.permanent.some(isCrashLoop) ? crash : isolate);
    return cutOff.withoutLastingDamage([check]).length > 0 && isMet(this.verdictWith(failures, check));
  }

  private isUnnoticed(check: Check): boolean {
    const { permanent, minority, from } = this.cutOff;
    if (!isProgress(check.kind) || !permanent.every((fault) => this.leavesPeersConnected(fault))) return false;
    const isolated = this.verdictWith(this.cutOff.completeFailures(isolate), check);
    // An outage can be noticed if it lasts as long as the recovery from isolation.
    const takeover = isolated?.measured?.unit === 'us' ? (isolated.measured.value ?? 0) : 0;
    if (!isMet(isolated) || permanent.some((fault) => (downtimeOf(fault) ?? -1) >= takeover)) return false;
    const isHarmlessOn = (peers: StandIns, sample = 0): boolean => {
      const moved = permanent.map((fault) => onPeers(fault, peers));
      return isMet(this.verdictWith(moved, check, sample));
    };
    const choices = this.cutOff.standInChoices().slice(0, PEERS_TRIED);
    const peers = choices.find((one) => isHarmlessOn(one));
    if (peers === undefined) return false;
    if (this.callers.length === 0) return true;
    const pairs = minority.flatMap((id) => this.callers.map((caller) => [id, caller] as const));
    const avoided = [...permanent, partitionPartial({ pairs, at: from, stays: true })];
    const isViolatedWith = (faults: readonly Fault[], sample = 0): boolean =>
      this.verdictWith(faults, check, sample)?.status === 'violated';
    if (isViolatedWith(avoided)) return true;
    if (!permanent.some(({ kind }) => INTERMITTENT.includes(kind))) return false;
    // The peers notice a random fault by chance, so one run does not show that avoiding the node has helped.
    const isHelpedIn = (sample: number): boolean =>
      isViolatedWith(permanent, sample) && !isViolatedWith(avoided, sample);
    return !SAMPLES.every(isHelpedIn) && SAMPLES.every((sample) => isHarmlessOn(peers, sample));
  }

  private leavesPeersConnected(fault: Fault): boolean {
    if (recurs(fault) || DEGRADING.includes(fault.kind)) return true;
    if (!cutsLinks(fault)) return false;
    const { nodes } = this.layout;
    const isCut = linksCutBy(fault, nodes);
    const others = nodes.filter(({ id }) => !this.callers.includes(id));
    return this.cutOff.minority.every((one) => others.every(({ id }) => id === one || !isCut(one, id)));
  }

  /** Repeats the run with other faults in the place of the permanent ones. */
  private verdictWith(replacements: readonly Fault[], { name }: Check, sample = 0): Verdict | undefined {
    const repeated = (): RunResult | undefined =>
      this.run.rerun({
        faults: this.cutOff.replacedBy(replacements, sample),
        review: (all, run) => withoutCutOffs(all, run, this.layout.nodes),
      });
    const verdicts = this.repeats.getOrInsertComputed(
      JSON.stringify([replacements, sample]),
      () => repeated()?.verdicts ?? [],
    );
    return verdicts.find(({ check }) => check === name);
  }
}

/** Withholds the violations that a permanent, partial failure of a minority makes unavoidable. */
export function withoutPartialFailures(
  verdicts: readonly Verdict[],
  run: FinishedRun,
  layout: Layout,
): readonly Verdict[] {
  const cutOff = new CutOff(run, layout.nodes);
  if (!cutOff.isMinority) return verdicts;
  const failure = new PartialFailure(run, layout, cutOff);
  return verdicts.map((verdict) => {
    const check = verdict.status === 'violated' ? run.checks.find(({ name }) => name === verdict.check) : undefined;
    const excuse = check && failure.excuseFor(check);
    return excuse === undefined ? verdict : withheld(verdict, excuse, 'fault-never-heals');
  });
}
