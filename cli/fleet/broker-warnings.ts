/** Prints broker errors, and suppresses consecutive duplicates. */
import { setTimeout as wait } from 'node:timers/promises';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { classifyBrokerError } from './broker-errors.ts';

/** An emitter of error events. */
export interface ErrorEmitter {
  on(event: 'error', listener: (error: Error) => void): unknown;
}

interface Opened extends ErrorEmitter {
  waitUntilReady(): Promise<void>;
  close(): Promise<void>;
}

/** The retry interval for a connection that does not reconnect by itself, in milliseconds. */
const AGAIN_MS = 2_000;

export class BrokerWarnings {
  private readonly notify: (line: string) => void;
  private reported = '';
  /** Rejects the pending first connection. It is set only while that connection is being opened. */
  private refuse: ((error: Exit) => void) | undefined;

  constructor(notify: (line: string) => void) {
    this.notify = notify;
  }

  take(error: unknown): void {
    const problem = classifyBrokerError(error);
    if (problem === undefined) return;
    const { text, isFinal } = problem;
    if (isFinal && this.refuse !== undefined)
      return this.refuse(new Exit(ExitCode.usage, `cannot use the broker: ${text}`));
    if (text !== this.reported) this.notify(`broker unavailable: ${text}; retrying`);
    this.reported = text;
  }

  /**
   * Retries `open` until the connection is ready.
   * @throws Exit on a permanent error.
   */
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
      this.reported = '';
    }
  }
}
