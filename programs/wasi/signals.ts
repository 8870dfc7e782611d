/**
 * Signals, which WASI lacks. A program that imports `orrery.signal_want` and `orrery.signal_fd` can handle them: it
 * reads one byte for each signal that it wants. The numbers are those of Go's `syscall` package for wasip1.
 */
import { ERRNO, Flag } from './abi.ts';
import type { Call, WasiContext } from './descriptor.ts';
import { InputPipe } from './pipes.ts';

const NAMES: readonly string[] =
  'NONE HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH POLL PWR SYS'
    .split(' ')
    .map((name) => `SIG${name}`);

/** The signals that do not end a process that has no handler. */
const IGNORED = /^SIG(NONE|CHLD|CONT|URG|WINCH)$/;
/** On Linux, Go's runtime catches all other signals and ignores them. */
const FATAL_IN_GO = /^SIG(HUP|INT|QUIT|ILL|TRAP|ABRT|BUS|FPE|KILL|SEGV|TERM|SYS)$/;

export const signalNameOf = (number: number): string | undefined => NAMES[number];

export class Signals {
  private readonly wanted = new Set<number>();
  private readonly pipe = Object.assign(new InputPipe(true), { flags: Flag.nonBlocking });
  private fd: number | undefined;
  private readonly isGo: boolean;

  constructor(isGo: boolean) {
    this.isGo = isGo;
  }

  /** Returns false if the signal ends the process. */
  deliver(name: string): boolean {
    const number = NAMES.indexOf(name);
    if (name === 'SIGKILL' || !this.wanted.has(number)) return this.isGo ? !FATAL_IN_GO.test(name) : IGNORED.test(name);
    this.pipe.push(String.fromCharCode(number));
    return true;
  }

  calls({ memory, descriptors }: WasiContext): Readonly<Record<string, Call>> {
    return {
      signal_fd: (result: number) => memory.setU32(result, (this.fd ??= descriptors.add(this.pipe))),
      signal_want: (number: number, isWanted: number) => {
        if (NAMES[number] === undefined) return ERRNO.EINVAL;
        if (isWanted === 0) this.wanted.delete(number);
        else this.wanted.add(number);
        return 0;
      },
    };
  }
}
