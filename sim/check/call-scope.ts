/**
 * Evaluates an SLO on the calls that a component receives, as its callers see them. Each attempt is one request, as in Envoy's upstream
 * statistics, so timeouts and connection failures count and a retry does not hide an error.
 */
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { NEVER, type Micros } from '../base/time.ts';
import type { Operation, Outcome } from '../history/operation.ts';
import { clientOfRequest } from '../history/request-ids.ts';
import type { NodeRef } from '../world/actors/actor.ts';
import { CallError } from '../world/calls/call-error.ts';
import type { CallObserver, ObservedCall } from '../world/calls/call-observer.ts';
import type { Check, RunView } from './core/check.ts';
import { notEvaluated } from './core/not-evaluated.ts';

/** Selects calls by their callee, caller and endpoint. Health checks, other control messages and long polls are never selected. */
export interface CallScope {
  /** The nodes that receive the calls. */
  readonly nodes: readonly NodeRef[];
  /**
   * The nodes whose calls count.
   * @defaultValue All nodes except `nodes`.
   */
  readonly callers?: readonly NodeRef[];
  /**
   * The `endpoint` field that the payload of a call must have.
   * @defaultValue Calls to all endpoints count.
   */
  readonly endpoint?: string;
  /**
   * Whether the nodes are one replica group. A call that a caller repeats at once on another node, because the first was unreachable or
   * not the primary, then counts as one request with the total latency.
   * @defaultValue `false`
   */
  readonly failover?: boolean;
}

const CALL_SCOPE: OptionFields<CallScope> = {
  nodes: 'a list of the nodes that receive the calls',
  callers: true,
  endpoint: true,
  failover: 'true or false',
};

interface Payload {
  readonly endpoint?: unknown;
  readonly operation?: unknown;
  readonly op?: unknown;
  readonly key?: unknown;
  /** The time for which the callee may hold a long poll. */
  readonly wait?: unknown;
}

const payloadOf = ({ payload }: ObservedCall): Payload => payload ?? {};

const isLongPoll = ({ wait }: Payload): boolean => typeof wait === 'number' && wait > 0;

/** A health check that goes through a dependency reads this key, and belongs to no client's operation. */
const isProbe = ({ key, operation }: Payload): boolean => key === 'probe' && operation === undefined;

/**
 * Passes the events of the calls in `scope` to `observer`. Call it when a check begins.
 * @throws ConfigError if the scope is invalid.
 */
export function observeCalls(view: RunView, scope: CallScope, observer: CallObserver): void {
  const { nodes, callers, endpoint } = checkOptions(scope, CALL_SCOPE, 'scope');
  if (!Array.isArray(nodes) || nodes.length === 0) throw new ConfigError('scope.nodes', nodes, 'a list of nodes');
  const listed = new Set((callers ?? nodes).map((node: NodeRef) => view.node(node).id));
  const selected: CallObserver = (event, call, at, failure) => {
    if (listed.has(call.callerNode?.id ?? '') !== (callers !== undefined)) return;
    const payload = payloadOf(call);
    if (isLongPoll(payload) || isProbe(payload)) return;
    if (endpoint === undefined || payload.endpoint === endpoint) observer(event, call, at, failure);
  };
  for (const node of nodes) view.observe?.(node as NodeRef, selected);
}

/** Returns whether a caller that knows several addresses tries the next one after this failure. */
const causesFailover = (failure: unknown): boolean =>
  failure instanceof CallError && (failure.kind === 'reset' || ['not-primary', 'not-leader'].includes(failure.code));

/** Converts the events of calls to requests. A cancelled call is `pending`, and completes when its caller stops waiting. */
class CallRequests {
  count = 0;
  readonly readers: ((request: Operation) => void)[] = [];
  private readonly failsOver: boolean;
  private readonly starts = new Map<ObservedCall, Micros>();
  /** The calls that failed at `heldAt`, and that their callers may still repeat on another node. */
  private held: { readonly call: ObservedCall; readonly start: Micros }[] = [];
  private heldAt: Micros = 0;

