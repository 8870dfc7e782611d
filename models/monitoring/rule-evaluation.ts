/** Rule evaluation, which records new series and fires and resolves alerts. */
import type { Micros } from '../../sim/index.ts';
import { nextAlertState, type AlertState } from './alert.ts';
import { keepSample, markGone, placeOf, samplesIn, type Head, type SeriesPlace } from './head.ts';
import { expandTemplate } from './label-template.ts';
import { EvaluationError, type Sample } from './promql/sample.ts';
import { vectorOf } from './promql/evaluate.ts';
import { keyOf, labelsOf, NAME, withoutLabels, type Labels } from './promql/labels.ts';
import type { AlertingRule, RecordingRule } from './rules.ts';

export interface ActiveAlert extends AlertState {
  readonly labels: Labels;
  /** The time of the last notification. */
  sent?: Micros;
}

/** The state of one rule, as plain data. */
export interface RuleState {
  /** The active alerts by label set, since one rule can fire for several instances. */
  alerts: Map<string, ActiveAlert>;
  /** The series that the last evaluation wrote. */
  written: readonly SeriesPlace[];
}

export interface RuleResult {
  readonly samples: readonly Sample[];
  /** The error message if the evaluation failed. */
  readonly problem?: string;
}

/** Evaluates a rule without changing any state. Two results with the same labels are an error. */
export function evaluateRule(rule: RecordingRule | AlertingRule, head: Head, at: Micros, lookback: Micros): RuleResult {
  try {
    const seen = new Set<string>();
    const samples = vectorOf(rule.expression, { samples: samplesIn(head), at, lookback }).map((sample) => {
      const own = rule.labels.map((template) => [template.name, expandTemplate(template, sample)] as const);
      const name = 'record' in rule ? ([NAME, rule.record] as const) : (['alertname', rule.alert] as const);
      const labels = labelsOf([...withoutLabels(sample.labels, [NAME]), ...own, name]);
      const key = keyOf(labels);
      if (seen.has(key)) throw new EvaluationError(`two results have the labels ${key}`);
      seen.add(key);
      return { labels, value: sample.value };
    });
    return { samples };
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return { samples: [], problem: error.message };
  }
}

/** Writes a rule's samples, and marks the series that it no longer produces as stale. */
export function writeSamples(state: RuleState, head: Head, samples: readonly Sample[], at: Micros): void {
  const places = samples.map(({ labels }) => placeOf(labels));
  const keys = new Set(places.map(([, key]) => key));
  for (const place of state.written) if (!keys.has(place[1])) markGone(head, place, at);
  for (const { labels, value } of samples) keepSample(head, labels, at, value);
  state.written = places;
}

/** An alert notification to send. */
export interface AlertNews {
  readonly labels: Labels;
  readonly isFiring: boolean;
  /** True if the alert has just fired or resolved, and false for a repeated notification. */
  readonly isNew: boolean;
}

interface Evaluated {
  readonly samples: readonly Sample[];
  readonly at: Micros;
  readonly head: Head;
  readonly tellsAgain: Micros;
}

/** Updates a rule's alerts and the `ALERTS` series after an evaluation. Returns the notifications to send. */
export function updateAlerts(
  rule: AlertingRule,
  state: RuleState,
  { samples, at, head, tellsAgain }: Evaluated,
): readonly AlertNews[] {
  const news: AlertNews[] = [];
  const present = new Map(samples.map(({ labels }) => [keyOf(labels), labels]));
  for (const [key, labels] of present) if (!state.alerts.has(key)) state.alerts.set(key, { labels, firing: false });
  for (const [key, alert] of state.alerts) {
    const { labels, sent = at } = alert;
    const next = nextAlertState(alert, present.has(key), at, rule);
    const isNew = next.firing !== alert.firing;
    const isReported = isNew || (next.firing && at - sent >= tellsAgain);
    if (isReported) news.push({ labels, isFiring: next.firing, isNew });
    if (next.since === undefined && !next.firing) state.alerts.delete(key);
    else state.alerts.set(key, { ...next, labels, sent: isReported ? at : sent });
  }
  const shown = [...state.alerts.values()].map(({ labels, firing }) => ({
    labels: labelsOf([...labels, ['alertstate', firing ? 'firing' : 'pending'], [NAME, 'ALERTS']]),
    value: 1,
  }));
  writeSamples(state, head, shown, at);
  return news;
}
