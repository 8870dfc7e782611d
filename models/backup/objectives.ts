/** The two objectives of every recovery plan: how much may be lost (RPO), and how soon the service must be back (RTO). */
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
  type Verdict,
} from '../../sim/index.ts';
import type { ProxyState } from './service-record.ts';

/** The checks' names, by which a scenario can expect them to be violated. */
export const LOSS_WITHIN = 'loss is within the objective';
export const RETURN_WITHIN = 'return is within the objective';

export interface LossWithinOptions {
  /** A `recoveryProxy`. */
  readonly proxy: NodeRef;
  /** The recovery point objective. */
  readonly objective: Duration;
  /** Default `loss is within the objective`. */
  readonly name?: string;
}

const LOSS_WITHIN_OPTIONS: OptionFields<LossWithinOptions> = {
  proxy: 'the node of a recoveryProxy',
  objective: 'a duration such as "1s"',
  name: true,
};

export interface ReturnWithinOptions {
  /** A `recoveryProxy`. */
  readonly proxy: NodeRef;
  /** The recovery time objective. */
  readonly objective: Duration;
  /** `faults`: only the time after the last fault that overlaps an outage counts. Default: all of it does. */
  readonly excuse?: 'faults';
  /** Default `return is within the objective`. */
  readonly name?: string;
}

const RETURN_WITHIN_OPTIONS: OptionFields<ReturnWithinOptions> = {
  proxy: 'the node of a recoveryProxy',
  objective: 'a duration such as "5s"',
  excuse: true,
  name: true,
};

/** To a millisecond. */
const about = (time: Micros): string => durationText(ms(Math.round(time / ms(1))));

const unjudged = (check: string, why: string): Verdict => ({
  check,
  kind: 'slo',
  status: 'undecided',
  unjudged: true,
  message: `nothing to judge: ${why}`,
});

const violated = (check: string, sentence: string, at: Micros, facts: Readonly<Record<string, unknown>>): Verdict => ({
  check,
  kind: 'slo',
  status: 'violated',
  message: sentence,
  witness: { sentence, at, operations: [], facts },
});

/**
 * Whenever another store came into service, the acknowledged writes that it lacks were made within the objective. Undecided when no
 * store was replaced.
 */
export function meetsRpo(options: LossWithinOptions): Check {
  checkOptions(options, LOSS_WITHIN_OPTIONS, 'meetsRpo');
  const { proxy, name = LOSS_WITHIN } = options;
  const objective = parseDuration(options.objective, 'meetsRpo.objective');
  const verdict = (view: RunView): Verdict => {
    const state = view.state<ProxyState>(proxy);
    if (state === undefined) return unjudged(name, `${proxy.id} is down at the end`);
    const { losses } = state;
    if (losses.length === 0) return unjudged(name, 'no store was replaced');
    const worst = losses.reduce((most, loss) => (loss.time > most.time ? loss : most));
    const { operations, time, at } = worst;
    const said = `${operations} acknowledged writes of ${about(time)} are lost with the store that was replaced at ${instantText(at)}`;
    if (time > objective)
      return violated(name, `${said}; the objective is ${durationText(objective)}`, at, {
        operations,
        time,
        objective,
      });
    if (losses.some(({ complete }) => !complete))
      return {
        check: name,
        kind: 'slo',
        status: 'undecided',
        message: `${proxy.id} has crashed and forgotten what it had acknowledged`,
      };
    return {
      check: name,
      kind: 'slo',
      status: 'held',
      message: operations === 0 ? 'no acknowledged write is lost' : said,
    };
  };
  return {
    name,
    kind: 'slo',
    promise: `what is lost with a store was written in its last ${durationText(objective)}`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** No outage is longer than the objective, one that lasts to the end of the run included. Undecided when nobody was ever served. */
export function meetsRto(options: ReturnWithinOptions): Check {
  checkOptions(options, RETURN_WITHIN_OPTIONS, 'meetsRto');
  const { proxy, excuse, name = RETURN_WITHIN } = options;
  if (excuse !== undefined) oneOf(excuse, ['faults'], 'meetsRto.excuse');
  const objective = parseDuration(options.objective, 'meetsRto.objective');
  const verdict = (view: RunView): Verdict => {
    const state = view.state<ProxyState>(proxy);
    if (state === undefined) return unjudged(name, `${proxy.id} is down at the end`);
    const { waitsSince, outages } = state;
    if (!view.operations.some(({ outcome }) => outcome === 'ok')) return unjudged(name, 'no request was ever answered');
    const all = waitsSince === undefined ? outages : [...outages, { from: waitsSince, to: view.end }];
    const judged = all.map(({ from, to }) => {
      const disturbed =
        excuse === undefined ? [] : view.faults.filter((fault) => fault.at <= to && fault.until >= from);
      const since = disturbed.reduce((last, { until }) => Math.max(last, until), from);
      return { from, to, length: Math.max(0, to - since) };
    });
    const longest = judged.reduce((most, one) => (one.length > most.length ? one : most), {
      from: 0,
      to: 0,
      length: 0,
    });
    const { from, to, length } = longest;
    const said = `nobody was served for ${about(length)}`;
    if (length > objective) {
      const end = to === view.end ? 'and the service is not back at the end' : `until ${instantText(to)}`;
      const sentence = `${said} from ${instantText(from)} on, ${end}; the objective is ${durationText(objective)}`;
      return violated(name, sentence, from, { away: length, objective });
    }
    return {
      check: name,
      kind: 'slo',
      status: 'held',
      message: judged.length === 0 ? 'the service was never away' : `${said} at most`,
    };
  };
  return {
    name,
    kind: 'slo',
    promise: `the service is back within ${durationText(objective)}`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}
