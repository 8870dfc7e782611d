/** Implements the tools of `setUp`, and validates their arguments and the actions. */
import { isGenerator } from '../async/incarnation.ts';
import { isPromise } from '../async/payloads.ts';
import { ConfigError } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { wholeNumber } from '../base/numbers.ts';
import { isObject } from '../base/objects.ts';
import { oneOf } from '../base/one-of.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { plural } from '../base/text.ts';
import { ms } from '../base/time.ts';
import { formatValue } from '../check/core/assertions.ts';
import { avoidanceOf, Backend } from './backends.ts';
import type { Calls, Mark, NamedAction } from './calls.ts';
import { Resources } from './closing.ts';
import { Dependency, type Context, type Use } from './dependency.ts';
import { checkLimits } from './limits.ts';
import { periodOf } from './periods.ts';
import { checkCached, checkFresh, type Caching } from './results.ts';
import { Store } from './store.ts';
import { Tasks } from './tasks.ts';
import type {
  Action,
  ClosingOptions,
  DependencyOptions,
  ExerciseTools,
  Fake,
  FakeOptions,
  FakeStore,
  StoreOptions,
} from './tools.ts';
import { plainCopy } from './values.ts';
import { after } from './waits.ts';

const SHARED: OptionFields<DependencyOptions> = {
  fails: true,
  synchronous: true,
  callback: true,
  atOnce: true,
  rateLimit: true,
  perKey: true,
};
const FAKE: OptionFields<FakeOptions> = {
  ...SHARED,
  onceFor: true,
  retries: true,
  inOrder: true,
  avoided: true,
  closes: true,
  freshFor: true,
  cached: true,
};
const STORE: OptionFields<StoreOptions> = { ...SHARED, reads: true, writes: true, ttl: true, misses: true };
const SWITCHES = ['fails', 'synchronous', 'callback', 'perKey', 'inOrder', 'misses'] as const;
const WORK_AFTER = ['none', 'finite', 'any'] as const;

/** It bounds memory if the titles contain data. */
const MAX_CHECKS = 200;

export class Toolkit {
  readonly dependencies: Dependency[] = [];
  readonly backends: Backend[] = [];
  readonly tasks: Tasks[] = [];
  readonly resources: Resources[] = [];
  readonly calmWork: (() => unknown)[] = [];
  /** The largest number of uses that a check needs before it can fail. */
  largestLimit = 0;
  private readonly context: Context;
  private readonly calls: Calls;
  private readonly marks = new Map<Action, Pick<NamedAction, 'marks' | 'workAfter'>>();
  /** The options that name an action. They are validated when `setUp` has returned. */
  private readonly references: (readonly [field: string, name: string])[] = [];
  private readonly passes = new Map<string, number>();

  constructor(context: Context, calls: Calls) {
    this.context = context;
    this.calls = calls;
  }

  tools(): ExerciseTools {
    const { journal } = this.context;
    return {
      fake: (name, options = {}) => journal.validated(() => this.fake(name, options)),
      store: (name, options = {}) => journal.validated(() => this.store(name, options)),
      check: (condition, text, details) => journal.validated(() => this.check(condition, text, details)),
      calm: (work) => journal.validated(() => this.calm(work)),
      longPoll: (action) => journal.validated(() => this.mark(action, 'longPoll')),
      cancellable: (action) => journal.validated(() => this.mark(action, 'cancellable')),
      eager: (action) => journal.validated(() => this.mark(action, 'eager')),
      closing: (action, options = {}) => journal.validated(() => this.closing(action, options)),
    };
  }

  /** @throws ConfigError if the result of `setUp` is invalid, or lacks an action that an option names. */
  actionsOf(given: unknown): readonly NamedAction[] {
    const entries = isObject(given) && !Array.isArray(given) ? Object.entries(given) : [];
    const expected = 'an object of actions, as in return { push: ({ id }) => queue.push(id) }';
    if (entries.length === 0 || typeof plainCopy(given) === 'string')
      throw new ConfigError('the result of setUp', plainCopy(given), expected);
    const actions = entries.map(([name, run]) => ({
      name,
      run: functionOf(run, `the action ${name}`).bind(given),
      marks: new Set<Mark>(),
      ...this.marks.get(run as Action),
    }));
    const names = actions.map(({ name }) => name);
    if (actions.every(({ marks }) => marks.has('closing')))
      throw new ConfigError('the result of setUp', names, 'also an action that does not close the class');
    for (const [field, name] of this.references)
      if (!names.includes(name))
        throw new ConfigError(field, name, `one of the actions ${names.join(', ')}${hint(name, names)}`);
    return actions;
  }

