/** Performs the calls of the class, and records them in the history. */
import { programmingErrorIn } from '../base/programming-error.ts';
import { plural } from '../base/text.ts';
import { assertionLogOf, type Asserter } from '../check/core/assertions.ts';
import { recordCompletion, recordInvocation } from '../world/clients/client-operations.ts';
import type { Context, Stage } from './dependency.ts';
import type { Journal } from './journal.ts';
import type { Action, CallArguments, ClosingOptions } from './tools.ts';
import { describeError, describeValue, plainCopy } from './values.ts';
import { after, microtaskText } from './waits.ts';
import { copyObserved } from '../async/payloads.ts';

export const NO_PROGRAMMING_ERROR = 'no call throws a programming error';

const ASSERTER: Asserter = { node: undefined, locate: () => ({ place: undefined }), out: (effect) => effect() };

export type Mark = 'longPoll' | 'closing' | 'cancellable' | 'eager';

export interface NamedAction {
  readonly name: string;
  readonly run: Action;
  readonly marks: ReadonlySet<Mark>;
  /** Set for a closing action. */
  readonly workAfter?: ClosingOptions['workAfter'];
}

/** Returns whether a call of the action must settle, and leaves the class open. */
export const isOrdinary = ({ marks }: NamedAction): boolean => !marks.has('longPoll') && !marks.has('closing');

export interface CallPlan {
  readonly id: number;
  readonly action: NamedAction;
  readonly key: string;
  /** The wait from the call until its signal aborts. */
  readonly cancel?: number | 'before' | undefined;
  /** The number of uses of fakes that must end before that wait begins. */
  readonly ends?: number | undefined;
  /** Completes the sentence about its start. */
  readonly remark?: string;
  /** Set for a call that tests recovery. */
  readonly isProbe?: boolean;
}

/** Returns the text that tells errors apart, without the numbers that differ from run to run. */
export const errorSubject = (error: unknown): string => describeError(error).replaceAll(/\d+/g, '#');

const afterEndText = (wait: number): string =>
  wait > 0 ? '' : ` ${wait === 0 ? 'right' : plural(-wait, 'microtask')} after a fake has ended`;

export class Call {
  readonly plan: CallPlan;
  readonly span: number;
  /** Its id in the history. */
  readonly operation: number;
  /** The index of its first event, and of the one with which it has settled. */
  readonly began: number;
  ended = Infinity;
  outcome: 'pending' | 'ok' | 'failed' = 'pending';
  result: unknown = undefined;
  readsKey = false;
  /** Whether the action has returned a promise. */
  isAsync = false;
  /** Called when it has settled. */
  readonly followers: (() => void)[] = [];
  private readonly journal: Journal;
  private readonly hasChecks: boolean;
  private readonly stage: Stage;
  private readonly onCancel: readonly ((call: Call) => void)[];
  /** The number of uses that descend from it, by the name of the fake. */
  private readonly uses = new Map<string, number>();
  private readsId = false;
  private controller: AbortController | undefined = undefined;
  private isStarting = true;

  constructor({ journal, stage, hasChecks }: Context, plan: CallPlan, session: number, onCancel: Calls['onCancel']) {
    this.hasChecks = hasChecks;
    const { node } = journal.loop;
    const { id, action, remark = '', isProbe = false } = plan;
    this.journal = journal;
    this.stage = stage;
    this.onCancel = onCancel;
    this.plan = plan;
    this.began = journal.events.length;
    this.span = journal.begin({ kind: 'call', label: `#${id} ${action.name}()` }, `is called${remark}`);
    const invocation = { f: action.name, afterLoad: isProbe };
    this.operation = recordInvocation(node.world, node, invocation, session === 1 ? undefined : String(session));
  }

  get label(): string {
    return this.journal.labelOf(this.span);
  }

  get isCancelled(): boolean {
    return this.controller?.signal.aborted === true;
  }

  /** Counts a use of a fake, and returns a name for it that does not depend on other calls. */
  nameUse(fake: string): string {
    const count = (this.uses.get(fake) ?? 0) + 1;
    this.uses.set(fake, count);
    return `use ${count} of ${fake} in call ${this.plan.id}`;
  }

  start(): void {
    const read = this.read.bind(this);
    const args: CallArguments = {
      get id() {
        return read('id') as number;
      },
      get key() {
        return read('key') as string;
      },
      get signal() {
        return read('signal') as AbortSignal;
      },
    };
    try {
      const result = this.plan.action.run(args);
      this.isAsync = typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
      if (!this.isAsync) this.succeed(result, 'returns');
      else
        Promise.resolve(result).then(
          (value) => this.succeed(value, 'resolves'),
          (error) => this.fail(error, 'rejects with'),
        );
    } catch (error) {
      this.fail(error, 'throws');
    }
    this.isStarting = false;
    if (this.controller !== undefined) this.cancelLater();
  }

