/**
 * No system meets an SLO while the network cuts its clients off from every entry point, or their callers from every instance of a
 * required tier. A miss counts as not evaluated if the same run meets the SLO without such faults, and the system recovers.
 *
 * The same applies while the network leaves no majority in a required tier that needs one.
 * A link that is too lossy or too slow to be of use counts as cut.
 * Redundancy would help against the loss of a zone or of a tier's only instance, so those remain findings.
 */
import { ms, type Micros } from '../../base/time.ts';
import { isObjective } from '../../check/core/applicability.ts';
import { withheld } from '../../check/core/not-evaluated.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import type { Fault, FaultKind } from '../../faults/core/fault.ts';
import { disturbedLinks } from '../../faults/core/reach.ts';
import { overAt } from '../../faults/core/schedule.ts';
import { nodesInside } from '../../faults/core/targets.ts';
import { effectOf, familyOf } from '../../faults/core/traits.ts';
import { tiersFrom, type Origins, type Tier } from '../../faults/nemesis/dependencies.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { compile } from '../../random/sampler.ts';
import type { FinishedRun } from '../../run/scenario.ts';

/** The system that a search has run. */
export interface Layout {
  readonly nodes: readonly NemesisNode[];
  /** Returns where the work starts that a check with this scope measures, or any work. */
  origins(scope?: string): Origins;
  /** The nodes that are assumed not to fail. */
  readonly spare: readonly string[];
}

type IsCut = (a: string, b: string) => boolean;

/** The effects under which a node responds to no request. */
const STOPS: readonly FaultKind[] = ['crash', 'kill', 'pause', 'stall', 'crash-loop'];

export const cutsLinks = (fault: Fault): boolean => ['partition', 'clog'].includes(familyOf(fault));

/** A link is unusable from this share of lost messages on. */
const UNUSABLE_LOSS = 0.5;
/** A link is unusable from this mean delay on, which exceeds that between any two places on Earth. */
const UNUSABLE_DELAY: Micros = ms(250);
/** It is also unusable if the round trips to an entry point and to one more tier would use up a latency target. */
const HOPS = 4;
/** A link is unusable below the bytes per second of a dial-up modem. */
const UNUSABLE_BANDWIDTH = 7_000;

function makesLinksUnusable(fault: Fault, { measured }: Verdict): boolean {
  const longest = Math.min(UNUSABLE_DELAY, (measured?.within ?? Infinity) / HOPS);
  switch (fault.kind) {
    case 'loss':
      return fault.probability >= UNUSABLE_LOSS && fault.messages === undefined;
    case 'link-delay':
    case 'jitter':
      return fault.extra !== undefined && compile(fault.extra).mean >= longest;
    case 'reorder':
      return (fault.probability * fault.window) / 2 >= longest && fault.messages === undefined;
    case 'bandwidth':
    case 'node-bandwidth':
      return fault.bytesPerSecond < UNUSABLE_BANDWIDTH;
    default:
      return cutsLinks(fault);
  }
}

/** A request and its response need both directions of a link. */
export function linksCutBy(fault: Fault, nodes: readonly NemesisNode[]): IsCut {
  const selects = disturbedLinks(fault, nodes);
  return (a, b) => selects({ id: a }, { id: b }) || selects({ id: b }, { id: a });
}

/** Finds the faults that cut one origin off from something that it needs. */
class Paths {
  private readonly origin: Tier;
  private readonly layout: Layout;
  private readonly miss: Verdict;
  /** The nodes that are the only instance of a required tier. */
  private readonly singles: ReadonlySet<string>;
  /** The required tiers that need a majority, and have one without any single node. */
  private readonly quorums: readonly Tier[];

  constructor(origin: Tier, layout: Layout, miss: Verdict) {
    this.origin = origin;
    this.miss = miss;
    this.layout = layout;
    const choices = tiersFrom([origin]).flatMap(({ needs }) => needs.map((one) => one.flatMap(({ nodes }) => nodes)));
    this.singles = new Set(choices.flatMap((ids) => (ids.length === 1 ? ids : [])).filter((id) => !this.isSpared(id)));
    const required = tiersFrom([origin]).flatMap(({ needs }) => needs.flatMap((one) => (one.length === 1 ? one : [])));
    this.quorums = required.filter(({ needsMajority, nodes }) => needsMajority === true && nodes.length > 2);
  }

  /** Returns each fault whose start leaves no path, with the reason. */
  outages(faults: readonly Fault[]): ReadonlyMap<Fault, string> {
    const outages = new Map<Fault, string>();
    const blocking = faults.filter((fault) => this.isBlocking(fault));
    for (const [i, fault] of blocking.entries()) {
      const active = blocking.slice(0, i + 1).filter((one) => !outages.has(one) && lastsUntil(one, fault.at));
      const reason = this.reasonUnder(active);
      if (reason !== undefined && this.reasonUnder(active.filter((one) => !this.isCut(one))) === undefined)
        outages.set(fault, reason);
    }
    return outages;
  }

  private isSpared(id: string): boolean {
    return this.layout.spare.includes(id);
  }

