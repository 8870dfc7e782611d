/**
 * Finds operations that were created but never started, as in `ctx.disk.fsync()` without `yield*`. A flow may create an
 * operation and wait for it later, so the decision is made at the end of the run.
 */
import type { FlowRun } from '../flows/flow.ts';
import type { Op } from '../flows/op.ts';

interface Created {
  readonly op: Op<unknown>;
  /** The function that has created it, such as `ctx.sleep`. */
  readonly name: string;
  /** Undefined in a step. */
  readonly flow: FlowRun | undefined;
  /** The number of waits that the flow had begun. */
  readonly waits: number;
  readonly site: Error | undefined;
}

/** Stack traces are slow, so only this many operations get one, after another of their kind has been left behind. */
const LATER_TRACES = 16;
/** A flow that is still running has forgotten an operation after this many other waits. */
const PATIENCE = 8;
const MAX_KEPT = 256;

export class ForgottenWaits {
  private created: Created[] = [];
  private readonly withoutStar: Created[] = [];
  private firstTraces: number;
  private laterTraces = LATER_TRACES;

  /** The first `traces` operations get a stack trace in any case. */
  constructor(traces: number) {
    this.firstTraces = traces;
  }

  add(op: Op<unknown>, name: string, flow: FlowRun | undefined): void {
    const { created } = this;
    while (created.length > 0 && !(created[created.length - 1] as Created).op.isNew) created.pop();
    const site = this.needsTrace(name, flow) ? new Error(name) : undefined;
    created.push({ op, name, flow, waits: flow?.waits ?? 0, site });
    if (created.length > MAX_KEPT) this.created = created.filter(isSuspect).slice(0, MAX_KEPT / 2);
  }

  /** Forgets the parts of a combinator, which starts them. */
  handOver(parts: readonly unknown[]): void {
    while (this.created.length > 0 && parts.includes(this.created.at(-1)?.op)) this.created.pop();
  }

  /** A plain `yield` waits, but loses the result and the failure. A sleep has neither. */
  yieldedWithoutStar(op: Op<unknown>): void {
    const one = this.created.findLast((other) => other.op === op);
    if (one === undefined || one.name === 'ctx.sleep') return;
    if (this.withoutStar.length < LATER_TRACES) this.withoutStar.push(one);
  }

  list(): readonly Created[] {
    return this.created
      .filter(isSuspect)
      .filter(({ flow, waits }) => flow === undefined || flow.hasReturned || flow.waits > waits + PATIENCE)
      .concat(this.withoutStar);
  }

  private needsTrace(name: string, flow: FlowRun | undefined): boolean {
    if (this.firstTraces > 0) return this.firstTraces-- > 0;
    if (this.laterTraces === 0) return false;
    for (const one of this.created)
      if (one.name === name && (one.flow !== flow || one.waits !== flow?.waits)) return this.laterTraces-- > 0;
    return false;
  }
}

/** A failed wait may have skipped the wait for the operation. */
const isSuspect = ({ op, flow, waits }: Created): boolean =>
  op.isNew && (flow === undefined || flow.lastFailed <= waits);
