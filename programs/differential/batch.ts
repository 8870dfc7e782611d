/** Runs jobs, and collects their suspects and the reasons why some gave no verdict. */
import { exceptionFor } from '../../sim/base/diagnostics/exceptions.ts';
import { stableName } from '../../sim/base/violation-names.ts';
import { canonicalJson } from '../../sim/base/values/json.ts';
import type { ViolationIdentity } from '../../sim/base/violation-identity.ts';
import type { Suspect, UntestedSubject } from '../../sim/world/clients/experiment.ts';
import { UnrestorableState } from '../clients/load/service-state.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { Finding } from './findings.ts';
import { LoggedOut, type Lab } from './lab.ts';
import { statementLogs, type LoggedStatement } from '../os/base/logged-statement.ts';
import { missingCompanion } from './missing-companion.ts';
import { Comparison } from './outcomes.ts';
import { NoVerdict, type Baseline, type Case } from './plan.ts';
import { ignoring } from './rules.ts';

/** The number of suspects with one cause that a batch reports, in case the proof of the first fails. */
const SUSPECTS_PER_CAUSE = 2;
const MAX_LOGINS = 4;

/** One setting hides all harmless differences in the same data, so they are one warning. */
function causeOf({ violation, excuse, data, evidence: { ignore } }: Finding): ViolationIdentity {
  const [first] = [...ignore, ...data];
  return excuse === undefined || first === undefined ? violation : { code: 'harmless-difference', data: first };
}

const siteOf = (finding: Finding): string =>
  [stableName(causeOf(finding)), ...(finding.excuse === undefined && finding.site ? [finding.site] : [])].join(' at ');

export class Batch {
  readonly lab: Lab;
  readonly tested = new Set<string>();
  readonly untested: UntestedSubject[] = [];
  readonly suspects: Suspect[] = [];
  interleavings = 0;
  private readonly ignored: readonly string[];
  private comparisons: Comparison[] = [];
  /** The index of the first statement of the current job. */
  private firstStatement = 0;

  /** `ignored` are the tables and columns of the setting `ignore`. */
  constructor(lab: Lab, ignored: readonly string[]) {
    this.lab = lab;
    this.ignored = ignored;
  }

  private get statements(): readonly LoggedStatement[] {
    return statementLogs.get(this.lab.world) ?? [];
  }

  comparison(volatile = this.lab.habits.volatile): Comparison {
    const { volatileKeys = [] } = this.lab.habits;
    const isNamed = ignoring([...volatile, ...this.ignored]);
    const comparison = new Comparison(
      (change, column) => isNamed(change, column) || (change.kind === 'keys' && volatileKeys.includes(change.table)),
    );
    this.comparisons.push(comparison);
    return comparison;
  }

  isIgnored({ evidence, data }: Finding): boolean {
    return evidence.oracle === 'cache' && data.some((name) => this.ignored.includes(name));
  }

  /** Whether further suspects with this cause would add nothing. */
  hasEnough(finding: Finding): boolean {
    const isHarmless = finding.excuse !== undefined;
    const alike = this.suspects.filter(
      (one) => one.site === siteOf(finding) && (one.isHarmless ?? false) === isHarmless,
    );
    if (isHarmless) return alike.length > 0;
    const known = alike.flatMap(({ data = [] }) => data);
    return alike.length >= SUSPECTS_PER_CAUSE && finding.data.every((name) => known.includes(name));
  }

  report(one: Case, found: Finding): void {
    const statements = this.statements.slice(this.firstStatement);
    const finding = { ...found, excuse: found.excuse ?? missingCompanion(this.lab, one.script, statements) };
    const { sentence, excuse, evidence, data, trace, isBoundary } = finding;
    const baseline: Baseline = { data, ...(trace !== undefined && { trace }), ...(isBoundary && { isBoundary }) };
    const violation = causeOf(finding);
    const cause = stableName(violation);
    const route = finding.route ?? (one.script.routes[0] as string);
    const exception = exceptionFor(this.lab.world.exceptions, { code: 'tolerated-difference', subject: route });
    if (exception === 'intended' || this.isIgnored(finding) || this.hasEnough(finding)) return;
    this.suspects.push({
      oracle: one.oracle,
      cause,
      ...(finding.formerViolation && { formerCause: stableName(finding.formerViolation) }),
      site: siteOf(finding),
      data,
      violation,
      route,
      message: excuse === undefined ? sentence : `${sentence} (${excuse.text})`,
      ...(excuse && { isHarmless: true, code: excuse.code }),
      ...(exception === 'accepted' && { isAccepted: true }),
      ignore: evidence.ignore,
      proof: { stage: 'proof', plan: { case: one, cause, baseline, habits: this.lab.habits } },
    });
  }

  skip(code: string, subject: string, reason: string, isData?: true): void {
    const gap = { code, subject, reason, ...(isData && { isData }) };
    if (!this.untested.some((one) => canonicalJson(one) === canonicalJson(gap))) this.untested.push(gap);
  }

  /** Returns the first items, and reports if there are more. */
  limited<T>(items: readonly T[], most: number, route: string | undefined, noun: string): readonly T[] {
    if (items.length > most) this.skip('limit-reached', route ?? '', `only ${most} of its ${noun} were tried`);
    return items.slice(0, most);
  }

  /** Runs a job, and again if its users' logins expire. Returns undefined if it gives no verdict. */
  *attempt<T>(subject: string, job: () => Task<T>): Task<{ readonly value: T } | undefined> {
    for (let logins = 1; ; logins++) {
      this.comparisons = [];
      this.firstStatement = this.statements.length;
      try {
        const value = yield* job();
        for (const table of this.comparisons.flatMap(({ unstable }) => [...unstable]))
          this.skip('unstable-data', table, `it differs between repetitions of ${subject}`, true);
        return { value };
      } catch (error) {
        if (!(error instanceof LoggedOut || error instanceof NoVerdict || error instanceof UnrestorableState))
          throw error;
        if (!(error instanceof NoVerdict)) this.lab.logOut();
        if (error instanceof UnrestorableState) yield* this.lab.endTransactions();
        if (error instanceof LoggedOut && logins < MAX_LOGINS) continue;
        if (error instanceof LoggedOut) this.skip('logged-out', subject, 'it is denied even after a new login');
        else this.skip(error instanceof NoVerdict ? error.code : 'unrestorable-state', subject, error.message);
        return undefined;
      }
    }
  }
}
