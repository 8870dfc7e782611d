/** Scenarios with clients owe recovery, whatever else they check: once the last fault has healed, goodput comes back. */
import { ConfigError } from '../base/errors.ts';
import { durationText, s, type Micros } from '../base/time.ts';
import type { Check } from '../check/core/check.ts';
import { GOODPUT_RETURNS, goodputReturns, wantedIn } from '../check/goodput.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { userRequests } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import type { Scenario } from './scenario.ts';

/** Goodput after the faults is measured over at least this long. */
const SHORTEST_AFTERMATH: Micros = s(1);

export class OwedRecovery {
  /** Those of the scenario, and the one that it owes when it has none of its own. */
  readonly checks: readonly Check[];
  /** Why nobody can say whether it recovers; undefined when somebody can, or when it owes no recovery. */
  unjudged: string | undefined;
  private readonly end: Micros;
  /** From when on goodput has to be back; undefined when it is not judged, or the scenario itself asks for it. */
  private readonly from: Micros | undefined;

  /** Throws ConfigError when two checks have one name. */
  constructor(scenario: Scenario, checks: readonly Check[], healed: Micros | undefined, end: Micros) {
    const names = checks.map((check) => check.name);
    const ids = checks.map(({ name, id = name }) => id);
    const twice = [names, ids].flatMap((all) => all.filter((name, i) => all.indexOf(name) !== i))[0];
    if (twice !== undefined) throw new ConfigError(`scenario ${scenario.name}: checks`, twice, 'each name once');
    this.checks = checks;
    this.end = end;
    const { recovery } = scenario;
    if (recovery === false || healed === undefined || healed === 0) return;
    const missing = healed + recovery + SHORTEST_AFTERMATH - end;
    if (missing > 0) this.unjudged = `the run would have to last ${durationText(missing)} longer`;
    else if (![...names, ...ids].includes(GOODPUT_RETURNS)) {
      this.checks = [...checks, goodputReturns({ within: recovery })];
      this.from = healed + recovery;
    }
  }

  /** The verdicts, without that on a recovery which nobody asked for: neither the scenario nor, after the faults, its clients. */
  judged(verdicts: readonly Verdict[], operations: readonly Operation[]): readonly Verdict[] {
    if (this.from === undefined || wantedIn(userRequests(operations), this.from, this.end) > 0) return verdicts;
    if (operations.length > 0) this.unjudged = 'clients asked for nothing that long after the faults';
    return verdicts.filter(({ check }) => check !== GOODPUT_RETURNS);
  }
}
