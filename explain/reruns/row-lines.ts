/**
 * Finds the source lines of trace rows, by repeating the run and watching its custom nodes. The repetition is recorded too, so
 * that each turn of a node is matched to its own row, even if the node has many turns at one instant.
 */
import { countBelow } from '../../sim/base/binary-search.ts';
import { sourceFrames } from '../../sim/base/source-line.ts';
import type { RunResult, Scenario, TraceData } from '../../sim/index.ts';
import type { World } from '../../sim/internal.ts';
import type { Node } from '../../sim/world/nodes/node.ts';
import { Events } from '../trace/events.ts';
import { breakpointsOf } from './breakpoints.ts';
import { keyOf, stackOf, type Stack } from './call-stack.ts';
import { followed, type Follower } from './followed-run.ts';
import { rerun } from './rerun.ts';
import { currentStack, RANK, Turn, watch, type Use } from './watched-node.ts';

const EMPTY_PAYLOADS: readonly unknown[] = [undefined, 'null', '{}'];

/** Returns the rows of an instant whose nodes are those of `some`. */
function rowsAt({ at, node }: TraceData, time: number, some: readonly number[]): number[] {
  const nodes = new Set(some.map((row) => node[row - 1]));
  const rows: number[] = [];
  for (let i = countBelow(at, time); at[i] === time; i++) if (nodes.has(node[i])) rows.push(i + 1);
  return rows;
}

/** The steps of a run and its HTML report share one repetition. */
const latest = new WeakMap<TraceData, RowLines>();

export class RowLines implements Follower {
  private readonly trace: TraceData;
  private readonly events: Events;
  /** By time: all rows of the nodes that have a wanted row then. */
  private readonly wanted: ReadonlyMap<number, readonly number[]>;
  /** By the row that ends a node's loading: the row of its boot. */
  private readonly boots: ReadonlyMap<number, number>;
  private readonly turns = new Map<number, Turn[]>();
  private readonly sends = new Map<number, Error>();
  /** The nodes that are being watched, each with its current turn. */
  private readonly watched = new Map<Node, Turn>();
  private stops: (() => void)[] = [];
  private isChecking = false;
  private world: World | undefined;
  /** The frames of the code that has started the run. */
  private callers: ReadonlySet<string> = new Set();

  private constructor(events: Events, rows: readonly number[]) {
    this.trace = events.trace;
    this.events = events;
    this.boots = new Map(Object.entries(events.trace.loadings ?? {}).map(([boot, row]) => [row, Number(boot)]));
    const byTime = Map.groupBy(rows, (row) => events.at(row));
    this.wanted = new Map([...byTime].map(([at, some]) => [at, rowsAt(events.trace, at, some)]));
  }

  /** Returns undefined if the repetition differs from the run. */
  static of(result: RunResult, scenario: Scenario, rows: readonly number[]): RowLines | undefined {
    const { trace } = result;
    if (trace === undefined || rows.length === 0) return undefined;
    const earlier = latest.get(trace);
    if (earlier !== undefined && rows.every((row) => earlier.has(row))) return earlier;
    const last = rows.reduce((a, b) => Math.max(a, b));
    const window = { from: trace.from, to: trace.at[last - 1] as number, maxRows: trace.at.length };
    const events = new Events(trace, result.nodes);
    // An actor that compares parts of its state by identity can notice the proxies of a light recording.
    for (const isLight of [true, false]) {
      const lines = new RowLines(events, rows);
      const again = rerun(result, followed(scenario, lines), { record: { ...window, isLight } });
      const isSame = (row: number): boolean =>
        (['at', 'node', 'kind'] as const).every((name) => again?.trace?.[name][row - 1] === trace[name][row - 1]);
      if (again?.digest !== result.digest || !rows.every(isSame)) continue;
      latest.set(trace, lines);
      return lines;
    }
    return undefined;
  }

  private has(row: number): boolean {
    return this.wanted.get(this.events.at(row))?.includes(row) === true;
  }

  /** Returns the stack of a sending, or else of the row's event. `field` is the top-level field of the state that matters most. */
  stackOf(row: number, field?: unknown): Stack | undefined {
    const site = this.sends.get(row);
    if (site !== undefined) return this.stackAt({ rank: RANK.send, site });
    const { events } = this;
    const isReply = (one: number): boolean =>
      events.kind(one) === 'send' && events.isResponse(one) && !events.isError(one);
    const hasValue = (one: number): boolean => isReply(one) && !EMPTY_PAYLOADS.includes(events.payload(one));
    // The end of a method says less than the wait from which it has continued.
    const startsHandler = events.kind(row) === 'deliver' && !events.isResponse(row);
    const returnRank = this.rowsOfEvent(row).some(hasValue) ? RANK.reply : startsHandler ? RANK.return : RANK.end;
    const turns = this.turnsOfEvent(row);
    const returns = turns.map(({ lastReturn }): Use => ({ rank: returnRank, site: lastReturn }));
    const uses = turns.flatMap((turn) => turn.uses.concat(turn.fields.get(field) ?? []));
    const ranked = [...uses, ...returns].toSorted((a, b) => a.rank - b.rank).toReversed();
    const isOwnReply = isReply(row) && events.eventOf[row] !== row;
    for (const use of isOwnReply ? [...returns.toReversed(), ...ranked] : ranked) {
      const stack = this.stackAt(use);
      if (stack !== undefined) return stack;
    }
    return undefined;
  }