  constructor(failsOver: boolean) {
    this.failsOver = failsOver;
  }

  readonly observer: CallObserver = (event, call, at, failure) => {
    if (at > this.heldAt) this.releaseHeld();
    if (event === 'sent') this.starts.set(call, this.continuedFrom(call) ?? at);
    if (event !== 'succeeded' && event !== 'failed' && event !== 'cancelled') return;
    const start = this.starts.get(call);
    if (start === undefined) return;
    this.starts.delete(call);
    if (event !== 'failed') this.emit(call, start, at, event === 'succeeded' ? 'ok' : 'pending');
    else if (this.failsOver && causesFailover(failure)) {
      this.held.push({ call, start });
      this.heldAt = at;
    } else this.emit(call, start, at, 'fail');
  };

  /** Emits the calls that are still open, except those of callers that have crashed. */
  finish(): void {
    this.releaseHeld();
    for (const [call, start] of this.starts)
      if (call.callerNode?.life === call.life) this.emit(call, start, NEVER, 'pending');
    this.starts.clear();
  }

  /** Returns the start of the failed call that `next` repeats, if there is one. */
  private continuedFrom(next: ObservedCall): Micros | undefined {
    const at = this.held.findLastIndex(
      ({ call }) =>
        call.callerNode === next.callerNode &&
        call.to !== next.to &&
        call.message === next.message &&
        payloadOf(call).operation === payloadOf(next).operation,
    );
    return at < 0 ? undefined : this.held.splice(at, 1)[0]?.start;
  }

  private releaseHeld(): void {
    if (this.held.length === 0) return;
    for (const { call, start } of this.held) this.emit(call, start, this.heldAt, 'fail');
    this.held = [];
  }

  private emit(call: ObservedCall, invokedAt: Micros, completedAt: Micros, outcome: Outcome): void {
    const id = this.count++;
    const { endpoint, operation, op } = payloadOf(call);
    const request: Operation = {
      id,
      client: typeof operation === 'string' ? clientOfRequest(operation) : (call.callerNode?.id ?? ''),
      f: op === 'read' ? op : call.message,
      key: '',
      input: undefined,
      output: undefined,
      outcome,
      invoked: id,
      completed: id,
      invokedAt,
      completedAt,
      ...(typeof endpoint === 'string' && { endpoint }),
    };
    for (const read of this.readers) read(request);
  }
}

/**
 * Evaluates a latency, availability or error rate SLO on the calls in `scope` instead of on user requests.
 * @example forCalls({ nodes: api, endpoint: 'search' }, latencySlo({ within: '200ms' }))
 * @throws ConfigError if `check` is another kind of check.
 */
export function forCalls(scope: CallScope, check: Check): Check {
  checkOptions(scope, CALL_SCOPE, 'forCalls');
  if (check.needsHistory !== false || check.needsFaults === true)
    throw new ConfigError('forCalls', check.name, 'a latency, availability or error rate SLO');
  return {
    ...check,
    promise: check.promise.replace('of requests', 'of calls'),
    begin(view) {
      const calls = new CallRequests(scope.failover === true);
      observeCalls(view, scope, calls.observer);
      const follow: RunView['follow'] = (read) => {
        calls.readers.push(read);
        return () => true;
      };
      const run = check.begin(
        Object.create(view, {
          follow: { value: follow },
          measures: { value: 'calls' },
          cite: { value: undefined },
          neverBegun: { value: () => [] },
        }),
      );
      return {
        ...(run.handled && { handled: run.handled.bind(run) }),
        finish() {
          calls.finish();
          if (calls.count === 0) return notEvaluated(check, 'no such call was made');
          const verdict = run.finish();
          // Calls are not in the history, so the witness cannot list them.
          const nodes = scope.nodes.map(({ id }) => id);
          return verdict.witness ? { ...verdict, witness: { ...verdict.witness, operations: [], nodes } } : verdict;
        },
      };
    },
  };
}
