/** The checks of queues: each accepted task runs once, and in the order of the calls. */
import { ordinal } from '../base/ordinal.ts';
import { plural } from '../base/text.ts';
import { durationText } from '../base/time.ts';
import type { Call, Calls } from './calls.ts';
import type { Dependency, Use } from './dependency.ts';
import type { Guarantee, Journal } from './journal.ts';
import { describeValue } from './values.ts';

export interface TaskOptions {
  readonly actions: readonly string[];
  readonly retries: number;
  readonly inOrder: boolean;
}

/** A batch is one use for several calls. */
const idsOf = ({ args: [first] }: Use): unknown[] => [first].flat().map((task) => Object(task).id ?? task);

export class Tasks {
  readonly once: Guarantee;
  private readonly journal: Journal;
  private readonly calls: Calls;
  private readonly name: string;
  private readonly options: TaskOptions;
  private readonly order: Guarantee | undefined;
  private readonly uses = new Map<Call, Use[]>();
  /** The call whose task has started last. Until the order is violated, no later call's has. */
  private latest: Call | undefined = undefined;

  constructor(journal: Journal, calls: Calls, dependency: Dependency, options: TaskOptions) {
    const { name } = dependency;
    const { actions, retries } = options;
    this.journal = journal;
    this.calls = calls;
    this.name = name;
    this.options = options;
    this.once = journal.guarantee(
      `${name} runs once for each accepted ${actions.join(' or ')}${retries > 0 ? ', apart from retries' : ''}`,
    );
    this.once.missing = `${name} never started`;
    this.order = options.inOrder ? journal.guarantee(`${name} starts in the order of the calls`) : undefined;
    if (this.order !== undefined) this.order.missing = `${name} started for fewer than two calls`;
    dependency.observers.push({ started: (use) => idsOf(use).forEach((id) => this.started(id, use)) });
  }

  /** The calls that have succeeded and were not cancelled, and whose task has not started. */
  get missing(): Call[] {
    const isAccepted = (call: Call): boolean => this.isTask(call) && call.outcome === 'ok' && !call.isCancelled;
    return [...this.calls.all.values()].filter((call) => isAccepted(call) && !this.uses.has(call));
  }

  /** Call it when there has been enough time for every task. */
  reportMissing(): void {
    const { journal, name } = this;
    const [call] = this.missing;
    if (call === undefined) return;
    const waited = durationText(journal.now - journal.timeOf(call.ended));
    const sentence = `${call.label} has succeeded, but ${name}(${call.plan.id}) has not started ${waited} later`;
    this.once.violate({ kind: 'never ran', sentence, span: call.span, operations: [call.operation] });
  }

  private isTask({ plan }: Call): boolean {
    return this.options.actions.includes(plan.action.name);
  }

  private started(id: unknown, use: Use): void {
    const { journal, name } = this;
    const call = this.calls.all.get(id as number);
    if (call === undefined) {
      const sentence = `${journal.labelOf(use.span)} starts with ${describeValue(id)}, which is not the id of any call`;
      const advice = 'The first argument of the fake must be an id, an object with the field id, or a list of these';
      return this.once.violate({ kind: 'unknown task', sentence, advice, span: use.span });
    }
    if (!this.isTask(call)) return;
    const earlier = this.uses.getOrInsert(call, []);
    const previous = earlier.at(-1);
    earlier.push(use);
    this.once.observed ??= () => `${name} ran for ${plural(this.uses.size, 'call')}`;
    if (previous === undefined) return this.checkOrder(call, use);
    const reason = this.whyNotAgain(previous, earlier.length - 1);
    if (reason === undefined) return;
    const sentence = `${name}(${call.plan.id}) starts for the ${ordinal(earlier.length)} time, ${reason}`;
    this.once.violate({ kind: 'ran twice', sentence, span: use.span, operations: [call.operation] });
  }

  private whyNotAgain(previous: Use, starts: number): string | undefined {
    const { retries } = this.options;
    const hasFailed = previous.hasFailed || (previous.endedAt === undefined && previous.signal?.aborted === true);
    if (!hasFailed) return previous.endedAt === undefined ? 'while it is still running' : 'although it has succeeded';
    return starts > retries ? `and the fake's option retries is ${retries}` : undefined;
  }

  private checkOrder(call: Call, use: Use): void {
    const { order, latest, journal } = this;
    this.latest = call;
    if (order === undefined || latest === undefined) return;
    order.observed ??= () => `${plural(this.uses.size, 'task')} started in order`;
    if (latest.began < call.began) return;
    const sentence = `${journal.labelOf(use.span)} starts after ${this.name}(${latest.plan.id}), although ${call.label} was called before ${latest.label}`;
    order.violate({ kind: 'out of order', sentence, span: use.span, operations: [call.operation, latest.operation] });
  }
}
