/**
 * Asks a service every so often as a user would, and raises alerts when too much of it fails.
 *
 * It sees what can be seen from where it stands: behind a partition it may find everything well while nobody else is answered, or nothing while all are. Its phase says
 * which alerts fire, so that a run shows when somebody was woken, and for how long.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  defineActor,
  parsePeriod,
  s,
  shareOf,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { evaluated, type AlertRule, type AlertState } from './alert.ts';
import { alarmFigures, FIRING, markOf, QUIET, TOLERATED } from './incidents.ts';
import { failedShare, withProbe, type ProbeMark } from './probe-record.ts';

export interface AlertTold {
  readonly name: string;
  readonly isFiring: boolean;
  /** Of an alert that a rule has raised. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Of one that fires: it is over when nobody has said so again for this long, since who did may have forgotten it. Default: it is over when somebody says so. */
  readonly lasts?: Micros;
}

/** Who is told of alerts and does something about them: a rollout that is taken back, a pool that grows. */
export interface AlertProtocol {
  alert(told: AlertTold): void;
}

export interface MonitorOptions {
  /** Asked in turn. */
  readonly targets: readonly NodeRef<ComponentProtocol>[];
  /** `burnRateAlert(…)`, `failingAlert(…)`. */
  readonly alerts: readonly AlertRule[];
  /** Between two questions, above 0. Default 1 s. */
  readonly every?: Duration;
  /** No answer within this time is a failure, above 0. Default 500 ms. */
  readonly deadline?: Duration;
  /** Told when an alert begins to fire, and when it ends. Default: nobody. */
  readonly tells?: readonly NodeRef<AlertProtocol>[];
  /** Share of a second's requests that may fail before its figures take it for an incident. Default 0.05. */
  readonly tolerates?: number;
}

const OPTIONS: OptionFields<MonitorOptions> = {
  targets: 'a list of nodes that answer ask',
  alerts: 'a list of alerts, such as burnRateAlert(…)',
  every: true,
  deadline: true,
  tells: true,
  tolerates: true,
};

export interface MonitorState {
  marks: readonly ProbeMark[];
  /** By name. */
  alerts: Map<string, AlertState>;
  asked: number;
  /** Who was woken when, on its monotonic clock. */
  told: { readonly at: Micros; readonly name: string; readonly isFiring: boolean }[];
}

/** Whether it is time to act: one of the alerts fires that somebody listens to, who listens to all unless it says otherwise. */
export const isCalledBy = ({ name, isFiring }: AlertTold, alerts: readonly string[] | undefined): boolean =>
  isFiring && (alerts?.includes(name) ?? true);

/** The phase of one that has nothing to say. */
export const ALL_WELL = 'all well';

/** The actor. Counters: probes, failures, alerts. Figures: what its alerts were worth. Throws ConfigError. */
export function monitor(options: MonitorOptions): Actor<MonitorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'monitor');
  const { targets, alerts, tells = [] } = options;
  if (targets.length === 0) throw new ConfigError('monitor.targets', targets, 'at least one');
  const every = parsePeriod(options.every ?? s(1), 'monitor.every');
  const deadline = parsePeriod(options.deadline ?? '500ms', 'monitor.deadline');
  const tolerated = shareOf(options.tolerates ?? TOLERATED, 'monitor.tolerates');
  const names = alerts.map(({ name }) => name);
  const longest = Math.max(0, ...alerts.map(({ window }) => window));

  function* probe(n: number, ctx: Context<MonitorState>): Flow {
    const target = targets[n % targets.length] as NodeRef<ComponentProtocol>;
    let isFailed = false;
    try {
      yield* ctx.call(target, 'ask', { op: 'read', key: 'probe' }, { deadline });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      isFailed = true;
    }
    ctx.count(isFailed ? 'failures' : 'probes');
    const at = ctx.clock.monotonic;
    const changed = ctx.update((state) => {
      state.marks = withProbe(state.marks, at, isFailed, longest);
      return alerts.filter((rule) => turns(state, rule, at));
    });
    for (const { name } of changed) {
      const isFiring = ctx.state.alerts.get(name)?.firing === true;
      if (isFiring) ctx.count('alerts');
      ctx.mark(markOf(name), isFiring ? FIRING : QUIET);
      for (const one of tells) ctx.send(one, 'alert', { name, isFiring });
    }
  }

  /** Whether it has begun to fire, or ended. */
  function turns(state: MonitorState, rule: AlertRule, at: Micros): boolean {
    const before = state.alerts.get(rule.name) ?? { firing: false };
    const after = evaluated(
      before,
      rule.isTrue((window) => failedShare(state.marks, at, window)),
      at,
      rule,
    );
    state.alerts.set(rule.name, after);
    if (before.firing === after.firing) return false;
    state.told.push({ at, name: rule.name, isFiring: after.firing });
    return true;
  }

  return defineActor<MonitorState, Record<never, never>>({
    role: 'monitor',
    init: () => ({ marks: [], alerts: new Map(), asked: 0, told: [] }),
    start(_state, ctx) {
      for (const name of names) ctx.mark(markOf(name), QUIET);
      ctx.setTimer('probe', every);
    },
    timers: {
      probe(state, ctx) {
        ctx.spawn(probe(state.asked++, ctx));
        ctx.setTimer('probe', every);
      },
    },
    figures: (_state, end) => alarmFigures(names, tolerated, end),
    phase: ({ alerts: states }) => {
      const firing = [...states].flatMap(([name, { firing: isFiring }]) => (isFiring ? [name] : []));
      return firing.length === 0 ? ALL_WELL : firing.join(', ');
    },
  });
}