  /** An action may read its arguments after an await, so the operation is completed here. */
  private read(field: keyof CallArguments): unknown {
    const { id, key, action } = this.plan;
    const { journal } = this;
    this.noteSource();
    if (field === 'signal') return this.signal();
    if (field === 'id') this.readsId = true;
    else this.readsKey = true;
    const operation = journal.loop.node.world.history.operations[this.operation] as object;
    Object.assign(operation, field === 'id' ? { input: id } : { key });
    const shown = [...(this.readsKey ? [key] : []), ...(this.readsId ? [id] : [])];
    journal.relabel(this.span, `#${id} ${action.name}(${shown.join(', ')})`);
    return field === 'id' ? id : key;
  }

  /** The action is on the stack only while it reads an argument. */
  private noteSource(): void {
    const event = this.journal.events[this.began];
    const source = event?.source ?? this.journal.caller();
    if (source !== undefined) Object.assign(event as object, { source });
  }

  private signal(): AbortSignal {
    if (this.controller !== undefined) return this.controller.signal;
    this.controller = new AbortController();
    if (this.plan.cancel === 'before') this.cancel('gets a signal that has already aborted');
    else if (!this.isStarting) this.cancelLater();
    return this.controller.signal;
  }

  private cancelLater(ends = this.plan.ends ?? 0): void {
    const { cancel, ends: all = 0 } = this.plan;
    if (typeof cancel !== 'number') return;
    if (ends > 0)
      return void this.stage.onNextEnd.push(() => this.stage.phase === 'calm' || this.cancelLater(ends - 1));
    const when = all > 0 ? afterEndText(cancel) : cancel === 0 ? ' at once' : microtaskText(cancel);
    after(this.journal.loop, cancel, () => this.cancel(`is cancelled${when}`));
  }

  private cancel(text: string): void {
    this.journal.add('cancel', text, { span: this.span });
    for (const observe of this.onCancel) observe(this);
    this.controller?.abort();
  }

  private succeed(value: unknown, verb: 'returns' | 'resolves'): void {
    const text = value === undefined ? verb : `${verb}${verb === 'resolves' ? ' with' : ''} ${describeValue(value)}`;
    this.journal.add('success', text, { span: this.span });
    this.settle('ok', plainCopy(value), this.hasChecks ? copyObserved(this.journal.loop, value) : undefined);
  }

  private fail(error: unknown, verb: string): void {
    const { journal, span } = this;
    const bug = programmingErrorIn(error);
    const wrapped = bug === undefined || bug === error ? '' : `, which wraps ${describeError(bug)}`;
    const text = `${verb} ${describeError(error)}${wrapped}`;
    journal.add('failure', text, { span, source: journal.originOf(bug ?? error) });
    this.settle('failed', describeError(error));
    if (bug === undefined) return;
    const violation = { kind: 'programming error', subject: errorSubject(bug), operations: [this.operation] };
    journal.guarantee(NO_PROGRAMMING_ERROR).violate({ ...violation, sentence: `${this.label} ${text}`, span });
  }

  /** A call that fails may still have had its effect. The history gets `output`. */
  private settle(outcome: 'ok' | 'failed', result: unknown, output = result): void {
    const { node } = this.journal.loop;
    this.outcome = outcome;
    this.result = result;
    this.ended = this.journal.events.length - 1;
    recordCompletion(node.world, node, this.operation, outcome === 'ok' ? 'ok' : 'info', output, undefined);
    for (const follow of this.followers.splice(0)) follow();
  }
}

export class Calls {
  /** By their ids, in the order of their start. */
  readonly all = new Map<number, Call>();
  /** Called before a call's action runs, before its signal aborts, and after it has settled. */
  readonly onStart: ((call: Call) => void)[] = [];
  readonly onCancel: ((call: Call) => void)[] = [];
  readonly onSettle: ((call: Call) => void)[] = [];
  /** Set once a closing action has been called. */
  isClosed = false;
  private readonly context: Context;
  /** Checks expect the operations of one client to be sequential, so concurrent ones get further sessions. */
  private readonly busySessions = new Set<number>();

  constructor(context: Context) {
    this.context = context;
  }

  /** The calls that have not settled, although they must. */
  get overdue(): Call[] {
    return [...this.all.values()].filter(
      ({ outcome, plan }) => outcome === 'pending' && !plan.action.marks.has('longPoll'),
    );
  }

  perform(plan: CallPlan, settled?: () => void): Call {
    let session = 1;
    while (this.busySessions.has(session)) session++;
    this.busySessions.add(session);
    this.isClosed ||= plan.action.marks.has('closing');
    const call = new Call(this.context, plan, session, this.onCancel);
    this.all.set(plan.id, call);
    call.followers.push(() => {
      this.busySessions.delete(session);
      this.recordSuccess(plan.action, call.outcome === 'ok');
      for (const observe of this.onSettle) observe(call);
      settled?.();
    });
    for (const observe of this.onStart) observe(call);
    this.context.origin.run(call, () => call.start());
    return call;
  }

  /** A search lists an action that has failed in every run, because it may have tested nothing. */
  recordSuccess({ name }: NamedAction, hasSucceeded: boolean): void {
    assertionLogOf(this.context.journal.loop.node.world).record(ASSERTER, [
      'sometimes',
      hasSucceeded,
      `${name} succeeds`,
    ]);
  }
}
