/** One run of an exercise: its set-up, the generated calls, the calm phase, and the test of recovery. */
import { builtIn } from '../async/host-process.ts';
import type { NodeLoop } from '../async/node-loop.ts';
import { sum } from '../base/collections.ts';
import { plural } from '../base/text.ts';
import { durationText, ms } from '../base/time.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { ExerciseRecord } from '../trace/exercise-record.ts';
import { Calls, errorSubject, isOrdinary, NO_PROGRAMMING_ERROR, type Call, type NamedAction } from './calls.ts';
import { Chooser } from './chooser.ts';
import { Closing } from './closing.ts';
import type { Context } from './dependency.ts';
import { Journal } from './journal.ts';
import { Promptness } from './promptness.ts';
import { Recovery, recoveryTitle, type Compare, type Comparison } from './recovery.ts';
import { Toolkit } from './toolkit.ts';
import type { ExerciseTools } from './tools.ts';
import { describeError } from './values.ts';
import { Patience, sleep } from './waits.ts';
import { USUAL_CALLS, Workload } from './workload.ts';

const SETTLES = 'every call settles';
const NOTHING_UNHANDLED = 'no error is unhandled';

/** The time for which the class is left alone after the workload, in timescales. It outlasts every slow fake. */
const CALM = 10;
/** The number of calls for each unit of the largest limit. */
const CALLS_PER_LIMIT = 4;

/** Times are in milliseconds. */
export interface Settings {
  readonly timescale: number;
  /** The largest step of the wall clock, if there are any. */
  readonly clockSteps: number | undefined;
  readonly hasChecks: boolean;
}

/** Work of the scenario itself that has not ended. */
interface Awaited {
  readonly name: string;
  readonly since: number;
}

export class Session {
  recovery: Recovery | undefined = undefined;
  private readonly context: Context;
  private readonly settings: Settings;
  private readonly comparison: Comparison | undefined;
  private readonly calls: Calls;
  private readonly toolkit: Toolkit;
  private readonly awaited = new Set<Awaited>();

  constructor(loop: NodeLoop, settings: Settings, comparison: Comparison | undefined) {
    const { seed, withholding } = loop.node.world;
    const given = comparison?.instance === 'new' ? {} : withholding?.limits.choices;
    const journal = new Journal(loop);
    this.context = {
      journal,
      chooser: new Chooser(seed, settings.timescale, given),
      stage: { phase: 'set-up', uses: 0, start: 0, onNextEnd: [] },
      origin: new (builtIn('node:async_hooks').AsyncLocalStorage)<Call>(),
      hasChecks: settings.hasChecks,
    };
    this.settings = settings;
    this.comparison = comparison;
    this.calls = new Calls(this.context);
    this.toolkit = new Toolkit(this.context, this.calls);
  }

  get record(): ExerciseRecord {
    const { journal, chooser } = this.context;
    const unobserved = [...journal.guarantees.values()].flatMap(({ hasVerdict, title, missing }) =>
      hasVerdict ? [] : { check: title, reason: missing },
    );
    return {
      choices: chooser.taken,
      calmChoices: chooser.calm,
      aliases: chooser.aliases,
      allowed: journal.allowed,
      unobserved,
      spans: journal.spans,
      events: journal.events,
    };
  }

  /** An exception of `setUp` or of calm work ends the run, as in any async node. */
  start(setUp: (tools: ExerciseTools) => unknown): void {
    const { loop } = this.context.journal;
    this.run(setUp).then(
      () => void (loop.node.world.queue.isClosed = true),
      (error) => loop.fail(error),
    );
  }

  verdicts(compare: Compare): Verdict[] {
    this.recovery?.decide(compare);
    return [...this.context.journal.guarantees.values()].flatMap((one) => (one.hasVerdict ? one.verdict() : []));
  }

  private async run(setUp: (tools: ExerciseTools) => unknown): Promise<void> {
    const { context, calls, toolkit } = this;
    const { journal, stage } = context;
    const defaults = [
      journal.guarantee(SETTLES, 'eventually'),
      journal.guarantee(NOTHING_UNHANDLED),
      journal.guarantee(NO_PROGRAMMING_ERROR),
    ];
    for (const guarantee of defaults)
      Object.assign(guarantee, { isRequired: true, missing: 'the run ended before its calls' });
    this.watchErrors();
    const made = setUp(toolkit.tools());
    // Fakes may fail from the moment at which a synchronous set-up returns.
    const given = typeof Object(made).then === 'function' ? await this.resultOf(made) : { value: made };
    if (given === undefined) return;
    const actions = journal.validated(() => toolkit.actionsOf(given.value));
    const most = Math.max(USUAL_CALLS, CALLS_PER_LIMIT * toolkit.largestLimit);
    new Promptness(context, calls, toolkit.dependencies).watch(actions);
    const { dependencies, resources } = toolkit;
    const closing = new Closing({ ...context, calls, actions, dependencies, resources });
    stage.phase = 'workload';
    stage.start = journal.now;
    for (const backend of toolkit.backends) backend.scheduleOutage();
    const workload = new Workload({ ...context, calls, actions }, most);
    if (this.settings.clockSteps !== undefined) workload.stepClock(this.settings.clockSteps);
    await workload.run();
    await this.calmDown();
    const { clock, world } = journal.loop.node;
    if (this.settings.clockSteps === undefined && clock.wasRead) world.guards.unsetOptions.add('clockSteps');
    const hasSettled = await this.settle();
    if (hasSettled) {
      await closing.finish(() => this.patience());
      await this.recover(actions);
    }
    for (const action of actions) calls.recordSuccess(action, false);
    const summary = (): string => plural(calls.all.size, 'call');
    // A class that only rejects has shown nothing. Other checks may report that, and a closing call can come first.
    const isObserved =
      !hasSettled || this.recovery !== undefined || [...calls.all.values()].some(({ outcome }) => outcome === 'ok');
    for (const guarantee of defaults)
      Object.assign(
        guarantee,
        isObserved ? { observed: summary } : { missing: 'no call succeeded', isRequired: !calls.isClosed },
      );
  }

