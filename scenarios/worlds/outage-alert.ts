/** A check that an alert fires while customers get no responses. */
import { ms, s, type Check, type NodeRef, type RunView } from '../../sim/index.ts';
import { endCheck, held, violated } from '../../models/base/end-check.ts';

/** The customers' request timeout. */
export const CUSTOMER_TIMEOUT = ms(300);
/** The shortest gap in responses that counts as an outage. */
const OUTAGE = s(2);
const WITHIN = s(2);

export const ALERT_FIRES = 'an alert fires within 2 s of an outage';

/** The alert history in a monitor's state. */
interface NotifierState {
  readonly told: readonly { readonly at: number; readonly name: string; readonly isFiring: boolean }[];
}

interface Stretch {
  readonly from: number;
  readonly to: number;
}

/** Returns the periods in which customers sent requests and none succeeded. */
function outagesOf({ operations, now }: Pick<RunView, 'operations' | 'now'>): Stretch[] {
  const answered = operations.flatMap(({ outcome, completedAt }) => (outcome === 'ok' ? [completedAt] : []));
  const asked = operations.map(({ invokedAt }) => invokedAt);
  const marks = [0, ...answered.sort((a, b) => a - b), Math.min(now, Math.max(0, ...asked))];
  return marks.flatMap((to, i) => {
    const from = marks[i - 1] ?? to;
    if (to - from < OUTAGE) return [];
    // The outage starts with the first request that got no response.
    const first = asked.find((instant) => instant > from);
    return first === undefined || to - first < OUTAGE ? [] : [{ from: first, to }];
  });
}

/** Says so if the monitor has crashed, or if its probes have noticed nothing. */
function monitorText(view: RunView, watch: NodeRef): string {
  const count = (name: string): number => view.metrics.counter(watch.id, name).value;
  const { life, zone } = view.node(watch);
  if (life > 0) return ', which crashed during the run';
  return count('probes') > 0 && count('failures') === 0 ? `, whose probes from zone ${zone} all succeeded` : '';
}

/** Creates the check. `watch` may be any kind of monitor. */
export const alertsOnOutage = (watch: NodeRef): Check =>
  endCheck({
    name: ALERT_FIRES,
    kind: 'history',
    promise: 'an alert fires while customers get no responses',
    evaluate(view) {
      const outages = outagesOf(view);
      const reported = view.state<NotifierState>(watch)?.told ?? [];
      const alerts = reported.flatMap(({ at, name, isFiring }, i) =>
        isFiring ? [{ from: at, to: reported.slice(i + 1).find((later) => later.name === name)?.at ?? Infinity }] : [],
      );
      const isNoticed = (outage: Stretch): boolean => {
        const latest = Math.min(outage.to, outage.from + WITHIN + CUSTOMER_TIMEOUT);
        return alerts.some(({ from, to }) => from <= latest && to > outage.from);
      };
      const missed = outages.find((outage) => !isNoticed(outage));
      if (missed === undefined) return held(`${outages.length} outages, each with an alert`);
      const length = ((missed.to - missed.from) / s(1)).toFixed(1);
      const message = `customers got no response for ${length} s from ${(missed.from / s(1)).toFixed(1)} s, and no alert fired on ${watch.id}${monitorText(view, watch)}`;
      return violated(message, { at: Math.min(missed.to, missed.from + WITHIN), operations: [], nodes: [watch.id] });
    },
  });
