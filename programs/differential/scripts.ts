/** Combines the steps of operations into scripts. */
import { isRecord } from '../../sim/base/objects.ts';
import { valueLike } from '../clients/exploration/fresh-values.ts';
import type { SequenceStep } from '../clients/exploration/to-steps.ts';
import { OTHER_USER } from '../clients/exploration/visitor.ts';
import { placeholdersIn } from '../clients/sessions/template.ts';
import { KeyedRandom } from '../../sim/index.ts';
import type { Operation, Script } from './plan.ts';
import { withEachNumberRaised, withNewCodes, withOtherValues, withOtherWords } from './values.ts';

type Steps = readonly SequenceStep[];

const MAX_SHARINGS = 3;

/** Steps of the same shape request the same operation. A step that waits for mail has no request. */
export const shapeOf = ({ request = '', service, body }: SequenceStep): string =>
  [request.replace(/\?.*/, '').replace(/\{\{.*?\}\}/g, '{}'), service, queryOf(body)].join(' ').trim();

const isTwin = (a: SequenceStep, b: SequenceStep): boolean => shapeOf(a) === shapeOf(b) && a.user === b.user;

/** All GraphQL operations share one path. */
const queryOf = (body: unknown): unknown => (isRecord(body) ? body['query'] : undefined);

