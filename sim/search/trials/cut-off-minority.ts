/**
 * A search can cut off a minority for ever, to test that the majority carries on (quorum-core.ts). No protocol can then satisfy a
 * check such as "all replicas converge". Experiments tell that from a majority that is stuck:
 *
 * 1. `majority holds`: the check holds if the cut-off nodes appear to be gone, or if each of their peers in turn stands in for
 *    them.
 * 2. `data is cut off`: the same is true in a run in which the cut-off nodes can send but not receive, and the check cannot
 *    do without these nodes. The majority then lacks only their own updates. One that waits for their responses is still stuck.
 *
 * Such a check counts as not evaluated. Any other violation is a finding.
 */
import type { Micros } from '../../base/time.ts';
import type { Check } from '../../check/core/check.ts';
import { withheld } from '../../check/core/not-evaluated.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import { crash } from '../../faults/constructors/node.ts';
import { partitionOneWay, type isolate } from '../../faults/constructors/partition.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { coverOf } from '../../faults/nemesis/cover.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import type { FinishedRun } from '../../run/scenario.ts';
import { FAULT_TRAITS, familyOf } from '../../faults/core/traits.ts';
import { withStandIns, type StandIns } from './stand-in-views.ts';

const EXCUSES = {
  'majority holds': 'the other nodes satisfy the check',
  'data is cut off': 'the others lack only the updates that it cannot send them',
} as const;

/** The families whose faults can keep a node's own messages from arriving. */
const SILENCING: readonly FaultFamily[] = [
  'crash',
  'shutdown',
  'pause',
  'slow',
  'partition',
  'clog',
  'delay',
  'loss',
  'bandwidth',
  'zone',
];

const MAX_PEERS = 8;

export const isCrashLoop = (fault: Fault): boolean =>
  fault.kind === 'bad-version' ? fault.diesAfter !== undefined : ['crash-loop', 'breakdowns'].includes(fault.kind);

/** What a run has shown about one check: whether it holds as it is, with the minority gone, with its peers gone, and with every stand-in. */
type Views = Readonly<Record<'plain' | 'gone' | 'peersGone' | 'standIns', boolean>>;

/** The permanent faults of a run, and the nodes that they affect. */
export class CutOff {
  readonly minority: readonly string[];
  readonly permanent: readonly Fault[];
  readonly from: Micros;
  private readonly run: FinishedRun;
  private readonly nodes: readonly NemesisNode[];

  constructor(run: FinishedRun, nodes: readonly NemesisNode[]) {
    this.run = run;
    this.nodes = nodes;
    this.permanent = run.faults.filter(({ stays, kind }) => stays === true && !FAULT_TRAITS[kind].allowsConvergence);
    this.minority = [...new Set(this.permanent.flatMap((fault) => coverOf(fault, nodes) ?? []))];
    this.from = Math.min(...this.permanent.map(({ at }) => at));
  }

  /** The faults of a stored repro need not leave any peer. */
  get isMinority(): boolean {
    const [first] = this.minority.length === 0 ? [] : this.standInChoices();
    return first !== undefined && [...first.values()].every((peer) => peer !== undefined);
  }

  /** Returns the excuse for each of these checks that has one. */
  excuses(given: readonly Check[]): Map<string, keyof typeof EXCUSES> {
    const excuses = new Map<string, keyof typeof EXCUSES>();
    const checks = this.withoutLastingDamage(given);
    for (const [name, { gone, standIns }] of this.viewsOf(checks, this.run.faults))
      if (gone || standIns) excuses.set(name, 'majority holds');
    const others = this.withoutHarmOfRestarts(checks.filter(({ name }) => !excuses.has(name)));
    for (const [name, { plain, gone, standIns }] of this.viewsOf(others, this.onlySending()))
      if (standIns && !(plain && gone)) excuses.set(name, 'data is cut off');
    return excuses;
  }

  /**
   * Returns whether a check is about each of the nodes, and not about a role that any of them can take. Without the permanent faults,
   * it then fails if the minority is gone or replaced, and also if its peers are gone.
   */
  isSubjectOf(check: Check): boolean {
    const views = this.viewsOf([check], this.replacedBy([])).get(check.name);
    return views?.plain === true && !views.gone && !views.standIns && !views.peersGone;
  }

  /** A check of the final state can be about safety. If it fails although the faults heal, the cut is not its cause. */
  withoutLastingDamage(checks: readonly Check[]): readonly Check[] {
    if (checks.every(({ kind }) => kind === 'eventually')) return checks;
    const { faults, healedAt, end } = this.run;
    const until = healedAt + Math.ceil((end - healedAt) / 4);
    const healed = faults.map((fault) => {
      const { stays, ...rest } = fault;
      return stays === true ? ({ ...rest, for: until - fault.at } as Fault) : fault;
    });
    const verdicts = this.verdictsOf(healed, (declared) => declared);
    return checks.filter(({ name, kind }) => kind === 'eventually' || holds(verdicts, name));
  }

  /** If the others satisfy a check while the minority stays down, they do not lack its updates. Its restarts disturb them. */
  private withoutHarmOfRestarts(checks: readonly Check[]): readonly Check[] {
    if (!this.permanent.some(isCrashLoop)) return checks;
    const views = this.viewsOf(checks, this.replacedBy(this.completeFailures(crash)));
    return checks.filter(({ name }) => views.get(name)?.gone === false && views.get(name)?.standIns === false);
  }

