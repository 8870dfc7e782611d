/**
 * A black-box monitor that probes a service as a user would and raises alerts when too many probes fail.
 *
 * It sees only its own view of the network. During a partition it may report success while all users fail, or the
 * reverse. Its phase lists the firing alerts, so a run shows when each one fired and for how long.
 */
import {
  checkOptions,
  ConfigError,
  defineModel,
  durationText,
  parsePeriod,
  s,
  checkFraction,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { succeeds } from '../base/attempt.ts';
import { nextAlertState, type AlertRule, type AlertState } from './alert.ts';
import { alertMetrics, FIRING, markOf, QUIET, TOLERATED } from './incidents.ts';
import { failedShare, recordProbe, type ProbeMark } from './probe-record.ts';

export interface AlertNotification {
  readonly name: string;
  readonly isFiring: boolean;
  /** The labels of an alert that a Prometheus rule raised. */
  readonly labels?: Readonly<Record<string, string>>;
  /**
   * The time after which a firing alert expires unless it is repeated, since the monitor may have crashed.
   * @defaultValue It fires until a notification resolves it.
   */
  readonly lasts?: Micros;
}

/** The protocol of nodes that act on alerts, such as a rollout that rolls back or a pool that scales out. */
export interface AlertProtocol {
  alert(reported: AlertNotification): void;
}

export interface MonitorOptions {
  /** The nodes to probe, in turn. */
  readonly targets: readonly NodeRef<ComponentProtocol>[];
  /** The alert rules, such as `burnRateAlert(…)` or `failingAlert(…)`. */
  readonly alerts: readonly AlertRule[];
  /**
   * The interval between probes. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly every?: Duration;
  /**
   * The timeout after which a probe counts as failed. Must be positive.
   * @defaultValue `'500ms'`
   */
  readonly timeout?: Duration;
  /**
   * The nodes to notify when an alert fires or resolves.
   * @defaultValue None.
   */
  readonly notify?: readonly NodeRef<AlertProtocol>[];
  /**
   * The clients' error rate in one second above which the monitor's quality metrics count an incident.
   * @defaultValue `0.05`
   */
  readonly incidentThreshold?: number;
}

const OPTIONS: OptionFields<MonitorOptions> = {
  targets: 'a list of nodes that accept ask requests',
  alerts: 'a list of alerts, such as burnRateAlert(…)',
  every: true,
  timeout: true,
  notify: true,
  incidentThreshold: true,
};

export interface MonitorState {
  marks: readonly ProbeMark[];
  /** The state of each alert, by name. */
  alerts: Map<string, AlertState>;
  asked: number;
  /** The history of alerts firing and resolving, on the monitor's monotonic clock. */
  told: { readonly at: Micros; readonly name: string; readonly isFiring: boolean }[];
}

/** Returns whether a notification is for a firing alert in the list. Without a list, any alert matches. */
export const triggersAction = ({ name, isFiring }: AlertNotification, alerts: readonly string[] | undefined): boolean =>
  isFiring && (alerts?.includes(name) ?? true);

/** The phase of a monitor with no firing alerts. */
export const ALL_WELL = 'all well';

/**
 * Creates a black-box monitor that probes a service and raises SLO burn-rate or error-rate alerts. Counters: `probes`
 * (successful), `failures`, `alerts`. It also reports the time to detect and clear, missed incidents and false alarms.
 * @throws ConfigError if an option is invalid.
 */
export function monitor(options: MonitorOptions): Actor<MonitorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'monitor');
  const { targets, alerts, notify = [] } = options;
  if (targets.length === 0) throw new ConfigError('monitor.targets', targets, 'at least one node');
  const every = parsePeriod(options.every ?? s(1), 'monitor.every');
  const timeout = parsePeriod(options.timeout ?? '500ms', 'monitor.timeout');
  const tolerated = checkFraction(options.incidentThreshold ?? TOLERATED, 'monitor.incidentThreshold');
  const names = alerts.map(({ name }) => name);
  const longest = Math.max(0, ...alerts.map(({ window }) => window));

  function* probe(n: number, ctx: Context<MonitorState>): Flow {
    const target = targets[n % targets.length] as NodeRef<ComponentProtocol>;
    const isFailed = !(yield* succeeds(ctx.call(target, 'ask', { op: 'read', key: 'probe' }, { timeout })));
    ctx.count(isFailed ? 'failures' : 'probes');
    const at = ctx.clock.monotonic;
    const changed = ctx.update((state) => {
      state.marks = recordProbe(state.marks, at, isFailed, longest);
      return alerts.filter((rule) => turns(state, rule, at, ctx));
    });
    for (const { name } of changed) {
      const isFiring = ctx.state.alerts.get(name)?.firing === true;
      if (isFiring) ctx.count('alerts');
      ctx.mark(markOf(name), isFiring ? FIRING : QUIET);
      ctx.narrator?.say(`${isFiring ? 'fires' : 'resolves'} the alert ${name}`);
      for (const one of notify) ctx.send(one, 'alert', { name, isFiring });
    }
  }

  /** Evaluates a rule and returns whether its alert fired or resolved. */
  function turns(state: MonitorState, rule: AlertRule, at: Micros, ctx: Context<MonitorState>): boolean {
    const before = state.alerts.get(rule.name) ?? { firing: false };
    const after = nextAlertState(
      before,
      rule.isTrue((window) => failedShare(state.marks, at, window)),
      at,
      rule,
    );
    state.alerts.set(rule.name, after);
    if (after.since === at && !after.firing)
      ctx.note(`the alert ${rule.name} is pending: it fires only if its condition lasts ${durationText(rule.for)}`);
    if (before.firing === after.firing) return false;
    state.told.push({ at, name: rule.name, isFiring: after.firing });
    return true;
  }

  return defineModel<MonitorState, Record<never, never>>({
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
    figures: (_state, end) => alertMetrics(names, tolerated, end),
    phase: ({ alerts: states }) => {
      const firing = [...states].flatMap(([name, { firing: isFiring }]) => (isFiring ? [name] : []));
      return firing.length === 0 ? ALL_WELL : firing.join(', ');
    },
  });
}
