/** Trouble with the broker, told once as long as it stays the same. */
import { setTimeout as wait } from 'node:timers/promises';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { troubleIn } from './broker-errors.ts';

/** What tells its errors. */
export interface Heard {
  on(event: 'error', listener: (error: Error) => void): unknown;
}

interface Opened extends Heard {
  waitUntilReady(): Promise<void>;
  close(): Promise<void>;
}

/** Host time between two attempts to open a connection that does not try again by itself, ms. */
const AGAIN_MS = 2_000;

export class Complaints {
  private readonly tell: (line: string) => void;
  private told = '';
  /** There while the first connection is being opened. */
  private refuse: ((error: Exit) => void) | undefined;

  constructor(tell: (line: string) => void) {
    this.tell = tell;
  }

  take(error: unknown): void {
    const trouble = troubleIn(error);
    if (trouble === undefined) return;
    const { text, isFinal } = trouble;
    if (isFinal && this.refuse !== undefined)
      return this.refuse(new Exit(ExitCode.usage, `the broker cannot be used: ${text}`));
    if (text !== this.told) this.tell(`no broker: ${text}; trying again`);
    this.told = text;
  }

  /** Opens until it is ready. Throws Exit for trouble that does not go away. */
  async untilReady<T extends Opened>(open: () => T): Promise<T> {
    const refused = new Promise<never>((_, refuse) => {
      this.refuse = refuse;
    });
    refused.catch(() => undefined);
    try {
      for (;;) {
        const opened = open();
        const ready = opened.waitUntilReady().then(
          () => true,
          (error: unknown) => {
            this.take(error);
            return false;
          },
        );
        if (await Promise.race([ready, refused])) return opened;
        await Promise.race([wait(AGAIN_MS), refused]);
        opened.close().catch(() => undefined);
      }
    } finally {
      this.refuse = undefined;
      this.told = '';
    }
  }
}
