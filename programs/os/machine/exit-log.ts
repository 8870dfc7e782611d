/**
 * The unexpected exits of a node's program. Reports read them from the node's inventory, because a result may have no
 * trace, and keeps only the most recent output.
 */
import { DISCONNECTED, UNREACHABLE } from '../../../sim/base/connection-errors.ts';
import type { Micros } from '../../../sim/index.ts';

/** Of a crash loop, the first exits and the last one are kept. */
const KEPT = 20;

interface Circumstances {
  readonly hasCrashed: boolean;
  readonly hasListened: boolean;
  readonly hasStarted: boolean;
  /** Whether a server was still starting. Such an exit is left to the check of the start-up, because a restart can fix it. */
  readonly isTooEarly?: boolean;
}

export interface ProgramExit {
  readonly at: Micros;
  readonly code: number;
  readonly error: string | undefined;
  readonly hasListened: boolean;
}

export class ExitLog {
  /** The exits that an uncaught error or a panic caused. */
  readonly crashes: ProgramExit[] = [];
  /** The same, apart from those of a start-up that could not reach a server or that a restart has completed. */
  crashesInService: ProgramExit[] = [];
  /** The deliberate exits with a code other than 0 after a start-up. */
  readonly failures: ProgramExit[] = [];
  lastAt: Micros = -1;
  private readonly exits: string[] = [];

  /** explain/facts/program-exits.ts parses the entries. */
  get inventory(): { readonly exits?: readonly string[] } {
    return this.exits.length === 0 ? {} : { exits: [...this.exits] };
  }

  listened(): void {
    this.crashesInService = this.crashesInService.filter(({ hasListened }) => hasListened);
  }

  add(
    at: Micros,
    code: number,
    error: string | undefined,
    { hasCrashed, hasListened, hasStarted, isTooEarly = false }: Circumstances,
  ): void {
    this.lastAt = at;
    const exit = { at, code, error, hasListened };
    if (hasCrashed && !isTooEarly) this.crashes.push(exit);
    // A worker never listens, and a server may listen before it has connected.
    const isFailFast = UNREACHABLE.test(error ?? '')
      ? !(hasListened && hasStarted)
      : DISCONNECTED.test(error ?? '') && !hasStarted;
    if (!isFailFast && !isTooEarly) {
      if (hasCrashed) this.crashesInService.push(exit);
      else if (code !== 0 && hasStarted) this.failures.push(exit);
    }
    const cause = code === 0 || error === undefined ? '' : `: ${error}`;
    this.exits[Math.min(this.exits.length, KEPT - 1)] = `${at}us code ${code}${cause}`;
  }
}
