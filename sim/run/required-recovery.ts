/**
 * The default recovery check. In addition to its own checks, a scenario with clients must recover its goodput after the
 * last fault heals. If it states no deadline, late-recovery.ts decides about a run that misses the default one.
 */
import { diagnostic, type Diagnostic } from '../base/diagnostics/diagnostic.ts';
import { exceptionFor } from '../base/diagnostics/exceptions.ts';
import { ConfigError } from '../base/errors.ts';
import { guarded } from '../base/guarded.ts';
import { durationText, s, type Micros } from '../base/time.ts';
import type { Warning } from '../base/diagnostics/warning.ts';
import type { Check, RunView } from '../check/core/check.ts';
import { titleAndId } from '../check/core/built-in-ids.ts';
import { defaultChecksIn } from '../check/core/default-checks.ts';
import { GOODPUT_RECOVERS, goodputRecovers } from '../check/goodput.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { World } from '../world/world.ts';
import type { RequestTotals } from './history-readers.ts';
import { decideLateRecovery, lastingOutage, type RecoveredRun } from './late-recovery.ts';
import type { ChangedRun } from './rerun.ts';
import { hasDefaultRecovery, type Scenario } from './scenario.ts';

/** The minimum period over which goodput is measured after the faults. */
const SHORTEST_AFTERMATH: Micros = s(1);

const namesRecovery = (name: string): boolean => name === GOODPUT_RECOVERS || name === titleAndId(GOODPUT_RECOVERS).id;

type Params = Readonly<Record<string, unknown>>;

/** Returns whether a scenario asks for a recovery deadline: it sets `recovery`, or expects the check to be violated. */
function statesDeadline(scenario: Scenario, params: Params): boolean {
  if (!hasDefaultRecovery(scenario)) return true;
  const expected = guarded('expect', () => scenario.expect(params));
  return expected.kind === 'violates' && expected.checks.some(namesRecovery);
}

/** Returns the checks that must not end a search before it has tested those that the scenario declares. */
export function secondaryChecks(scenario: Scenario, params: Params, declared: readonly Check[]): readonly string[] {
  const isSecondary =
    declared.some(({ kind }) => kind !== 'sometimes') &&
    !declared.some(({ name, id = name }) => namesRecovery(name) || namesRecovery(id)) &&
    !statesDeadline(scenario, params);
  return isSecondary ? [GOODPUT_RECOVERS] : [];
}

export class RequiredRecovery {
  /** The scenario's checks, plus the default recovery check unless it declares its own. */
  readonly checks: readonly Check[];
  /** The reason why recovery cannot be evaluated. It is undefined if it can, or if recovery is not required. */
  private unjudged: string | undefined;
  /** They are about default deadlines that were missed without failing the run. */
  readonly warnings: Warning[] = [];
  private readonly scenario: Scenario;
  /** The time from which goodput must have recovered. It is undefined unless the default check was added. */
  private readonly from: Micros | undefined;

  /** @throws ConfigError if two checks have the same name. */
  constructor(scenario: Scenario, world: World, checks: readonly Check[], healed: Micros | undefined, end: Micros) {
    const names = checks.map((check) => check.name);
    const ids = checks.map(({ name, id = name }) => id);
    const twice = [names, ids].flatMap((all) => all.filter((name, i) => all.indexOf(name) !== i))[0];
    if (twice !== undefined) throw new ConfigError(`scenario ${scenario.name}: checks`, twice, 'unique check names');
    this.scenario = scenario;
    this.checks = checks;
    const { recovery } = scenario;
    if (recovery === false || healed === undefined || healed === 0) return;
    // The progress check of programs takes its place, because it allows for TCP's backoff and supervisors' delays.
    const hasProgressCheck = defaultChecksIn(world).some((one) => !one.keepsRecoveryCheck);
    if (hasProgressCheck && checks.length === 0 && hasDefaultRecovery(scenario)) return;
    const missing = healed + recovery + SHORTEST_AFTERMATH - end;
    if (missing > 0)
      this.unjudged = `the run would have to last ${durationText(Math.ceil(missing / 1_000) * 1_000)} longer`;
    else if (![...names, ...ids].some(namesRecovery)) {
      this.checks = [...checks, goodputRecovers({ within: recovery })];
      this.from = healed + recovery;
    }
  }

  /** Returns the verdicts, without the default recovery check if clients sent no requests after the recovery period. */
  judged(verdicts: readonly Verdict[], { count, lastOpen }: RequestTotals): readonly Verdict[] {
    // Without clients there is no goodput, however long the run lasts.
    if (count === 0) this.unjudged = undefined;
    if (this.from === undefined || lastOpen >= this.from) return verdicts;
    if (count > 0) this.unjudged = 'clients sent no requests after the recovery period';
    return verdicts.filter(({ check }) => check !== GOODPUT_RECOVERS);
  }

  /** Returns the verdicts, in which a missed deadline that the scenario does not state is decided by longer runs. */
  withoutDefaultDeadline(
    verdicts: readonly Verdict[],
    params: Params,
    view: RunView,
    rerun: ChangedRun,
  ): readonly Verdict[] {
    const missed = verdicts.find(({ check, status }) => check === GOODPUT_RECOVERS && status === 'violated');
    if (this.from === undefined || missed === undefined || statesDeadline(this.scenario, params)) return verdicts;
    const decided = decideLateRecovery(missed, view, rerun);
    if (decided.warning !== undefined) this.warnings.push(decided.warning);
    return verdicts.flatMap((verdict) => (verdict === missed ? (decided.verdict ?? []) : verdict));
  }

  /** Evaluates a stated deadline in a longer run, if this one could not. The default one then says nothing. */
  heldLater(params: Params, { end, healedAt = end }: RunView, rerun: ChangedRun): readonly Verdict[] {
    const { recovery: within } = this.scenario;
    const isDeclared = this.from === undefined && this.checks.some(({ name, id = name }) => namesRecovery(id));
    if (within === false || isDeclared || !statesDeadline(this.scenario, params)) this.unjudged = undefined;
    if (this.unjudged === undefined || within === false) return [];
    const until = Math.max(end, healedAt + within) + Math.max(within, 2 * SHORTEST_AFTERMATH);
    const later = rerun({ until, withLoad: true, checks: () => [goodputRecovers({ within })] });
    const verdict = later?.verdicts.find(({ check }) => check === GOODPUT_RECOVERS);
    if (verdict?.status === 'violated') this.unjudged += `. In a run of ${durationText(until)}, ${verdict.message}`;
    if (verdict?.status !== 'held') return [];
    this.unjudged = undefined;
    return [verdict];
  }

  /** Under generated faults a late recovery is only advice, because another schedule can decide it. */
  diagnostics(verdicts: readonly Verdict[], run: RecoveredRun): readonly Diagnostic[] {
    const { world, isListed } = run;
    if (!isListed || verdicts.some(({ status }) => status === 'violated')) return this.warnings;
    const asGap = (one: Warning): Diagnostic =>
      one.cause === undefined || exceptionFor(world.exceptions, one) ? one : diagnostic('unrecovered', '', one.message);
    const found = this.warnings.map(asGap);
    if (this.unjudged !== undefined)
      found.push(diagnostic('recovery-not-evaluated', '', `recovery was not evaluated: ${this.unjudged}`));
    return verdicts.length === 0 && this.scenario.recovery !== false ? [...found, ...lastingOutage(run)] : found;
  }
}
