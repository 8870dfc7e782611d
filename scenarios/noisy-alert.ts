/**
 * Alerts for a 99 % availability SLO, during a brief blip and a real outage (Google's SRE Workbook, chapter 5). Time is
 * scaled by 1:600, so the workbook's windows of 1 h and 5 min last 6 s and 500 ms.
 */
import { constant, crash, holds, ms, s, sometimes, span, violates } from '../sim/index.ts';
import type { Check, Micros, NodeRef, Operation, RunView } from '../sim/index.ts';
import { burnRateAlert, client, failingAlert, kvStore, monitor, openLoop, requestMix } from '../models/index.ts';
import type { AlertRule, MonitorState } from '../models/index.ts';
import { finalCheck } from './worlds/final-check.ts';
import { ALERT_FIRES, alertsOnOutage, CUSTOMER_TIMEOUT } from './worlds/outage-alert.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const NO_FALSE_ALARM = 'no alert fires for a blip that spends little error budget';
const CLEARS = 'every alert clears within 4 s of the last error';

const OBJECTIVE = 0.99;
const HOUR = s(6);
/** The workbook's paging alerts: 2 % of a month's error budget in an hour, or 5 % in six hours. */
const BURNS = [
  { name: 'fast burn', threshold: 14.4, long: HOUR },
  { name: 'slow burn', threshold: 6, long: 6 * HOUR },
] as const;
const REQUEST_GAP = ms(50);

const isFailed = ({ outcome }: Operation): boolean => outcome === 'fail' || outcome === 'info';
const secondsText = (time: Micros): string => `${(time / s(1)).toFixed(1)} s`;

/** Returns the periods in which each alert fired. */
function firingPeriods(view: RunView, watch: NodeRef): readonly { name: string; from: Micros; to: Micros }[] {
  const reported = view.state<MonitorState>(watch)?.told ?? [];
  return reported.flatMap(({ at, name, isFiring }, i) =>
    isFiring
      ? [{ name, from: at, to: reported.slice(i + 1).find((later) => later.name === name)?.at ?? view.end }]
      : [],
  );
}

/** Probes only sample what customers experience, so an alert is false if they saw less than half of either burn rate. */
const noFalseAlarm = (watch: NodeRef): Check =>
  finalCheck(NO_FALSE_ALARM, 'alerts fire only when customers have lost a significant part of the budget', (view) => {
    if (view.operations.length === 0) return 'nothing to check';
    const failed = view.operations.filter(isFailed);
    const isBurning = (at: Micros): boolean =>
      BURNS.some(({ threshold, long }) => {
        const recent = failed.filter(({ invokedAt }) => invokedAt <= at && invokedAt >= at - long - CUSTOMER_TIMEOUT);
        return (recent.length * REQUEST_GAP) / long >= (threshold * (1 - OBJECTIVE)) / 2;
      });
    const alarm = firingPeriods(view, watch).find(({ from }) => !isBurning(from));
    return (
      alarm && {
        sentence: `${alarm.name} fired at ${secondsText(alarm.from)}, with the error budget hardly touched`,
        at: alarm.from,
        nodes: [watch.id],
      }
    );
  });

const clearsSoon = (watch: NodeRef): Check =>
  finalCheck(CLEARS, 'alerts clear soon after the errors end', (view) => {
    if (view.operations.length === 0) return 'nothing to check';
    const failed = view.operations.filter(isFailed);
    for (const { name, from, to } of firingPeriods(view, watch)) {
      // An alert starts with a failed probe, which is an error even if the pause falls between two customers.
      const late = to - Math.max(from, failed.findLast(({ invokedAt }) => invokedAt <= to)?.invokedAt ?? 0);
      if (late > s(4))
        return {
          sentence: `${name} was still firing ${secondsText(late)} after the last error`,
          at: to,
          nodes: [watch.id],
        };
    }
    return undefined;
  });

