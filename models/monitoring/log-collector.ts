/**
 * A log collector that periodically pulls the logs of other nodes. Nodes log every request that has an idempotency key,
 * at each service on its path, and their own decisions. The collector can then show what happened to a request, and
 * which node released a version, failed over or saw a flag change.
 *
 * Lines written between the last pull and a crash are lost, so a request may be missing from a server that handled it.
 * Lines are ordered by their writers' clocks, which may be skewed.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  defineModel,
  parsePeriod,
  s,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type LogLine,
  type LogBatch,
  type LogPosition,
  type Micros,
  type NodeRef,
  type OptionFields,
  wholeNumber,
} from '../../sim/internal.ts';

export interface LogCollectorOptions {
  /** The nodes to collect logs from. Any node can be used. */
  readonly from: readonly NodeRef[];
  /**
   * The interval between pulls. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly every?: Duration;
  /**
   * The maximum number of lines to keep. The oldest are dropped first.
   * @defaultValue `100_000`
   */
  readonly maxLines?: number;
}

const OPTIONS: OptionFields<LogCollectorOptions> = {
  from: 'a list of nodes',
  every: true,
  maxLines: true,
};

export interface CollectedLine extends LogLine {
  /** The node that wrote the line. */
  readonly node: string;
}

export interface LogCollectorState {
  /** The collected lines, in the order in which they were pulled. */
  lines: CollectedLine[];
  /** The read position in each node's log. */
  read: Map<string, LogPosition>;
}

export interface LogProtocol {
  /** Returns the log lines of an operation and its downstream calls, sorted by timestamp. */
  request(question: { readonly operation: string }): readonly CollectedLine[];
  /** Returns the audit trail: decisions such as releases and failovers. */
  trail(question: Record<never, never>): readonly CollectedLine[];
}

type LogContext = Context<LogCollectorState>;

const byTime = (a: CollectedLine, b: CollectedLine): number => a.at - b.at;

/**
 * Returns the collected lines of an operation, sorted by timestamp. They include its downstream calls, whose ids start
 * with its own, such as `ann-7/1`.
 */
export const linesForOperation = (
  state: Pick<LogCollectorState, 'lines'>,
  operation: string,
): readonly CollectedLine[] =>
  state.lines.filter((line) => line.operation === operation || line.operation.startsWith(`${operation}/`)).sort(byTime);

/** Returns the collected lines that record decisions instead of requests, sorted by timestamp. */
export const auditTrail = (state: Pick<LogCollectorState, 'lines'>): readonly CollectedLine[] =>
  state.lines.filter(({ operation }) => operation === '').sort(byTime);

/**
 * Creates a centralised log collector that pulls logs from other nodes. A crash loses all collected lines. Counters:
 * `lines`, `failed fetches`.
 * @throws ConfigError if an option is invalid.
 */
export function logCollector(options: LogCollectorOptions): Actor<LogCollectorState, LogProtocol> {
  checkOptions(options, OPTIONS, 'logCollector');
  const { from } = options;
  if (from.length === 0) throw new ConfigError('logCollector.from', from, 'at least one node');
  const every = parsePeriod(options.every ?? s(1), 'logCollector.every');
  const keeps = wholeNumber(options.maxLines ?? 100_000, 'logCollector.maxLines');
  return defineModel<LogCollectorState, LogProtocol>({
    role: 'logs',
    collects: from,
    init: () => ({ lines: [], read: new Map() }),
    start: (_state, ctx) => from.forEach((node) => ctx.spawn(following(node, { every, keeps }, ctx))),
    on: {
      request: (state, { operation }) => linesForOperation(state, operation).map((line) => ({ ...line })),
      trail: (state) => auditTrail(state).map((line) => ({ ...line })),
    },
  });
}

function* following(
  node: NodeRef,
  { every, keeps }: { readonly every: Micros; readonly keeps: number },
  ctx: LogContext,
): Flow {
  for (;;) {
    const at = ctx.clock.monotonic;
    try {
      const place = ctx.state.read.get(node.id) ?? { process: 0, line: 0 };
      const part = (yield* ctx.forward(node, '/logs', { ...place }, { timeout: every })) as LogBatch;
      ctx.count('lines', part.lines.length);
      ctx.update((state) => keep(state, node.id, part, keeps));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failed fetches');
    }
    yield* ctx.sleep(Math.max(1, at + every - ctx.clock.monotonic));
  }
}

function keep(state: LogCollectorState, node: string, { next, lines }: LogBatch, keeps: number): void {
  state.read.set(node, { ...next });
  for (const line of lines) state.lines.push({ ...line, node });
  if (state.lines.length > keeps) state.lines.splice(0, state.lines.length - keeps);
}
