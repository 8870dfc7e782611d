/** Records how each incarnation of a program ended, to decide whether the program ever got past its start-up. */
import type { Micros, StartUpFailure } from '../../../sim/index.ts';

/** Start-up lasts at least this long. */
const START_UP: Micros = 1_000_000;

interface Incarnation {
  readonly bootedAt: Micros;
  /** Absent while it runs, and if a fault ended it. */
  ending?: StartUpFailure | 'started';
}

export interface Exit {
  readonly at: Micros;
  readonly code: number;
  /** The last error message that it printed. */
  readonly error: string | undefined;
  /** Whether it exited in the event that booted it. */
  readonly isBooting: boolean;
  /** Whether the main module is still in a top-level `await`, and has neither listened on a port nor completed an operation. */
  readonly isInitialising: boolean;
}

export class StartUpLog {
  private readonly incarnations: Incarnation[] = [];

  /** Whether the latest incarnation has exited after its start-up. */
  get hasExitedLate(): boolean {
    return this.incarnations.at(-1)?.ending === 'started';
  }

  get hasBooted(): boolean {
    return this.incarnations.length > 0;
  }

  booted(at: Micros): void {
    this.incarnations.push({ bootedAt: at });
  }

  exited({ at, code, error, isBooting, isInitialising }: Exit): void {
    const current = this.incarnations.at(-1) as Incarnation;
    const hasFailed = code !== 0 && (isInitialising || at - current.bootedAt <= START_UP);
    const reason = `exit code ${code}${error === undefined ? '' : `: ${error}`}`;
    current.ending ??= hasFailed ? { at, isAtBoot: isBooting && at === 0, reason } : 'started';
  }

  /** The failure of the first incarnation, unless a later one started: a supervisor may restart a program until its database is up. */
  failure(now: Micros): StartUpFailure | undefined {
    const { incarnations } = this;
    const first = incarnations[0]?.ending;
    if (typeof first !== 'object') return undefined;
    const longestFailure = incarnations.reduce(
      (longest, { bootedAt, ending }) =>
        typeof ending === 'object' ? Math.max(longest, ending.at - bootedAt) : longest,
      0,
    );
    // An incarnation that was cut short by a fault or by the end of the run counts only if it outlived those that failed.
    const hasStarted = ({ bootedAt, ending }: Incarnation, i: number): boolean =>
      ending === undefined ? (incarnations[i + 1]?.bootedAt ?? now) - bootedAt > longestFailure : ending === 'started';
    return incarnations.some(hasStarted) ? undefined : first;
  }
}
