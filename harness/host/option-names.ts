/** A search names its settings as its caller does: flags for the command, and options for `assertHolds`. */

export interface Caller {
  /** Whether `assertHolds` has started the search. Its messages then give no advice that needs a flag. */
  readonly isForTest?: boolean | undefined;
}

export const optionName = ({ isForTest }: Caller, name: string): string =>
  isForTest ? `assertHolds.${name}` : `--${name}`;
