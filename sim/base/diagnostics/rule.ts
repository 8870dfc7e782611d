/** What a kind of diagnostic means for the verdict. */

/** It fails the run, as a check with this title. The subject of the diagnostic is the check's scope. */
interface ViolationRule {
  readonly severity: 'violation';
  readonly check: string;
  /** `eventually` marks a violation that a fault may cause for as long as it lasts. */
  readonly kind: 'always' | 'eventually';
}

/** It leaves the run undecided, as a check with this title. */
interface GapRule {
  readonly severity: 'gap';
  /** If absent, the subject is the title of a check, which becomes undecided itself. */
  readonly check?: string;
  /** Set if another schedule can supply the evidence. A search is then undecided only if all its runs are. */
  readonly dependsOnSchedule?: true;
  /** Set if the run may have simulated another system than the user meant. Its violations are then withheld. */
  readonly withholdsViolations?: true;
}

/** It is printed as a warning, and changes no verdict. */
interface AdviceRule {
  readonly severity: 'advice';
  /** Set if only the user knows whether it is a bug. Its message then says how to declare it intended. */
  readonly dependsOnIntent?: true;
}

/** It is a mistake in the scenario. The run throws it, so it reaches a result only if the project accepts it. */
interface ErrorRule {
  readonly severity: 'error';
}

export type DiagnosticRule = ViolationRule | GapRule | AdviceRule | ErrorRule;
export type DiagnosticRules = Readonly<Record<string, DiagnosticRule>>;

export const ADVICE = { severity: 'advice' } as const;
export const ERROR = { severity: 'error' } as const;
