/** The timeouts of one session, in virtual time. */
import type { Socket } from 'node:net';
import type { Connection } from '../../../programs/os/network/connection.ts';
import type { ServerHost } from '../../../programs/hosting/host.ts';
import { exceedsKernelLimit, parseTimeout, SOCKET_OPTIONS, TIMEOUTS, type Timeout } from '../sql/settings.ts';
import { statementsOf } from '../sql/statements.ts';

/** Less CPU time than this can be the cost of cold caches or of Orrery's own functions. */
const MIN_COMPUTATION_MS = 50;

/** The values of the settings in TRACKED. */
export type SettingValues = readonly (string | null | undefined)[];

/** The handle of a TLS socket has that of its TCP socket as its parent. */
interface Handle {
  readonly stream?: Connection;
  readonly _parent?: Handle;
}

export class Timers {
  #values: SettingValues = [];
  readonly #host: ServerHost;
  readonly #socket: Socket;
  #socketOptions: string;
  readonly #running = new Map<Timeout | 'sleep', () => void>();

  constructor(host: ServerHost, socket: Socket) {
    this.#host = host;
    this.#socket = socket;
    this.#socketOptions = this.#readSocketOptions().join();
  }

  /** Takes the values of the settings in TRACKED, and passes those for TCP to the kernel. */
  update(values: SettingValues): void {
    this.#values = values.map((value, i) =>
      value !== this.#values[i] && exceedsKernelLimit(TIMEOUTS[i] as Timeout, value ?? '0') ? this.#values[i] : value,
    );
    const options = this.#readSocketOptions();
    if (options.join() === this.#socketOptions) return;
    this.#socketOptions = options.join();
    const [idle, interval, probes, userTimeout] = options;
    // Node has no methods for most of these options.
    const handle = (this.#socket as { _handle?: Handle })._handle;
    const connection = (handle?._parent ?? handle)?.stream;
    connection?.setKeepAlive(true, idle, { interval: interval * 1_000_000, probes });
    connection?.setUserTimeout(userTimeout);
  }

  /** Calls `lost` if a periodic check finds that the connection has ended. */
  watchClient(lost: () => void): void {
    const socket = this.#socket;
    this.start('client_connection_check_interval', () =>
      socket.readableEnded || socket.destroyed ? lost() : this.watchClient(lost),
    );
  }

  /** Computation takes no virtual time, so a timeout that it would have reached is a gap. */
  checkComputation(sql: string, cpuMs = 0): void {
    if (cpuMs < MIN_COMPUTATION_MS) return;
    for (const name of ['statement_timeout', 'transaction_timeout'] as const) {
      const limit = this.#amount(name);
      if (limit > 0 && cpuMs > limit * statementsOf(sql).length)
        this.#host.gap(
          `a statement computed for longer than its ${name} of ${limit} ms, but computation takes no virtual time. Use pg_sleep() for a slow statement, or less data`,
        );
    }
  }

  get isCommitSynchronous(): boolean {
    return this.#values[TIMEOUTS.length] !== 'off';
  }

  /** Returns a timeout in microseconds, or 0 if it is off. */
  limit(name: Timeout): number {
    return this.#amount(name) * 1_000;
  }

  #amount(name: Timeout): number {
    const value = this.#values[TIMEOUTS.indexOf(name)] ?? '0';
    return value === '0' ? (SOCKET_OPTIONS[name]?.fallback ?? 0) : (parseTimeout(name, value) ?? 0);
  }

  #readSocketOptions(): [idle: number, interval: number, probes: number, userTimeout: number] {
    return [
      this.#amount('tcp_keepalives_idle'),
      this.#amount('tcp_keepalives_interval'),
      this.#amount('tcp_keepalives_count'),
      this.limit('tcp_user_timeout'),
    ];
  }

  /** Starts or restarts a timeout, unless it is off. */
  start(name: Timeout, expire: () => void): void {
    const limit = this.limit(name);
    this.stop(name);
    if (limit > 0) this.after(name, limit, expire);
  }

  after(name: Timeout | 'sleep', delay: number, expire: () => void): void {
    this.#host.noteExpiry?.(delay);
    this.#running.set(name, this.#host.after(delay, expire));
  }

  get willEndSession(): boolean {
    return (
      this.has('idle_in_transaction_session_timeout') ||
      this.has('transaction_timeout') ||
      this.has('idle_session_timeout')
    );
  }

  has(name: Timeout): boolean {
    return this.#running.has(name);
  }

  stop(...names: readonly (Timeout | 'sleep')[]): void {
    for (const name of names) {
      this.#running.get(name)?.();
      this.#running.delete(name);
    }
  }
}