  private isBlocking(fault: Fault): boolean {
    const effect = effectOf(fault);
    return (this.isCut(fault) || effect === 'isolate' || STOPS.includes(effect)) && !this.isolatesSingle(fault);
  }

  /** Returns whether a fault is in the network between the nodes, as opposed to the loss of some of them. */
  private isCut(fault: Fault): boolean {
    if (fault.kind !== 'zone-outage' && fault.kind !== 'region-outage') return makesLinksUnusable(fault, this.miss);
    const inside = nodesInside(fault, this.layout.nodes).map(({ id }) => id);
    return fault.mode === 'isolate' && this.origin.nodes.every((id) => inside.includes(id));
  }

  private isolatesSingle(fault: Fault): boolean {
    if ('node' in fault) return this.singles.has(fault.node);
    const { nodes } = this.layout;
    const isCut = linksCutBy(fault, nodes);
    const isAlone = (id: string): boolean => nodes.every((other) => other.id === id || isCut(id, other.id));
    return [...this.singles].some(isAlone) && !this.origin.nodes.every(isAlone);
  }

  /** Returns undefined if a path is left. */
  private reasonUnder(faults: readonly Fault[]): string | undefined {
    const cuts = faults.map((fault) => linksCutBy(fault, this.layout.nodes));
    const { origin } = this;
    const known = new Map<Tier, Map<string, readonly Tier[] | undefined>>();
    const reaches = (from: string, to: string): boolean =>
      (this.singles.has(to) && !origin.nodes.includes(from)) || !cuts.some((isCut) => isCut(from, to));
    /** Returns tiers that the node needs directly or indirectly, and cannot reach. */
    const missingAt = (tier: Tier, id: string): readonly Tier[] | undefined => {
      const own = known.getOrInsertComputed(tier, () => new Map());
      if (own.has(id)) return own.get(id);
      // A cycle adds nothing.
      own.set(id, undefined);
      const missing = tier.needs.map((choices) => {
        const reached = choices.flatMap((one) =>
          one.nodes.filter((to) => reaches(id, to)).map((to) => missingAt(one, to)),
        );
        return reached.includes(undefined) ? undefined : (reached[0] ?? choices);
      });
      return own.set(id, missing.find(Boolean)).get(id);
    };
    const [missing, ...others] = origin.nodes.map((id) => missingAt(origin, id));
    if (missing === undefined || others.includes(undefined)) return this.lostMajority(cuts);
    const names = [...new Set(missing.map(({ name }) => name))].join(' or ');
    return `every path from ${origin.name} to ${names} is ${faults.some(isDegradation) ? 'cut, too lossy or too slow' : 'cut'}`;
  }

  private lostMajority(cuts: readonly IsCut[]): string | undefined {
    const isInMinority = (id: string, _: number, all: readonly string[]): boolean =>
      2 * all.filter((other) => other === id || !cuts.some((isCut) => isCut(id, other))).length <= all.length;
    const lost = this.quorums.find(({ nodes }) => nodes.every(isInMinority));
    return lost && `no node of ${lost.name} reaches a majority`;
  }
}

const isDegradation = (fault: Fault): boolean => ['loss', 'delay', 'reorder', 'bandwidth'].includes(familyOf(fault));

const lastsUntil = (fault: Fault, time: Micros): boolean => time < (overAt(fault) ?? Infinity);

/** Returns the origins whose requests a verdict cites, or all of them if it cites none. */
function originsOf(verdict: Verdict, run: FinishedRun, layout: Layout): Origins {
  const origins = layout.origins(run.checks.find(({ name }) => name === verdict.check)?.about?.scope);
  const clients = run.citedClients(verdict);
  const cited = origins.filter(({ nodes }) => nodes.some((id) => clients.includes(id)));
  return cited.length > 0 ? cited : origins;
}

/** Withholds the misses of SLOs that only a total outage has caused. */
export function withoutTotalOutages(
  verdicts: readonly Verdict[],
  run: FinishedRun,
  layout: Layout,
): readonly Verdict[] {
  const repeats = new Map<string, readonly Verdict[]>();
  let staysDown: boolean | undefined;
  return verdicts.map((verdict) => {
    const isMiss =
      verdict.status === 'violated' && run.checks.some((one) => one.name === verdict.check && isObjective(one));
    if (!isMiss) return verdict;
    const outages = new Map(
      originsOf(verdict, run, layout).flatMap((one) => [...new Paths(one, layout, verdict).outages(run.faults)]),
    );
    const [reason] = outages.values();
    if (reason === undefined) return verdict;
    const others = run.faults.filter((fault) => !outages.has(fault));
    const repeated = repeats.getOrInsertComputed(
      others.map(({ id }) => id).join(),
      () => run.rerun({ faults: others, checks: (declared) => declared })?.verdicts ?? [],
    );
    const isMet = repeated.some(({ check, status }) => check === verdict.check && status !== 'violated');
    if (!isMet || (staysDown ??= run.staysDown())) return verdict;
    return withheld(verdict, `no system could meet an SLO while ${reason}`, 'total-outage');
  });
}
