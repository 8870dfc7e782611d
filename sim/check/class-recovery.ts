/** Measures the recovery of one class of requests, whether the run keeps its history or drops it. */
import { s, type Micros } from '../base/time.ts';
import { clientNodeOf, userRequests } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import { asServed, isInClass, isWhole, shardOfNode, withAllKeys } from '../history/request-classes.ts';
import type { ByRequestClass, RequestClass } from '../history/request-classes.ts';
import type { FaultlessRun, RunView } from './core/check.ts';
import type { RecoverySpan } from './recovery-steps.ts';
import { measureRecovery, RecoveryMeter, type Recovery } from './recovery-time.ts';
import { DOWN_BELOW, isWorseThanOthers, type Sample } from './core/service-level.ts';

/** Returns false for a request that a client has left open because it is paused at the end of the run: no response can reach it. */
export const isAnswerable = (request: Operation, view: RunView): boolean =>
  request.outcome !== 'pending' || view.node(clientNodeOf(request)).status !== 'paused';

/** Returns the user requests of a class that are answerable. */
export function answerableRequests({ nodes, operations }: FaultlessRun, of: RequestClass): readonly Operation[] {
  const paused = new Set(nodes.filter(({ status }) => status === 'paused').map(({ id }) => id));
  const requests = userRequests(operations).filter(
    (one) => isInClass(one, of) && (one.outcome !== 'pending' || !paused.has(clientNodeOf(one))),
  );
  return isWhole(of) ? requests : requests.map(asServed);
}

export class ClassRecovery {
  readonly of: RequestClass;
  readonly span: RecoverySpan;
  /** The outcomes of the requests from the first fault on. */
  readonly sinceFault: Sample = { ok: 0, failed: 0 };
  private readonly meter: RecoveryMeter | undefined;
  private readonly kept: Operation[] = [];
  private result: Recovery | undefined = undefined;

  constructor(span: RecoverySpan, of: RequestClass, isStreamed: boolean) {
    this.of = of;
    this.span = { ...span, isPart: !isWhole(of) };
    this.meter = isStreamed ? new RecoveryMeter(this.span) : undefined;
  }

  add(request: Operation): void {
    const { firstFaultAt, end } = this.span;
    const { outcome, invokedAt } = request;
    const isKnown = outcome !== 'pending' || invokedAt + s(1) < end;
    if (invokedAt >= firstFaultAt && isKnown) this.sinceFault[outcome === 'ok' ? 'ok' : 'failed']++;
    if (this.meter === undefined) this.kept.push(request);
    else this.meter.add(request);
  }

  /** Pass `client` if only the requests of that node were added. */
  finish(view: RunView, client?: string): Recovery {
    const { meter, span, of } = this;
    const isOwn = (one: { readonly client: string }): boolean => client === undefined || clientNodeOf(one) === client;
    // A request that was never sent has no endpoint or kind.
    const unsent = (longest: Micros, sent: readonly Operation[]) =>
      isWhole(of) ? view.neverBegun(longest, sent).filter(isOwn) : [];
    this.result ??= meter?.finish(unsent(0, []));
    if (this.result !== undefined) return this.result;
    const requests = meter === undefined ? this.kept : answerableRequests(view, of).filter(isOwn);
    return (this.result = measureRecovery({ ...span, requests, unsent: (longest) => unsent(longest, requests) }));
  }
}

/** Returns the classes that are evaluated besides all requests together. Call it when the run has ended. */
export const notableParts = <S extends ClassRecovery>(classes: ByRequestClass<S>): readonly S[] =>
  classes
    .parts()
    .map(([, part]) => part)
    .filter(
      ({ of, sinceFault }) =>
        of.shard === undefined || isWorseThanOthers(sinceFault, (classes.get(withAllKeys(of)) as S).sinceFault),
    );

/** Returns the classes of the shards whose nodes are all down. */
export const deadShards = <S extends ClassRecovery>(classes: ByRequestClass<S>, view: RunView): readonly S[] =>
  [...Map.groupBy(view.nodes, ({ id }) => shardOfNode(id))].flatMap(([shard, nodes]) =>
    nodes.every(({ status }) => status !== 'up') ? classes.ofShard(shard) : [],
  );

/**
 * Returns whether the failures of a class are the excess of a load that has grown. Only the baseline goodput is
 * required, and a small class has too few requests to show the growth itself.
 */
export const isExcessLoad = (part: Recovery, whole: Recovery): boolean =>
  part.status !== 'not measured' &&
  whole.status !== 'not measured' &&
  whole.requiredShare < 0.95 &&
  part.outageShare < 1 &&
  part.outageShare >= whole.requiredShare / 2;

/** Returns the service level during the last outage. */
export const outageLevel = ({ outageShare }: { readonly outageShare: number }): 'down' | 'degraded' =>
  outageShare < DOWN_BELOW ? 'down' : 'degraded';
