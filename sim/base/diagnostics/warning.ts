/** A warning is data. Code reads its `code` and `subject`, and only people read its `message`. */
import { ruleOf, type AdviceCode } from './diagnostic.ts';

export interface Warning {
  /** Identifies the kind of warning, such as `lost-work`. It stays the same in later releases. */
  readonly code: string;
  /** The component, machine, route, fault, check or setting that it is about. It is empty for the run as a whole. */
  readonly subject: string;
  /** Distinguishes the warnings that have one code and subject, such as `caller-stopped api`. It is stable too. */
  readonly cause?: string;
  readonly message: string;
  /** The other components that it concerns. */
  readonly related?: readonly string[];
  /** The part of the message that says what to do. */
  readonly advice?: string;
}

export const warning = (code: AdviceCode, subject: string, message: string, cause?: string): Warning => ({
  code,
  subject,
  ...(cause !== undefined && { cause }),
  message,
});

/** A scenario's own code may warn with a plain string. */
export const asWarning = (given: Warning | string): Warning =>
  typeof given === 'string' ? warning('custom', '', given) : given;

export const distinctWarnings = <W extends Warning>(all: readonly W[]): readonly W[] => [
  ...new Map(all.map((one) => [JSON.stringify([one.code, one.subject, one.message]), one])).values(),
];

type Identity = Pick<Warning, 'code' | 'subject'> & { readonly cause?: string | undefined };

export const warningKey = ({ code, subject, cause }: Identity): string =>
  `${code}${subject && ` ${subject}`}${cause === undefined ? '' : ` (${cause})`}`;

/** Keeps the first warning with each code, subject and cause. */
export const onePerSubject = <W extends Identity>(all: readonly W[]): W[] =>
  [...Map.groupBy(all, warningKey).values()].map(([first]) => first as W);

export const isAdvice = ({ code }: Identity): boolean => ruleOf(code).severity === 'advice';

const WORK_CODES = [
  'lost-work',
  'repeated-work',
  'reordered-work',
  'half-done-work',
  'wrong-result',
  'hanging-operation',
  'late-recovery',
];

/**
 * Returns whether a warning is about harm that no fault excuses, or that outlasts the faults. The commands that inject their
 * own faults report these. A violation is a warning only if it is accepted.
 */
export const isAboutWork = ({ code }: Identity): boolean => WORK_CODES.includes(code);

/** A warning that a team has accepted. Without a `cause`, it accepts all causes. */
export interface AcceptedWarning extends Identity {
  readonly reason: string;
}

/** How a command treats warnings. */
export interface WarningPolicy {
  /** Whether a warning that is not accepted fails the command. */
  readonly strict: boolean;
  readonly accepted: readonly AcceptedWarning[];
}

/** Warnings after a policy has been applied. */
export interface WarningReview {
  /** The warnings that are not accepted. */
  readonly warnings: readonly Warning[];
  /** The policy's entries. One that has matched has those warnings, and the message of the first. */
  readonly accepted?: readonly (AcceptedWarning & {
    readonly message?: string;
    readonly matched?: readonly Warning[];
  })[];
  /** Set if the warnings fail the command. */
  readonly failsStrict?: true;
}

/** The code of the warning about a repro of another release. An upgrade causes it, so it never fails a command. */
export const OLD_REPRO = 'old-repro';

const accepts = (entry: Identity, { code, subject, cause }: Identity): boolean =>
  entry.code === code && entry.subject === subject && (entry.cause ?? cause) === cause;

export function reviewWarnings(all: readonly Warning[], policy: WarningPolicy | undefined): WarningReview {
  const { strict = false, accepted: entries = [] } = policy ?? {};
  const warnings = all.filter((one) => !entries.some((entry) => accepts(entry, one)));
  const accepted = entries.map((entry) => {
    const matched = all.filter((one) => accepts(entry, one));
    return matched[0] === undefined ? entry : { ...entry, message: matched[0].message, matched };
  });
  return {
    warnings,
    ...(accepted.length > 0 && { accepted }),
    ...(strict && warnings.some(({ code }) => code !== OLD_REPRO) && { failsStrict: true }),
  };
}
