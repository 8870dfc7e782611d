/**
 * The checks of a class that has been closed: its work ends, and it closes what it has opened.
 *
 * A correct class may finish its work after `close`, or abandon a request that it cannot cancel. By default, only work without an
 * end is therefore a violation, and the summary counts the rest.
 */
import { plural } from '../base/text.ts';
import { durationText } from '../base/time.ts';
import type { Call, Calls, NamedAction } from './calls.ts';
import type { Context, Dependency, Use } from './dependency.ts';
import type { Guarantee, Journal } from './journal.ts';
import { describeValue, partsOf } from './values.ts';
import type { Patience } from './waits.ts';

/** Work has no end if a closed class starts this many more fakes than it had before all its calls settled. */
const ENDLESS = 1_000;

/** The results of one fake, which another must close. */
export class Resources {
  readonly closer: Dependency;
  private readonly journal: Journal;
  private readonly guarantee: Guarantee;
  /** The uses whose result has not been closed, in the order of their end. */
  private readonly open = new Set<Use>();
  private readonly results = new Set<unknown>();

  constructor(journal: Journal, opener: Dependency, closer: Dependency) {
    this.journal = journal;
    this.closer = closer;
    this.guarantee = journal.guarantee(`${closer.name} closes each result of ${opener.name}`, 'eventually');
    this.guarantee.missing = `${opener.name} never succeeded, or the class was not closed`;
    opener.observers.push({ ended: (use) => this.opened(use) });
    // A class cannot do more than try, so a close that fails counts too.
    closer.observers.push({ started: (use) => this.closed(use) });
  }

  /** Waits for the results that are open now. `closing` is the call that has closed the class, if there is one. */
  async check(patience: () => Patience, closing: Call | undefined): Promise<void> {
    const { journal, guarantee, closer } = this;
    const due = [...this.open];
    const count = this.results.size;
    const leaked = (): Use | undefined => due.find((use) => this.open.has(use));
    await patience().until(() => leaked() === undefined);
    const use = leaked();
    if (count > 0) guarantee.observed = () => plural(count, 'result');
    if (use === undefined) return;
    const age = durationText(journal.now - (use.endedAt ?? 0));
    const reason = closing === undefined ? 'every call has settled' : `${closing.label} has succeeded`;
    guarantee.violate({
      kind: 'leak',
      sentence: `${journal.labelOf(use.span)} returned ${describeValue(use.result)} ${age} ago, and ${closer.name} has not closed it, although ${reason}`,
      span: use.span,
      ...(closing === undefined && {
        advice: 'If the class keeps it until it is closed, add an action with t.closing',
      }),
    });
  }

  private opened(use: Use): void {
    if (use.hasFailed) return;
    this.open.add(use);
    this.results.add(use.result);
  }

  /** Without a result among its arguments, it closes the oldest use with the same first argument, as `unsubscribe(topic)` does. */
  private closed({ args, key }: Use): void {
    const results = args.flatMap((one) => partsOf(one)).filter((part) => this.results.has(part));
    const open = [...this.open];
    const closed =
      results.length > 0
        ? open.filter(({ result }) => results.includes(result))
        : open.filter((use) => key === undefined || use.key === undefined || use.key === key).slice(0, 1);
    for (const use of closed) this.open.delete(use);
  }
}

interface Parts extends Context {
  readonly calls: Calls;
  readonly actions: readonly NamedAction[];
  readonly dependencies: readonly Dependency[];
  readonly resources: readonly Resources[];
}

export class Closing {
  private readonly parts: Parts;
  private readonly guarantees = new Map<NamedAction, Guarantee>();
  /** The closing call, once it has succeeded. */
  private call: Call | undefined = undefined;
  /** The first and the last use that have started since then. */
  private firstUse: Use | undefined = undefined;
  private lastUse: Use | undefined = undefined;

  constructor(parts: Parts) {
    const { journal, calls, actions, dependencies } = parts;
    this.parts = parts;
    for (const action of actions) {
      const { name, workAfter = 'any' } = action;
      if (workAfter === 'any' || dependencies.length === 0) continue;
      const guarantee =
        workAfter === 'none'
          ? journal.guarantee(`no fake runs after ${name}`)
          : journal.guarantee(`the work ends after ${name}`, 'eventually');
      guarantee.missing = `${name} never succeeded`;
      this.guarantees.set(action, guarantee);
    }
    calls.onSettle.push((call) => this.settled(call));
    for (const dependency of dependencies)
      dependency.observers.push({ started: (use) => this.started(use, dependency) });
  }

  /** Call it when every call has settled. */
  async finish(patience: () => Patience): Promise<void> {
    const { call } = this;
    const { actions, resources } = this.parts;
    if (call !== undefined) await this.awaitEnd(call, patience);
    else if (actions.some(({ marks }) => marks.has('closing'))) return;
    for (const one of resources) await one.check(patience, call);
  }

  private settled(call: Call): void {
    if (!call.plan.action.marks.has('closing') || call.outcome !== 'ok') return;
    this.call = call;
    // A call that returns no promise cannot wait.
    if (!call.isAsync) return;
    for (const use of this.parts.dependencies.flatMap(({ running }) => running))
      this.report(call, use, 'still running', 'is still running when');
  }

  private started(use: Use, dependency: Dependency): void {
    const { call } = this;
    if (call === undefined) return;
    this.firstUse ??= use;
    this.lastUse = use;
    const isCleanUp = !call.isAsync && this.parts.resources.some(({ closer }) => closer === dependency);
    if (!isCleanUp && use.signal?.aborted !== true) this.report(call, use, 'work after closing', 'starts after');
  }

  private report(call: Call, use: Use, kind: string, verb: string): void {
    const { journal } = this.parts;
    const { action } = call.plan;
    if (action.workAfter === 'finite')
      journal.allow(`a fake ran after ${action.name}; t.closing rejects that with workAfter: 'none'`);
    if (action.workAfter !== 'none') return;
    const sentence = `${journal.labelOf(use.span)} ${verb} ${call.label} has succeeded`;
    this.guarantees.get(action)?.violate({ kind, sentence, span: use.span, operations: [call.operation] });
  }

  /** Waits until no fake has started for the longest wait. */
  private async awaitEnd(call: Call, patience: () => Patience): Promise<void> {
    const { journal, stage } = this.parts;
    const guarantee = this.guarantees.get(call.plan.action);
    if (guarantee === undefined) return;
    const before = stage.uses;
    guarantee.observed = () => (call.plan.action.workAfter === 'none' ? 'none did' : 'no more fakes started');
    while (!guarantee.isViolated) {
      const { uses } = stage;
      if (!(await patience().until(() => stage.uses > uses))) return;
      if (stage.uses - before < ENDLESS + before) continue;
      const { span } = this.lastUse as Use;
      const delay = durationText(journal.now - journal.timeOf(call.ended));
      guarantee.violate({
        kind: 'endless work',
        sentence: `fakes still start ${delay} after ${call.label} has succeeded, most recently the ${journal.labelOf(span)}`,
        advice: "If the class is meant to go on, pass { workAfter: 'any' } to t.closing",
        summarises: [(this.firstUse as Use).began + 1, journal.events.length],
        span,
      });
    }
  }
}
