/**
 * The default recovery check. In addition to its own checks, a scenario with clients must recover its goodput after the
 * last fault heals.
 */
import { ConfigError } from '../base/errors.ts';
import { durationText, s, type Micros } from '../base/time.ts';
import type { Check } from '../check/core/check.ts';
import { titleAndId } from '../check/core/built-in-ids.ts';
import { defaultChecksIn } from '../check/core/default-checks.ts';
import { GOODPUT_RECOVERS, goodputRecovers } from '../check/goodput.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { World } from '../world/world.ts';
import type { RequestTotals } from './history-readers.ts';
import { USES_DEFAULT_CHECKS, type Scenario } from './scenario.ts';

/** The minimum period over which goodput is measured after the faults. */
const SHORTEST_AFTERMATH: Micros = s(1);

export class RequiredRecovery {
  /** The scenario's checks, plus the default recovery check unless it declares its own. */
  readonly checks: readonly Check[];
  /** The reason why recovery cannot be evaluated. It is undefined if it can, or if recovery is not required. */
  unjudged: string | undefined;
  /** The time from which goodput must have recovered. It is undefined unless the default check was added. */
  private readonly from: Micros | undefined;

  /** @throws ConfigError if two checks have the same name. */
  constructor(scenario: Scenario, world: World, checks: readonly Check[], healed: Micros | undefined, end: Micros) {
    const names = checks.map((check) => check.name);
    const ids = checks.map(({ name, id = name }) => id);
    const twice = [names, ids].flatMap((all) => all.filter((name, i) => all.indexOf(name) !== i))[0];
    if (twice !== undefined) throw new ConfigError(`scenario ${scenario.name}: checks`, twice, 'unique check names');
    this.checks = checks;
    const { recovery } = scenario;
    if (recovery === false || healed === undefined || healed === 0) return;
    // The progress check of programs takes its place, because it allows for TCP's backoff and supervisors' delays.
    if (USES_DEFAULT_CHECKS in scenario && defaultChecksIn(world).some((one) => !one.keepsRecoveryCheck)) return;
    const recoveryId = titleAndId(GOODPUT_RECOVERS).id;
    const missing = healed + recovery + SHORTEST_AFTERMATH - end;
    if (missing > 0)
      this.unjudged = `the run would have to last ${durationText(Math.ceil(missing / 1_000) * 1_000)} longer`;
    else if (![...names, ...ids].some((name) => name === GOODPUT_RECOVERS || name === recoveryId)) {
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
}