  private fake(name: string, options: FakeOptions): Fake {
    const { journal } = this.context;
    const where = `t.fake('${name}')`;
    const dependency = this.dependency(name, checkOptions(options, FAKE, where), where);
    const { onceFor, retries, inOrder, avoided, closes, freshFor, cached = false } = options;
    if (onceFor !== undefined) {
      const actions = this.actionNames(onceFor, `${where}.onceFor`);
      const most = retries === Infinity ? retries : wholeNumber(retries ?? 0, `${where}.retries`, { min: 0 });
      this.tasks.push(
        new Tasks(journal, this.calls, dependency, { actions, retries: most, inOrder: inOrder === true }),
      );
    } else if (inOrder === true || retries !== undefined)
      throw new ConfigError(
        `${where}.onceFor`,
        onceFor,
        'the name of an action, because inOrder and retries apply to its tasks',
      );
    if (closes !== undefined) this.resources.push(new Resources(journal, this.opener(closes, dependency), dependency));
    if (freshFor !== undefined)
      checkFresh(journal, this.calls, dependency, this.actionNames(freshFor, `${where}.freshFor`));
    if (cached !== false) checkCached(journal, this.calls, dependency, this.caching(cached, `${where}.cached`));
    const backend = avoided === undefined ? undefined : this.backend(dependency, avoided, `${where}.avoided`);
    const ping = (): Promise<void> =>
      new Promise((resolve, reject) =>
        after(journal.loop, 1, () =>
          backend?.answersPing() === false ? reject(new Error(`${name} is down`)) : resolve(),
        ),
      );
    return Object.assign(dependency.functionOf({ name, arity: 1, effect: (use) => resultOf(name, use) }), { ping });
  }

  private opener(name: string, closer: Dependency): Dependency {
    const others = this.dependencies.filter((one) => one !== closer);
    const opener = others.find((one) => one.name === name);
    if (opener !== undefined) return opener;
    const advice =
      typeof name === 'string'
        ? hint(
            name,
            others.map((one) => one.name),
          )
        : '';
    throw new ConfigError(
      `t.fake('${closer.name}').closes`,
      name,
      `the name of a fake that was created before${advice}`,
    );
  }

  private caching(given: Exclude<FakeOptions['cached'], false | undefined>, field: string): Caching {
    if (given === true) return { period: Infinity, until: [] };
    if (!isObject(given))
      throw new ConfigError(field, given, "true, or an object such as { for: '1s', until: 'delete' }");
    const options = checkOptions(given, { for: true, until: true }, field);
    const period = options.for === undefined ? Infinity : periodOf(options.for, `${field}.for`);
    if (period < Infinity) this.context.chooser.periods.push(period / ms(1));
    return { period, until: options.until === undefined ? [] : this.actionNames(options.until, `${field}.until`) };
  }

  private backend(dependency: Dependency, avoided: NonNullable<FakeOptions['avoided']>, field: string): Backend {
    const avoidance = avoidanceOf(avoided, field);
    const backend = new Backend(this.context, dependency, avoidance, this.backends);
    this.backends.push(backend);
    this.context.chooser.periods.push(avoidance.period / ms(1));
    this.calls.onStart.push((call) => backend.noteCall(call));
    this.largestLimit = Math.max(this.largestLimit, avoidance.failures ?? 0);
    return backend;
  }

  private store(name: string, options: StoreOptions): FakeStore {
    const where = `t.store('${name}')`;
    const dependency = this.dependency(name, checkOptions(options, STORE, where), where);
    const { reads, writes, ttl, misses } = options;
    if ((reads === undefined) !== (writes === undefined && ttl === undefined && misses !== false))
      throw new ConfigError(where, options, 'reads together with writes, ttl or misses: false, or none of them');
    const period = ttl === undefined ? undefined : periodOf(ttl, `${where}.ttl`);
    if (period !== undefined) this.context.chooser.periods.push(period / ms(1));
    return new Store(this.context.journal, this.calls, dependency, {
      reads: reads === undefined ? [] : this.actionNames(reads, `${where}.reads`),
      writes: writes === undefined ? [] : this.actionNames(writes, `${where}.writes`),
      ttl: period,
      misses,
    }).api;
  }