function withPlaceholders<T>(data: T, rename: (name: string) => string): T {
  const text = JSON.stringify(data).replace(/(?<=\{\{\s*)[\w.-]+/g, rename);
  return JSON.parse(text) as T;
}

/** Gives the values that an operation captures names of their own, so that it can share a script with another. */
function withOwnNames({ route, setup, step }: Operation, suffix = 'b'): Operation {
  const names = new Set(setup.flatMap(({ capture = {} }) => Object.keys(capture)));
  names.delete('token');
  const rename = (name: string): string => (names.has(name) ? `${name}_${suffix}` : name);
  const renamed = ({ capture, ...rest }: SequenceStep): SequenceStep => ({
    ...withPlaceholders(rest, rename),
    ...(capture && {
      capture: Object.fromEntries(Object.entries(capture).map(([name, path]) => [rename(name), path])),
    }),
  });
  const { capture: _, ...request } = renamed(step);
  return { route, setup: setup.map(renamed), step: request };
}

/** Returns a route without the suffixes that scripts add to its parameters. */
export const withGivenNames = (route: string): string => route.replace(/(_(b|own|after\d+))+(?=\})/g, '');

/** Gives the generated values of the steps new samples, except those that `kept` uses. Dates stay, so bookings overlap. */
export function withFreshValues<T>(steps: T, kept: Steps, salt: number): T {
  const used = new Set(placeholdersIn(kept));
  return withPlaceholders(steps, (name) =>
    !name.startsWith('new.') || used.has(name) || /^new\.\d{4}-\d\d-\d\d/.test(name)
      ? name
      : `new.${valueLike(name.slice('new.'.length), 0, new KeyedRandom(name, `experiments/${salt}`))}`,
  );
}

const withCaptures = (step: SequenceStep, { capture }: SequenceStep): SequenceStep =>
  capture === undefined ? step : { ...step, capture: { ...step.capture, ...capture } };

/** Aims `y` at the resources of `x`: a step that prepares both is sent once. If `x` prepares `y`, `b` gets its values. */
export function aimed(x: Operation, given: Operation, suffix?: string): Script {
  const y = withOwnNames(given, suffix);
  const setup = [...x.setup];
  const unmatched = new Set(x.setup.keys());
  let a = x.step;
  for (const [index, step] of y.setup.entries()) {
    // If `x` creates more such resources than `y`, it acts on the latest.
    const needed = y.setup.slice(index).filter((one) => isTwin(one, step)).length;
    const [twin] = [...unmatched].filter((at) => isTwin(setup[at] as SequenceStep, step)).slice(-needed);
    if (twin !== undefined) {
      unmatched.delete(twin);
      setup[twin] = withCaptures(setup[twin] as SequenceStep, step);
    } else if (isTwin(step, a)) {
      a = withCaptures(a, step);
      break;
    } else setup.push(step);
  }
  return { setup, a, b: y.step, routes: [x.route, y.route] };
}

/** Returns `y` after `x` has changed its resources, as when an order is paid before it is cancelled. */
export function after(x: Operation, y: Operation): Operation {
  const { setup, a, b } = aimed(x, y, `after${y.setup.length}`);
  return { route: y.route, setup: [...setup, a], step: b as SequenceStep };
}

export const prepares = (x: Operation, y: Operation): boolean =>
  y.setup.some((step) => shapeOf(step) === shapeOf(x.step));

/** Returns the steps that provide the values of an operation's request, directly or through other steps. */
export function providersOf({ setup, step }: Operation): SequenceStep[] {
  const providers: SequenceStep[] = [];
  for (const one of setup.toReversed()) {
    const needed = placeholdersIn([step, ...providers]);
    if (Object.keys({ ...one.set, ...one.capture }).some((name) => needed.includes(name))) providers.push(one);
  }
  return providers;
}

/** Counts the resources that both requests depend on. */
export const sharedSteps = (x: Operation, y: Operation): number =>
  providersOf(x).filter((step) => providersOf(y).some((other) => shapeOf(other) === shapeOf(step))).length;

/**
 * Sends an operation twice. The second request shares the `shared` steps, and has its own copy of the other resources.
 * Another `user` also repeats the steps that provide no value, such as a deposit.
 */
export function twiceWith(x: Operation, shared: Steps, user?: string): Script {
  const providers = providersOf(x);
  const ownNames = x.setup.filter((step) => !shared.includes(step)).flatMap(({ capture = {} }) => Object.keys(capture));
  const isCopied = (step: SequenceStep): boolean =>
    !shared.includes(step) &&
    (user !== undefined || providers.includes(step) || placeholdersIn(step).some((name) => ownNames.includes(name)));
  const copied = x.setup.filter(isCopied);
  const y = withOwnNames({ ...x, setup: copied }, 'own');
  const kept = x.setup.filter((step) => !copied.includes(step));
  const named = withPlaceholders([...y.setup, y.step], (name) => (user ? name.replace(/^first\./, `${user}.`) : name));
  const own = withFreshValues(named, kept, 1).map((step) =>
    user === undefined || step.user !== x.step.user ? step : { ...step, user },
  );
  return {
    setup: [...x.setup, ...own.slice(0, -1)],
    a: x.step,
    b: own.at(-1) as SequenceStep,
    routes: [x.route, x.route],
  };
}

/** Returns the sets of steps that two requests for an operation may share: all resources, each one alone, or none. */
export function sharingsOf(x: Operation): Steps[] {
  const providers = providersOf(x);
  const each = providers.slice(0, MAX_SHARINGS).map((step) => [step, ...providersOf({ ...x, step })]);
  return [providers, ...each, []];
}

/** Returns two requests that set different fields, if the step is an update of several. */
export function halvesOf(x: Operation): Script[] {
  const { body, request } = x.step;
  const split = (value: unknown, half: number): unknown => {
    const entries = isRecord(value) ? Object.entries(value) : [];
    if (entries.length === 1) return Object.fromEntries(entries.map(([key, one]) => [key, split(one, half)]));
    return entries.length === 0 ? value : Object.fromEntries(entries.filter((_, at) => at % 2 === half));
  };
  const [a, b] = [0, 1].map((half) => ({ ...x.step, body: split(withOtherValues(x.step).body, half) }));
  const isSplit = /^(PATCH|PUT) /.test(request) && isRecord(body) && JSON.stringify(a) !== JSON.stringify(b);
  return isSplit ? [{ setup: x.setup, a: a as SequenceStep, b: b as SequenceStep, routes: [x.route, x.route] }] : [];
}

/** Whether `b` needs a value from the response to `a`. */
export const needsFirst = ({ a, b }: Script): boolean =>
  typeof b === 'object' && placeholdersIn(b).some((name) => Object.hasOwn(a.capture ?? {}, name));

export function swapped(script: Script): Script {
  const { a, b, routes } = script;
  return typeof b === 'object' ? { ...script, a: b, b: a, routes: routes.toReversed() } : script;
}

/** Returns versions of an operation that name another user's resources. A gift to oneself, for example, changes nothing. */
export function towardsOthers(x: Operation): Operation[] {
  const named = withPlaceholders(x.step, (name) =>
    /^(userId|email|username)$/.test(name) ? `${OTHER_USER}.${name}` : name,
  );
  const prepared = x.setup.map((step, at) => ({ ...x, setup: x.setup.with(at, { ...step, user: OTHER_USER }) }));
  return [...(JSON.stringify(named) === JSON.stringify(x.step) ? [] : [{ ...x, step: named }]), ...prepared.reverse()];
}

export const scriptOf = ({ setup, step, route }: Operation): Script => ({ setup, a: step, routes: [route] });

/** Whether `x` prepares `y` without providing a value for it, as adding an item prepares a checkout. */
export const fills = (x: Operation, y: Operation): boolean =>
  prepares(x, y) && providersOf(y).every((step) => shapeOf(step) !== shapeOf(x.step));

/** Makes a read capture the second item of its list in place of the first. */
function withNextItem(step: SequenceStep): SequenceStep {
  if (step.capture === undefined || !/^GET /i.test(step.request)) return step;
  const paths = Object.entries(step.capture).map(([name, path]) => [name, path.replace(/\b0\b/, '1')] as const);
  return { ...step, capture: Object.fromEntries(paths) };
}

/** Returns the ways to send one more `x` once `y` is prepared, such as a second item during the checkout. */
export function oneMoreBefore(x: Operation, y: Operation): Script[] {
  const twins = y.setup.filter((step) => shapeOf(step) === shapeOf(x.step));
  const last = twins.at(-1) as SequenceStep;
  const others = y.setup.filter((step) => step !== last);
  const pair = { b: y.step, routes: [x.route, y.route] };
  if (twins.length > 1) return [{ ...pair, setup: others, a: last }];
  const { capture: _, ...fresh } = withFreshValues(last, others, 1);
  const sending = (a: SequenceStep, more: Steps = []): Script => ({ ...pair, setup: [...y.setup, ...more], a });
  // Adding the same item again may change nothing. Another one is created, taken from a list, or named by its number.
  const another = twiceWith({ ...x, setup: others, step: last }, providersOf(y));
  return [
    sending(fresh),
    sending(withOtherWords(withNewCodes(fresh))),
    sending(another.b as SequenceStep, another.setup.slice(others.length).map(withNextItem)),
    ...withEachNumberRaised(fresh).map((a) => sending(a)),
  ];
}
