/**
 * Checks for the two disaster recovery objectives: the recovery point objective (RPO) and the recovery time objective
 * (RTO).
 */
import { undecided, unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import {
  checkOptions,
  durationText,
  instantText,
  ms,
  oneOf,
  parseDuration,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RunView,
} from '../../sim/index.ts';
import { endCheck, held, violated, type CheckOutcome } from '../base/end-check.ts';
import type { ProxyState } from './proxy-state.ts';

/** The default name of `meetsRpo`. A scenario uses it to expect a violation. */
export const MEETS_RPO = 'loss is within the objective';
/** The default name of `meetsRto`. */
export const MEETS_RTO = 'return is within the objective';

export interface MeetsRpoOptions {
  /** The `recoveryProxy` node. */
  readonly proxy: NodeRef;
  /** The recovery point objective (RPO): the longest period of acknowledged writes that may be lost. */
  readonly objective: Duration;
  /**
   * The name of the check.
   * @defaultValue `'loss is within the objective'`
   */
  readonly name?: string;
}

const RPO_OPTIONS: OptionFields<MeetsRpoOptions> = {
  proxy: 'a recoveryProxy node',
  objective: 'a duration such as "1s"',
  name: true,
};

export interface MeetsRtoOptions {
  /** The `recoveryProxy` node. */
  readonly proxy: NodeRef;
  /** The recovery time objective (RTO): the longest outage that is allowed. */
  readonly objective: Duration;
  /**
   * With `faults`, an outage is measured from the end of the last fault that overlaps it.
   * @defaultValue The whole outage counts.
   */
  readonly excuse?: 'faults';
  /**
   * The name of the check.
   * @defaultValue `'return is within the objective'`
   */
  readonly name?: string;
}

const RTO_OPTIONS: OptionFields<MeetsRtoOptions> = {
  proxy: 'a recoveryProxy node',
  objective: 'a duration such as "5s"',
  excuse: true,
  name: true,
};

/** Formats a duration, rounded to milliseconds. */
const about = (time: Micros): string => durationText(ms(Math.round(time / ms(1))));

/**
 * Checks the recovery point objective (RPO): at each failover, the lost acknowledged writes span no more than
 * `objective`. The verdict is undecided if no store was replaced.
 */
export function meetsRpo(options: MeetsRpoOptions): Check {
  checkOptions(options, RPO_OPTIONS, 'meetsRpo');
  const { proxy, name = MEETS_RPO } = options;
  const objective = parseDuration(options.objective, 'meetsRpo.objective');
  const evaluate = (view: RunView): CheckOutcome => {
    const state = view.state<ProxyState>(proxy);
    if (state === undefined) return unevaluated(`${proxy.id} is down at the end of the run`);
    const { losses } = state;
    if (losses.length === 0) return unevaluated('no store was replaced');
    const worst = losses.reduce((most, loss) => (loss.time > most.time ? loss : most));
    const { operations, time, at } = worst;
    const description = `${operations} acknowledged writes spanning ${about(time)} were lost in the failover at ${instantText(at)}`;
    if (time > objective)
      return violated(`${description}; the objective is ${durationText(objective)}`, {
        at,
        operations: [],
        facts: { operations, time, objective },
      });
    if (losses.some(({ complete }) => !complete))
      return undecided('state-unreadable', `${proxy.id} crashed and lost its record of acknowledged writes`);
    return held(operations === 0 ? 'no acknowledged write was lost' : description);
  };
  return endCheck({
    name,
    kind: 'slo',
    promise: `a failover loses at most the last ${durationText(objective)} of acknowledged writes (RPO)`,
    evaluate,
  });
}

/**
 * Checks the recovery time objective (RTO): no outage lasts longer than `objective`, including one that continues to
 * the end of the run. The verdict is undecided if no request ever succeeded.
 */
export function meetsRto(options: MeetsRtoOptions): Check {
  checkOptions(options, RTO_OPTIONS, 'meetsRto');
  const { proxy, excuse, name = MEETS_RTO } = options;
  if (excuse !== undefined) oneOf(excuse, ['faults'], 'meetsRto.excuse');
  const objective = parseDuration(options.objective, 'meetsRto.objective');
  const evaluate = (view: RunView): CheckOutcome => {
    const state = view.state<ProxyState>(proxy);
    if (state === undefined) return unevaluated(`${proxy.id} is down at the end of the run`);
    const { waitsSince, outages } = state;
    if (!view.operations.some(({ outcome }) => outcome === 'ok')) return unevaluated('no request succeeded');
    const all = waitsSince === undefined ? outages : [...outages, { from: waitsSince, to: view.end }];
    const evaluated = all.map(({ from, to }) => {
      const disturbed =
        excuse === undefined ? [] : view.faults.filter((fault) => fault.at <= to && fault.until >= from);
      const since = disturbed.reduce((last, { until }) => Math.max(last, until), from);
      return { from, to, length: Math.max(0, to - since) };
    });
    const longest = evaluated.reduce((most, one) => (one.length > most.length ? one : most), {
      from: 0,
      to: 0,
      length: 0,
    });
    const { from, to, length } = longest;
    const description = `the service was down for ${about(length)}`;
    if (length > objective) {
      const end = to === view.end ? 'and had not recovered by the end of the run' : `until ${instantText(to)}`;
      const sentence = `${description} from ${instantText(from)}, ${end}; the objective is ${durationText(objective)}`;
      return violated(sentence, { at: from, operations: [], facts: { away: length, objective } });
    }
    return held(evaluated.length === 0 ? 'the service had no outage' : `${description} at most`);
  };
  return endCheck({
    name,
    kind: 'slo',
    promise: `the service recovers within ${durationText(objective)} (RTO)`,
    evaluate,
  });
}
