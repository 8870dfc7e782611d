import type { ReportStatus } from '../../reports/model/report.ts';

/** The exit codes. Each identifies a class of outcome. */
export const ExitCode = {
  asExpected: 0,
  violated: 1,
  /** Invalid usage, configuration, scenario, fault or repro file. */
  usage: 2,
  undecided: 3,
  nothingMatched: 4,
  diverged: 5,
  internal: 70,
  interrupted: 130,
} as const;

export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

/** Ends a command with an exit code and an error message. */
export class Exit extends Error {
  readonly code: ExitCode;

  constructor(code: ExitCode, message: string) {
    super(message);
    this.name = 'Exit';
    this.code = code;
  }
}

/** The exit code for each status of a report, the most severe first. */
const BY_STATUS: Readonly<Record<ReportStatus, ExitCode>> = {
  error: ExitCode.usage,
  'not deterministic': ExitCode.diverged,
  failed: ExitCode.violated,
  undecided: ExitCode.undecided,
  interrupted: ExitCode.interrupted,
  empty: ExitCode.nothingMatched,
  passed: ExitCode.asExpected,
  completed: ExitCode.asExpected,
};

export const exitCodeFor = (...statuses: readonly ReportStatus[]): ExitCode =>
  Object.entries(BY_STATUS).find(([status]) => statuses.includes(status as ReportStatus))?.[1] ?? ExitCode.asExpected;

/** An internal error has the status `error`. */
export const statusFor = (code: ExitCode): ReportStatus =>
  (Object.keys(BY_STATUS) as ReportStatus[]).find((status) => BY_STATUS[status] === code) ?? 'error';