  /** Returns undefined if `setUp` never settles. */
  private resultOf(made: unknown): Promise<{ readonly value: unknown } | undefined> {
    const result = this.track('setUp', made).then((value) => ({ value }));
    const timeout = this.patience().until(() => this.context.stage.phase !== 'set-up');
    return Promise.race([result, timeout.then((hasEnded) => (hasEnded ? result : this.reportPending()))]);
  }

  private track(name: string, work: unknown): Promise<unknown> {
    const entry = { name, since: this.context.journal.now };
    this.awaited.add(entry);
    return Promise.resolve(work).finally(() => this.awaited.delete(entry));
  }

  /** As in Node, a listener of the class's own handles the error. */
  private watchErrors(): void {
    const { journal } = this.context;
    const { listeners } = journal.loop.process;
    const guarantee = journal.guarantee(NOTHING_UNHANDLED);
    listeners.on('uncaughtException', (error: unknown, origin: string) => {
      if (listeners.listenerCount('uncaughtException') > 1) return;
      const isRejection = origin === 'unhandledRejection';
      const sentence = isRejection
        ? `a promise rejects with ${describeError(error)}, and has no handler`
        : `a callback throws ${describeError(error)}, and nothing catches it`;
      const kind = isRejection ? 'unhandled rejection' : 'uncaught exception';
      guarantee.violate({ kind, sentence, subject: errorSubject(error), source: journal.originOf(error) });
    });
  }

  private async calmDown(): Promise<void> {
    const { journal, stage, chooser } = this.context;
    const { loop } = journal;
    // The work that the last calls have caused still meets slow and failing fakes.
    await sleep(loop, ms(CALM * chooser.timescale));
    stage.phase = 'calm';
    for (const backend of this.toolkit.backends) backend.recover();
    journal.add(
      'note',
      `the calm phase begins: fakes are fast and succeed${this.toolkit.calmWork.length > 0 ? ', and the work of t.calm runs' : ''}`,
    );
    for (const work of this.toolkit.calmWork)
      this.track('the work of t.calm', work()).catch((error) => loop.fail(error));
    await sleep(loop, ms(CALM * chooser.timescale));
  }

  private async recover(actions: readonly NamedAction[]): Promise<void> {
    const { context, calls, toolkit } = this;
    const action = actions.find(isOrdinary);
    if (action === undefined || calls.isClosed) return;
    // The shrinker has made the calls of this test part of the workload.
    if ((context.journal.loop.node.world.soughtCheck ?? recoveryTitle(action)) !== recoveryTitle(action)) return;
    const settle = (): Promise<boolean> => this.settle();
    const { dependencies } = toolkit;
    this.recovery = new Recovery({ ...context, calls, action, dependencies, settle });
    await this.recovery.run(this.comparison);
  }

  /** The shrinker may give up sooner only if that violates its check. Any other violation can come after a long timeout. */
  private patience(): Patience {
    const { journal, chooser } = this.context;
    const titles = [SETTLES, ...this.toolkit.tasks.map(({ once }) => once.title)];
    return new Patience(journal.loop, chooser, titles.includes(journal.loop.node.world.soughtCheck ?? ''));
  }

  /** Waits for as long as calls keep settling and tasks keep starting, and returns whether all have. */
  private async settle(): Promise<boolean> {
    const { calls, awaited, toolkit } = this;
    const open = (): number =>
      calls.overdue.length + awaited.size + sum(toolkit.tasks.map(({ missing }) => missing.length));
    // A call that settles before its task starts leaves the count unchanged.
    const progress = (): string => `${calls.overdue.length} ${open()}`;
    while (open() > 0) {
      const before = progress();
      if (await this.patience().until(() => progress() !== before)) continue;
      this.reportPending();
      for (const tasks of toolkit.tasks) tasks.reportMissing();
      return false;
    }
    return true;
  }

  private reportPending(): undefined {
    const { journal } = this.context;
    const [call, ...others] = this.calls.overdue;
    const [work] = this.awaited;
    const pending = call === undefined ? work : { name: call.label, since: journal.timeOf(call.began) };
    if (pending === undefined) return;
    const rest =
      others.length === 0
        ? ''
        : `, and so ${others.length === 1 ? 'is' : 'are'} ${plural(others.length, 'later call')}`;
    journal.guarantee(SETTLES).violate({
      kind: 'never settles',
      ...(call && {
        advice:
          'If the class is meant to let it wait forever, mark the action with t.longPoll, or end the wait in t.calm',
      }),
      sentence: `${pending.name} is still pending ${durationText(journal.now - pending.since)} after it was called${rest}`,
      ...(call && { span: call.span, operations: [call.operation] }),
    });
  }
}