  private dependency(name: string, options: FakeOptions & StoreOptions, where: string): Dependency {
    if (typeof name !== 'string' || !/^[^\p{C}]+$/u.test(name))
      throw new ConfigError('the name of a fake', plainCopy(name), "a word, as in t.fake('task')");
    this.requireSetUp(where);
    if (this.dependencies.some((one) => one.name === name))
      throw new ConfigError('the name of a fake', name, 'one that no other fake has');
    for (const field of SWITCHES)
      if (options[field] !== undefined && typeof options[field] !== 'boolean')
        throw new ConfigError(`${where}.${field}`, options[field], 'true or false');
    const dependency = new Dependency(this.context, name, options);
    this.largestLimit = Math.max(this.largestLimit, checkLimits(this.context, dependency, where));
    this.dependencies.push(dependency);
    return dependency;
  }

  private actionNames(given: string | readonly string[], field: string): readonly string[] {
    const names = [given].flat();
    if (names.length === 0 || names.some((name) => typeof name !== 'string'))
      throw new ConfigError(field, given, "the name of an action, such as 'push', or a list of them");
    this.references.push(...names.map((name) => [field, name] as const));
    return names;
  }

  private check(condition: unknown, text: string, details: unknown): void {
    const { journal, origin } = this.context;
    if (typeof text !== 'string' || text.trim() === '')
      throw new ConfigError('the text of t.check', plainCopy(text), 'the title of the check, after the condition');
    if (typeof condition === 'function' || isPromise(condition))
      throw new ConfigError(
        `the condition of t.check('${text}')`,
        plainCopy(condition),
        'its value: call or await it first',
      );
    if (!this.passes.has(text) && this.passes.size >= MAX_CHECKS)
      throw new ConfigError(
        'the text of t.check',
        text,
        `at most ${MAX_CHECKS} different ones: use a constant, without values`,
      );
    const guarantee = journal.guarantee(text);
    this.passes.set(text, (this.passes.get(text) ?? 0) + 1);
    guarantee.observed ??= () => `true ${plural(this.passes.get(text) ?? 0, 'time')}`;
    if (condition || guarantee.isViolated) return;
    const place = journal.caller(true);
    const started = origin.getStore();
    // A timer or a queue can keep the context of a call that has long settled.
    const call = started?.outcome === 'pending' ? started : undefined;
    const where = place === undefined ? '' : ` in ${place}`;
    const when = call === undefined ? '' : ` during ${call.label}`;
    const values = details === undefined ? '' : `, with ${formatValue(details)}`;
    guarantee.violate({
      kind: 'assertion',
      sentence: `the condition of t.check${where} is false${when}${values}`,
      source: place,
      ...(call && { span: call.span, during: call.label, operations: [call.operation] }),
    });
  }

  private calm(work: () => unknown): void {
    if (this.context.stage.phase === 'calm')
      throw new ConfigError('t.calm', 'a call after the generated calls have ended', 'a call in setUp');
    this.calmWork.push(functionOf(work, 'the argument of t.calm') as () => unknown);
  }

  private closing(action: Action, options: ClosingOptions): Action {
    const { workAfter = 'finite' } = checkOptions(options, { workAfter: true }, 't.closing');
    oneOf(workAfter, WORK_AFTER, 't.closing.workAfter');
    return this.mark(action, 'closing', { workAfter });
  }

  private mark(action: Action, mark: Mark, options: ClosingOptions = {}): Action {
    const run = functionOf(action, `the argument of t.${mark}`);
    const inner = this.marks.get(action);
    const marked: Action = (call) => run(call);
    this.marks.set(marked, { ...inner, ...options, marks: new Set([...(inner?.marks ?? []), mark]) });
    return marked;
  }

  private requireSetUp(where: string): void {
    if (this.context.stage.phase !== 'set-up')
      throw new ConfigError(
        where,
        'a call after setUp has returned',
        'a call in setUp: create the fake once, and keep it',
      );
  }
}

/** Returns a string that no other use returns: `load-a` and then `load-a-2`, or `create-1` without an argument. */
function resultOf(name: string, { key, count }: Use): string {
  if (key === undefined) return `${name}-${count}`;
  return `${name}-${key}${count === 1 ? '' : `-${count}`}`;
}

function functionOf(value: unknown, field: string): Action {
  if (typeof value === 'function' && !isGenerator(value)) return value as Action;
  throw new ConfigError(field, plainCopy(value), 'a function that is not a generator, such as () => queue.resume()');
}
