/**
 * The calls and settings of a scenario that cannot mean anything. A run collects them and throws the first at its end, unless the
 * scenario or its project has declared it.
 */
import { exceptionFor, intendedLine, type Exceptions } from '../../base/diagnostics/exceptions.ts';
import { SetUpError } from '../../base/errors.ts';
import type { ActorWarning } from './actor-warning.ts';

/** A correct scenario can have these, as with a fake of an outside service, or a parameter that selects the transport. */
const MAY_BE_INTENDED: readonly ActorWarning['code'][] = ['shared-state', 'private-fields', 'ineffective-setting'];

export class MistakeError extends SetUpError {
  /** Whether a run that takes stack traces might add the line. */
  readonly mayHaveLine: boolean;

  constructor(mistake: ActorWarning) {
    super(mistake.subject, mistake.code, mistake.message);
    this.mayHaveLine = mistake.source === undefined && !MAY_BE_INTENDED.includes(mistake.code);
    const exception = MAY_BE_INTENDED.includes(mistake.code)
      ? `. If that is intended, add ${intendedLine([mistake])}`
      : '';
    this.message = mistake.message + exception;
    // The stack starts with the message, and test runners print it instead.
    Error.captureStackTrace?.(this, MistakeError);
  }
}

/** @throws MistakeError for the first mistake that has no exception. */
export function rejectMistakes(mistakes: readonly ActorWarning[], exceptions: Exceptions): void {
  const first = mistakes.find((one) => exceptionFor(exceptions, one) === undefined);
  if (first !== undefined) throw new MistakeError(first);
}