  /** Returns a permanent fault of this kind for each node of the minority. */
  completeFailures(kind: typeof crash | typeof isolate): readonly Fault[] {
    return this.minority.map((node) => kind({ node, at: this.from, stays: true }));
  }

  /** Returns the faults of the run, with others in the place of the permanent ones. Each `sample` has other random values. */
  replacedBy(replacements: readonly Fault[], sample = 0): readonly Fault[] {
    // The random stream of a fault depends on its id.
    const first = sample * replacements.length;
    return [
      ...this.run.faults.filter((fault) => !this.permanent.includes(fault)),
      ...replacements.map((fault, i) => ({ ...fault, id: `${this.permanent[0]?.id}.${first + i}` })),
    ];
  }

  /** Returns the faults with which the minority is up and can send, but receives nothing. */
  private onlySending(): readonly Fault[] | undefined {
    const silencing = this.permanent.filter((fault) => SILENCING.includes(familyOf(fault)) || isCrashLoop(fault));
    const [first] = silencing;
    const majority = this.nodes.flatMap(({ id }) => (this.minority.includes(id) ? [] : id));
    if (first === undefined || majority.length === 0) return undefined;
    const deaf = partitionOneWay({ from: majority, to: this.minority, at: this.from, stays: true });
    const others = this.run.faults.filter((fault) => !silencing.includes(fault));
    return [...others, { ...deaf, id: first.id }];
  }

  /** Returns one choice for each peer: a node of the same role and group outside the minority. */
  standInChoices(): readonly StandIns[] {
    const outside = this.nodes.filter(({ id }) => !this.minority.includes(id));
    const peers = this.nodes
      .filter(({ id }) => this.minority.includes(id))
      .map(({ id, role, group }) => [id, outside.filter((one) => one.role === role && one.group === group)] as const);
    const count = Math.min(MAX_PEERS, Math.max(...peers.map(([, own]) => own.length)));
    return Array.from({ length: count }, (_, k) => new Map(peers.map(([id, own]) => [id, own[k % own.length]?.id])));
  }

  /** Evaluates the checks in all views of one run. */
  private viewsOf(checks: readonly Check[], faults: readonly Fault[] | undefined): Map<string, Views> {
    if (checks.length === 0 || faults === undefined) return new Map();
    const gone: StandIns = new Map(this.minority.map((id) => [id, undefined]));
    const choices = this.standInChoices();
    const withoutPeers: StandIns = new Map([...(choices[0]?.values() ?? [])].map((id) => [id as string, undefined]));
    const views = [new Map(), gone, withoutPeers, ...choices];
    const verdicts = this.verdictsOf(faults, (declared) =>
      declared
        .filter(({ name }) => checks.some((one) => one.name === name))
        .flatMap((check) => views.map((view, i) => withStandIns(check, `${i} ${check.name}`, view, this.from))),
    );
    return new Map(
      checks.map(({ name }) => {
        const [plain = false, isGone = false, peersGone = false, ...standIns] = views.map((_, i) =>
          holds(verdicts, `${i} ${name}`),
        );
        return [name, { plain, gone: isGone, peersGone, standIns: standIns.every(Boolean) }];
      }),
    );
  }

  /** A run that ends with an error has no verdicts, and so excuses nothing. */
  private verdictsOf(
    faults: readonly Fault[],
    change: (declared: readonly Check[]) => readonly Check[],
  ): readonly Verdict[] {
    return this.run.rerun({ faults, checks: change })?.verdicts ?? [];
  }
}

const holds = (verdicts: readonly Verdict[], name: string): boolean =>
  verdicts.some(({ check, status }) => check === name && status === 'held');

/** `converges` is undecided by itself if a permanent fault separates the replicas that differ. */
const isInDoubt = ({ status, reason, unjudged }: Verdict): boolean =>
  status === 'violated' || (reason === 'fault-never-heals' && unjudged !== true);

const ADVICE =
  'the other nodes do not satisfy the check either, so they may depend on one that is cut off. If they may, add nemesis: { limits: { mustHeal: [() => true] } } to the scenario';

/** A permanent fault can keep a component down, or its work stuck. Extending the run would not decide such a check. */
const unlessBlocked = (verdict: Verdict): Verdict =>
  (verdict.reason === 'state-unreadable' || verdict.reason === 'backlog-at-risk') && verdict.unjudged !== true
    ? withheld(verdict, `a fault never heals, and ${verdict.message}`, 'fault-never-heals')
    : verdict;

export function withoutCutOffs(
  given: readonly Verdict[],
  run: FinishedRun,
  nodes: readonly NemesisNode[],
): readonly Verdict[] {
  if (!run.faults.some(({ stays }) => stays === true)) return given;
  const verdicts = given.map(unlessBlocked);
  const doubted = run.checks.filter(
    ({ name, comparesNodes }) => comparesNodes && verdicts.some((one) => one.check === name && isInDoubt(one)),
  );
  const cutOff = new CutOff(run, nodes);
  if (doubted.length === 0 || !cutOff.isMinority) return verdicts;
  const excuses = cutOff.excuses(doubted);
  return verdicts.map((verdict) => {
    const excuse = excuses.get(verdict.check);
    if (excuse !== undefined)
      return withheld(verdict, `a fault on a minority never heals, and ${EXCUSES[excuse]}`, 'fault-never-heals');
    const isOpen = verdict.status === 'undecided' && doubted.some(({ name }) => name === verdict.check);
    return isOpen ? { ...verdict, message: `${verdict.message}; ${ADVICE}` } : verdict;
  });
}
