/** Validates actors at run time, because JavaScript callers have no type checks. */
import { ConfigError } from '../../base/errors.ts';
import { rejectUnknownFields } from '../../base/known-fields.ts';

const ACTOR_FIELDS = [
  'role',
  'init',
  'recover',
  'start',
  'on',
  'flows',
  'optionalFlows',
  'forward',
  'timers',
  'conservation',
  'figures',
  'waiting',
  'phase',
  'inventory',
  'controlMessages',
  'versions',
  'faultPoints',
  'collects',
  'process',
];

/** An internal field, which errors do not suggest. */
const UNLISTED_FIELD = 'vocabulary';

type Handlers = Readonly<Record<string, unknown>>;

/**
 * Validates an actor.
 * @throws ConfigError if the value is not an actor, a step is a generator or async function (it would never run), a
 * flow cannot return a generator, or a message has two handlers.
 */
export function checkActor(value: unknown): void {
  const actor = value as Handlers | null | undefined;
  if (typeof actor !== 'object' || actor === null || typeof actor['role'] !== 'string' || actor['init'] === undefined) {
    throw new ConfigError('actor', value, 'an actor with at least a role and init; create it with defineActor');
  }
  const where = `actor ${actor['role']}`;
  for (const field of Object.keys(actor)) {
    if (!ACTOR_FIELDS.includes(field) && field !== UNLISTED_FIELD)
      rejectUnknownFields({ [field]: actor[field] }, ACTOR_FIELDS, where);
  }
  const { init, recover, start, faultPoints = [] } = actor;
  if (!Array.isArray(faultPoints) || faultPoints.some((point) => typeof point !== 'string' || point === ''))
    throw new ConfigError(`${where}: faultPoints`, faultPoints, "a list of names, such as ['skip-cache']");
  const handlersIn = (field: string): Handlers => (actor[field] ?? {}) as Handlers;
  const on = handlersIn('on');
  const flows = handlersIn('flows');
  const timers = handlersIn('timers');
  const optionalFlows = handlersIn('optionalFlows');
  for (const steps of [{ init, recover, start } as Handlers, on, timers]) {
    for (const name of Object.keys(steps)) {
      if (steps[name] === undefined || kindOf(steps[name]) === 'Function') continue;
      const expected = 'a plain function; code that waits must be a flow, in `flows` or started with ctx.spawn';
      throw new ConfigError(`${where}: ${name}`, kindOf(steps[name]), expected);
    }
  }
  for (const [name, flow] of [...Object.entries(flows), ...Object.entries(optionalFlows)]) {
    // A plain function may return a generator.
    if (!['GeneratorFunction', 'Function'].includes(kindOf(flow))) {
      throw new ConfigError(`${where}: flow ${name}`, kindOf(flow), 'a generator function');
    }
    if ([on, flows, optionalFlows].filter((handlers) => Object.hasOwn(handlers, name)).length > 1) {
      throw new ConfigError(`${where}: message`, name, 'one handler, in `on`, `flows` or `optionalFlows`, not both');
    }
  }
}

const kindOf = (value: unknown): string => (typeof value === 'function' ? value.constructor.name : typeof value);
