/** Checks that the requests of a load generator succeed again after the faults, and keep succeeding. */
import { undecided, unevaluated } from '../../../sim/base/diagnostics/undecided.ts';
import {
  checkOptions,
  clientNodeOf,
  ConfigError,
  durationText,
  instantText,
  parseDuration,
  type Check,
  type Duration,
  type Micros,
  type Operation,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../../sim/index.ts';
import { failsMoreOften, type Sample } from '../../../sim/check/core/service-level.ts';
import { ByRequestClass, className } from '../../../sim/history/request-classes.ts';
import type { ProgramState } from '../../os/machine/state.ts';

export interface RequestsSucceedOptions {
  /**
   * How long requests may keep failing once the last fault has healed.
   * @defaultValue `'5s'`
   */
  readonly within?: Duration;
  /**
   * The programs that must listen on a port when the run ends, even if the load has stopped. One instance is enough.
   * @defaultValue `[]`
   */
  readonly servers?: readonly string[];
}

const OPTIONS: OptionFields<RequestsSucceedOptions> = { within: true, servers: true };

type Outcome = Omit<Verdict, 'check' | 'kind'>;

/**
 * Checks liveness: after the last fault has healed, the requests of the machine `load` never keep failing for `within`.
 * Neither do those of any one route, unless its random failures explain that.
 * It is undecided if a fault never heals, if no request was sent after the faults, or if the last one failed.
 * @example requestsSucceed('users', { servers: ['api'] })
 * @throws ConfigError if an option is invalid.
 */
export function requestsSucceed(load: string, options: RequestsSucceedOptions = {}): Check {
  const { within = '5s', servers = [] } = checkOptions(options, OPTIONS, 'requestsSucceed');
  const limit = parseDuration(within, 'requestsSucceed.within');
  if (!Array.isArray(servers))
    throw new ConfigError('requestsSucceed.servers', servers, "a list of programs, such as ['api']");
  const name = `requests of ${load} succeed`;
  return {
    name,
    kind: 'eventually',
    promise: `eventually, within ${durationText(limit)} after the faults: ${name}`,
    begin(view) {
      const names = view.nodes.map(({ id }) => id);
      const expected = `one of the machines ${names.join(', ')}`;
      if (!names.includes(load)) throw new ConfigError('requestsSucceed: load', load, expected);
      const unknown = servers.find((server: string) => !names.some((id) => isInstanceOf(server, id)));
      if (unknown !== undefined) throw new ConfigError('requestsSucceed.servers', unknown, expected);
      return { finish: () => ({ check: name, kind: 'eventually', ...evaluate(view, load, servers, limit) }) };
    },
  };
}

const isInstanceOf = (program: string, id: string): boolean => id === program || id.replace(/-\d+$/, '') === program;

const violated = (sentence: string, at: Micros, operations: readonly number[] = []): Outcome => ({
  status: 'violated',
  message: sentence,
  witness: { sentence, at, operations },
});

/** Consecutive failed requests. */
interface Streak extends Sample {
  readonly first: Operation;
  /** The first of them that started at least the limit after `first`. */
  overdue?: Operation;
}

class Streaks {
  readonly overdue: Streak[] = [];
  /** The streak that no success has ended. */
  open: Streak | undefined = undefined;
  /** The requests from the first success on, outside those streaks. */
  readonly usual: Sample = { ok: 0, failed: 0 };
  private readonly limit: Micros;

  constructor(limit: Micros) {
    this.limit = limit;
  }

  add(request: Operation): void {
    const { usual, open } = this;
    if (request.outcome === 'ok') {
      if (usual.ok++ > 0 && open?.overdue === undefined) usual.failed += open?.failed ?? 0;
      this.open = undefined;
      return;
    }
    const streak = (this.open ??= { first: request, ok: 0, failed: 0 });
    streak.failed++;
    if (streak.overdue !== undefined || request.invokedAt - streak.first.invokedAt < this.limit) return;
    streak.overdue = request;
    this.overdue.push(streak);
  }
}

function evaluate(view: RunView, load: string, servers: readonly string[], limit: Micros): Outcome {
  const { healedAt, end } = view;
  if (healedAt === undefined) return undecided('fault-never-heals', 'a fault never heals, so liveness is not required');
  const after = view.firstFaultAt === undefined ? '' : ` after the last fault healed at ${instantText(healedAt)}`;
  const requests = view.operations.filter(
    (one) => clientNodeOf(one) === load && one.invokedAt >= healedAt && one.outcome !== 'pending',
  );
  const classes = new ByRequestClass(() => new Streaks(limit));
  for (const request of requests) classes.add(request);
  const { whole } = classes;
  const routes = classes.parts().map(([of, streaks]) => [` (${className(of)})`, streaks] as const);
  for (const [route, streaks] of [['', whole] as const, ...routes]) {
    const { first, overdue } =
      streaks.overdue.find((one) => streaks === whole || failsMoreOften(one, streaks.usual)) ?? {};
    if (first === undefined || overdue === undefined) continue;
    const span = `from ${instantText(first.invokedAt)} to ${instantText(overdue.invokedAt)}`;
    return violated(`every request${route} ${span} failed${after}`, overdue.invokedAt, [first.id, overdue.id]);
  }
  const listens = (id: string): boolean => (view.state<ProgramState>(id)?.ports.length ?? 0) > 0;
  const dead = servers.find((server) => !view.nodes.some(({ id }) => isInstanceOf(server, id) && listens(id)));
  if (dead !== undefined) {
    const sentence = `${dead} listens on no port at the end of the run`;
    return end - healedAt < limit ? unevaluated(`${sentence}, and may be restarting`) : violated(sentence, end);
  }
  if (requests.length === 0) return unevaluated(`no request of ${load} was sent and completed${after}`);
  // Where requests fail at random, the last one of some route probably does.
  const isFlaky = routes.some(([, { usual }]) => usual.failed > 0);
  const [failing] =
    routes.find(([, { open, usual }]) => open && (!isFlaky || open.overdue || failsMoreOften(open, usual))) ?? [];
  if (failing !== undefined)
    return unevaluated(
      `the last requests of ${load}${failing} failed, but too few to show an outage of ${durationText(limit)}`,
    );
  if (whole.open !== undefined)
    return unevaluated(`the last requests of ${load} failed, but for less than ${durationText(limit)}`);
  const succeeded = requests.filter(({ outcome }) => outcome === 'ok').length;
  return { status: 'held', message: `${succeeded} of ${requests.length} succeeded${after}` };
}