  /** Returns the stack at which an event has written a field, if the write itself was seen. */
  writeOf(row: number, field: unknown): Stack | undefined {
    const uses = this.turnsOfEvent(row).map(({ fields }) => fields.get(field));
    const write = uses.findLast((use) => use?.rank === RANK.write);
    return write && this.stackAt(write);
  }

  /** Returns the top-level fields of the state that the row's event has changed. */
  changedFields(row: number): unknown[] {
    const fields = this.rowsOfEvent(row).flatMap((one) => this.fieldsOf(one));
    return [...new Set(fields)];
  }

  /** The trace has the changes of a row that loads a node's state at the node's boot. */
  private fieldsOf(row: number): unknown[] {
    return this.trace.changes?.[this.boots.get(row) ?? row]?.map(({ path }) => path[0]) ?? [];
  }

  private turnsOfEvent(row: number): Turn[] {
    return this.rowsOfEvent(row).flatMap((one) => this.turns.get(one) ?? []);
  }

  private rowsOfEvent(row: number): number[] {
    const rows: number[] = [];
    for (let one = this.events.eventOf[row] ?? 0; one > 0; one = this.events.next[one] ?? 0) rows.push(one);
    return rows;
  }

  /** Replaces the secrets of the run in a string. */
  masked(text: string): string {
    return this.world?.mask?.(text) ?? text;
  }

  private stackAt({ rank, site }: Use): Stack | undefined {
    const frames = sourceFrames(site).filter((frame) => !this.callers.has(keyOf(frame)));
    return stackOf(frames, rank === RANK.write);
  }

  start(world: World): void {
    this.world = world;
    this.callers = new Set(sourceFrames(currentStack()).map(keyOf));
    // The operations of async nodes then remember their places.
    if (world.guards.hasAsyncNodes) world.guards.traces = 1;
    const { recording } = world;
    if (recording === undefined) return;
    // The recorder compares a node's state after each of its turns, and must see the real state.
    const observe = recording.observe.bind(recording);
    recording.observe = (node, given) => {
      const turn = this.watched.get(node);
      if (turn === undefined) return observe(node, given);
      this.stopWatching();
      observe(node, given);
      this.endTurn(node, turn, given ?? world.queue.currentCause);
      this.watched.set(node, this.newTurn(node));
      this.startWatching();
    };
  }

  check: NonNullable<Follower['check']> = (_check, run) => {
    const handled = run.handled?.bind(run);
    if (handled === undefined) return;
    run.handled = (node) => {
      this.isChecking = true;
      handled(node);
      this.isChecking = false;
    };
  };

  event(world: World, dispatch: () => void): void {
    const rows = this.wanted.get(world.now);
    if (rows === undefined) return dispatch();
    for (const index of new Set(rows.map((row) => this.trace.node[row - 1] as number))) {
      const node = world.nodes[index] as Node;
      this.watched.set(node, this.newTurn(node));
    }
    breakpointsOf(world).setActive(true);
    this.startWatching();
    try {
      dispatch();
    } finally {
      this.stopWatching();
      this.watched.clear();
      breakpointsOf(world).setActive(false);
    }
  }

  private newTurn({ index, world }: Node): Turn {
    const rows = this.wanted.get(world.now)?.filter((row) => this.trace.node[row - 1] === index) ?? [];
    const fields = rows.flatMap((row) => this.fieldsOf(row));
    return new Turn(new Set(fields), world.trace?.trace.rows ?? 0);
  }

  private startWatching(): void {
    this.stops = [...this.watched.keys()].map((node) =>
      watch(node, () => (this.isChecking || node.world.guards.isObserving ? undefined : this.watched.get(node))),
    );
  }

  private stopWatching(): void {
    for (const stop of this.stops.splice(0).toReversed()) stop();
  }

  private endTurn({ index, world }: Node, turn: Turn, current: number): void {
    turn.end();
    const { trace, events } = this;
    const own = this.wanted.get(world.now)?.filter((row) => trace.node[row - 1] === index) ?? [];
    const last = own.findLast((row) => row <= (world.trace?.trace.rows ?? 0)) ?? 0;
    // A turn that resumes after a wait and changes nothing has no row. It belongs to its outputs, or to its fsync.
    const next = own.find((one) => one > last) ?? 0;
    const reply = events.kind(next) === 'send' && events.isResponse(next) ? next : 0;
    const output = last > turn.rowsBefore || events.kind(last) === 'sync' ? last : reply;
    const row = own.includes(current) ? current : output;
    if (row > 0) this.turns.getOrInsert(row, []).push(turn);
    const sends = own.filter((one) => one > turn.rowsBefore && events.kind(one) === 'send');
    for (const { message, site } of turn.sends) {
      const sending = sends.find((one) => !this.sends.has(one) && events.label(one) === message);
      if (sending !== undefined) this.sends.set(sending, site);
    }
  }
}
