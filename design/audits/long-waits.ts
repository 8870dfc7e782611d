/** Finds work that is done late, where no check limits the wait. */
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import { durationText, s, type Micros, type RunView } from '../../sim/index.ts';
import { DEFAULT_SCOPE, eachTarget } from '../../sim/slo/scoped-target.ts';
import { holdsOnlyDeadLetters } from '../components/queue.ts';
import type { Design } from '../core/design.ts';
import { givenValue, isSet, valueOf } from '../core/field.ts';
import type { LatencyTarget } from '../core/value-types.ts';
import { ASYNC } from '../framework/call-fields.ts';
import { BACKOFF } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { REPLICAS, REPLICATION_LAG } from '../framework/replication.ts';
import { consumedBy } from '../framework/routes.ts';
import { refsOf, type Topology } from '../framework/site.ts';
import { isOverdue, overdueWarning } from '../ledger/overdue.ts';
import { idempotencyKeyOf } from '../observation/received-calls.ts';
import { TAIL_FACTOR } from './coverage.ts';
import { disturbedTime, isBroken, type Finder } from './finder.ts';
import { violationsWith } from './unlisted-checks.ts';

const USUAL_WAIT = s(5);
/** A replica that lacks this share of its group's log at the end may have fallen behind permanently. */
const MISSING_SHARE = 0.05;

const wholeSeconds = (time: Micros): string => durationText(s(Math.round(time / s(1))));

/** Covers queues and the consumers of logs, which record the same histogram. It includes the messages that still wait. */
export const longQueueWaits =
  ({ checks }: Design, topology: Topology, view: RunView): Finder =>
  (verdicts) => {
    const all = [...topology.components.values()];
    const isConsumed = (one: Component): boolean =>
      one.type.sharesWork === true &&
      !holdsOnlyDeadLetters(one, topology) &&
      all.some((other) => consumedBy(other) === one.name);
    const waiting = all.filter((one) => one.type.lag !== undefined || isConsumed(one));
    if (waiting.length === 0 || verdicts.some(({ status }) => status === 'undecided')) return [];
    const targets = checks.flatMap(({ name, value }) => (name === 'queue delay' ? eachTarget(value) : []));
    const { histograms } = view.metrics.toJSON();
    return waiting.flatMap((one) => {
      const [first] = refsOf(topology, one.name);
      const { p90 = 0, p99 = 0 } =
        histograms.find(({ scope, name }) => scope === first?.id && name === 'queue.delay')?.summary ?? {};
      const limits = targets.flatMap(([scope, target]) =>
        scope === DEFAULT_SCOPE || scope === one.name ? (target as LatencyTarget).within : [],
      );
      const warning = (share: string, wait: Micros, check: string): string =>
        `${share} of the messages of ${one.name} waited for about ${wholeSeconds(wait)} or longer; no check covers that, so add ${check} with the wait that you accept`;
      if (limits.length === 0 && p90 > USUAL_WAIT + disturbedTime(view))
        return warning('a tenth', p90, '`queue delay`');
      const tailLimit = Math.max(USUAL_WAIT, TAIL_FACTOR * Math.max(...(limits.length === 0 ? [USUAL_WAIT] : limits)));
      return p99 > tailLimit + disturbedTime(view) ? warning('1 %', p99, '`queue delay` for p99') : [];
    });
  };

/** The ledger counts an asynchronous call as on its way for as long as it waits for its next attempt. */
export function postponedCalls(topology: Topology, view: RunView): Finder {
  const watched = [...topology.components.values()].flatMap((caller) =>
    caller.calls.flatMap((call) => {
      const backoff = valueOf(call, BACKOFF) ?? 0;
      if (!valueOf(call, ASYNC) || !isOverdue(view.end + backoff, view.end)) return [];
      const callers = new Set(refsOf(topology, caller.name).map(({ id }) => id));
      const due = new Map<string | undefined, Micros>();
      for (const node of refsOf(topology, call.to)) {
        view.observe?.(node, (event, attempt, at) => {
          const key = idempotencyKeyOf(attempt);
          if (event === 'failed' && key !== undefined && callers.has(attempt.callerNode?.id ?? ''))
            due.set(key, at + backoff);
        });
        view.observeSideCalls?.(node, (side) => () => {
          if (callers.has(side.caller.id)) due.delete(idempotencyKeyOf({ message: 'ask', payload: side.payload }));
        });
      }
      return { due, work: `async calls from ${caller.name} to ${call.to}` };
    }),
  );
  return () => watched.flatMap(({ due, work }) => overdueWarning([...due.values()], view.end, work, 'their `backoff`'));
}

/** A replica that is down is an ordinary fault. One that is up and far behind seems healthy, and a failover to it loses writes. */
export const laggingReplicas =
  ({ checks }: Design, topology: Topology, view: RunView): Finder =>
  (_verdicts, rerun) => {
    if (checks.some(({ name }) => name === 'replication lag')) return [];
    const stores = [...topology.components.values()].filter((one) => isSet(one, REPLICAS));
    const isBehind = ({ name }: Component): boolean => {
      const states = refsOf(topology, name).flatMap((node) => view.state<ReplicaState>(node) ?? []);
      const total = Math.max(0, ...states.map(({ commit }) => commit));
      return states.some(
        (state) => state.role !== 'primary' && isBroken({ total, failed: total - appliedIndex(state) }, MISSING_SHARE),
      );
    };
    if (!stores.some(isBehind)) return [];
    const declared = Math.max(...stores.map((one) => givenValue(one, REPLICATION_LAG) ?? 0));
    return violationsWith(
      rerun,
      'replication lag',
      `p90 < ${wholeSeconds(USUAL_WAIT + disturbedTime(view) + declared)}`,
    );
  };