const design = defineVariants({
  tags: [
    'observability',
    'alerting',
    'SLO',
    'burn rate',
    'error budget',
    'multi-window',
    'false positive',
    'alert fatigue',
  ],
  seed: 'noisy-alert',
  params: {
    blip: span('200ms', 'the length of the first, brief failure'),
    outage: span('5s', 'the length of the second failure'),
  },
  duration: s(62),
  recovery: false,
  build({ world }, { alerts }: { readonly alerts: readonly AlertRule[] }) {
    const shop = world.node('shop', { actor: kvStore({ serviceTime: constant(ms(2)) }) });
    // The monitor's own metrics count an incident if most requests of a second fail, which the blip does not reach.
    const actor = monitor({
      targets: [shop],
      alerts,
      every: ms(100),
      timeout: CUSTOMER_TIMEOUT,
      incidentThreshold: 0.5,
    });
    const watch = world.node('watch', { actor });
    const workload = openLoop({ gap: REQUEST_GAP });
    world.node('customers', {
      actor: client({ ...requestMix({ reads: 1 }), target: shop, workload, timeout: CUSTOMER_TIMEOUT }),
    });
    return { shop, watch };
  },
  faults: ({ shop, params }) => [
    crash({ node: shop, at: s(38), for: params.blip }),
    crash({ node: shop, at: s(47), for: params.outage }),
  ],
  checks: ({ watch }) => [
    alertsOnOutage(watch),
    noFalseAlarm(watch),
    clearsSoon(watch),
    sometimes('a customer request fails', ({ operations }) => operations.some(isFailed), { roles: ['client'] }),
  ],
  // Faults start once the longest window is full, and spare the observers.
  nemesis: {
    profiles: ['crashes', 'pauses'],
    limits: {
      families: ['crash', 'pause'],
      spare: ['customers', 'watch'],
      quietBefore: 6 * HOUR,
      quietAfter: s(6),
      minDuration: ms(200),
    },
  },
});

export default linkFixes([
  design({
    name: 'noisy-alert',
    title: 'Alert on the error rate of a short window',
    question: 'Does a blip page the on-call engineer when the alert compares a short window with the SLO?',
    explanation:
      "The alert fires whenever the error rate of a short window exceeds the SLO. A brief blip is enough for that, so the on-call engineer is paged for 0.5 % of a month's error budget.",
    fixedBy: ['noisy-alert-multi-window'],
    with: { alerts: [failingAlert({ name: 'errors', share: 1 - OBJECTIVE, over: HOUR / 6 })] },
    expect: violates(NO_FALSE_ALARM),
  }),
  design({
    name: 'noisy-alert-for-duration',
    title: 'Alert that must persist for an hour',
    question: 'Is an outage detected in time when a long `for` duration suppresses blips?',
    explanation:
      'The alert fires only after the errors have lasted for an hour, which suppresses blips. It waits just as long for a total outage as for a slightly raised error rate, so the outage is not reported in time.',
    fixedBy: ['noisy-alert-multi-window'],
    with: { alerts: [failingAlert({ name: 'errors', share: 1 - OBJECTIVE, over: HOUR / 60, for: HOUR })] },
    expect: violates(ALERT_FIRES),
  }),
  design({
    name: 'noisy-alert-long-window',
    title: 'Burn-rate alerts with only a long window',
    question: 'Does an alert clear soon after an outage when its burn rate is measured over one long window?',
    explanation:
      'The burn rate is measured over one long window, which ignores the blip and detects the outage. But the errors stay in that window, so the alert keeps firing long after the outage has ended.',
    fixedBy: ['noisy-alert-multi-window'],
    with: { alerts: BURNS.map((burn) => burnRateAlert({ ...burn, objective: OBJECTIVE, short: burn.long })) },
    expect: violates(CLEARS),
  }),
  design({
    name: 'noisy-alert-multi-window',
    title: 'Multi-window, multi-burn-rate alerts',
    question: 'Do burn-rate alerts with a long and a short window ignore a blip, detect an outage and clear soon?',
    explanation:
      'An alert fires only while the error budget burns too fast in both a long and a short window. The long window ignores the blip, and the short one clears the alert soon after the outage.',
    with: { alerts: BURNS.map((burn) => burnRateAlert({ ...burn, objective: OBJECTIVE })) },
    expect: holds(),
  }),
]);
