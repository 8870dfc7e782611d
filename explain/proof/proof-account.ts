/** Says in plain words what an experiment did to a call, and what the program did next. */
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import type { ExperimentEvidence } from '../../sim/world/clients/experiment.ts';
import { length } from '../base/quantity.ts';
import { isWrite, textOf, type CallGraph } from '../calls/call-graph.ts';
import type { Lane } from './proof-lanes.ts';
import { transactionsOf } from '../calls/transactions.ts';

type Gate = NonNullable<ExperimentEvidence['gate']>;

/** The frames that identify a statement. Deeper ones vary with the timing of asynchronous callers. */
const SITE_DEPTH = 3;

/** The name of a script has its hash, which only tells scripts apart. */
export const stepName = (name: string): string => name.replace(/^EVAL [\da-f]{7} (.+)/, 'a script on $1');

/** Returns the writes after a fault that repeat an earlier write of the experiment, where both took effect. */
export function repeatedWrites(
  lanes: readonly Lane[],
  { gate }: ExperimentEvidence,
  gated: ProgramCall | undefined,
): readonly ProgramCall[] {
  if (gate === undefined || gate.action === 'hold') return [];
  const calls = lanes.flatMap((lane) => lane.calls).sort((a, b) => a.id - b.id);
  const transactions = transactionsOf(calls);
  const wasExecuted = (call: ProgramCall): boolean =>
    call === gated ? gate.action !== 'drop' : call.outcome === 'answered';
  const effects = calls.filter((call) => {
    const last = transactions.get(call)?.at(-1);
    const isCommitted = last === undefined || (last.name.includes('COMMIT') && wasExecuted(last));
    return (
      isWrite(call) && wasExecuted(call) && isCommitted && !/^(?:UPDATE|DELETE|INSERT 0) 0$/.test(call.result ?? '')
    );
  });
  const earlier = effects.filter(({ at }) => at <= gate.at);
  return effects.filter(
    (call) =>
      call.at > gate.at &&
      earlier.some((one) => textOf(one) === textOf(call) || (one === gated && isSameSite(one, call))),
  );
}

export const isSameSite = (a: ProgramCall, b: ProgramCall): boolean =>
  a.name === b.name &&
  a.packageFrame === b.packageFrame &&
  a.stack !== undefined &&
  a.stack.slice(0, SITE_DEPTH).join() === b.stack?.slice(0, SITE_DEPTH).join();

/**
 * Returns the writes that a failed request did not reach. The client's retry of that request shows them, with their
 * source lines, if it succeeded.
 */
export function skippedWrites(
  graph: CallGraph,
  [lane]: readonly Lane[],
  gated: ProgramCall | undefined,
): readonly ProgramCall[] {
  if (lane?.request === undefined || gated === undefined || !lane.calls.includes(gated)) return [];
  const { operation, text } = lane.request;
  const retry = graph.calls.findLast((call) => call.operation === operation + 1 && call.parent === undefined);
  if (retry?.text !== text || !retry.result?.startsWith('2')) return [];
  const calls = graph.causedBy(retry);
  const reached = calls.findIndex((call) => isSameSite(call, gated));
  return calls.filter(
    (call, i) => reached >= 0 && i > reached && isWrite(call) && !lane.calls.some((own) => isSameSite(own, call)),
  );
}

export function accountOf(
  lanes: readonly Lane[],
  { gate }: ExperimentEvidence,
  gated: ProgramCall | undefined,
  { repeated, skipped }: Readonly<Record<'repeated' | 'skipped', readonly ProgramCall[]>>,
): readonly string[] {
  if (gate === undefined) return [];
  const lane = lanes.find(({ calls }) => gated !== undefined && calls.includes(gated));
  if (gate.action === 'hold') {
    const delay = gate.until === undefined ? '' : ` by ${length(gate.until - gate.at)}`;
    return [
      `The experiment delayed ${lane?.label ?? gate.from}'s ${stepName(gate.name)}${delay}, as a slow network can.`,
    ];
  }
  const listed = (calls: readonly ProgramCall[]): string =>
    [...new Set(calls.map(({ name }) => stepName(name)))].join(' and ');
  if (repeated.length > 0) return [faultText(gate), `Then ${listed(repeated)} ran again.`];
  const article = skipped[0]?.name === gate.name ? 'its next ' : '';
  if (skipped.length > 0) return [faultText(gate), `The request never reached ${article}${listed(skipped)}.`];
  if (gate.action !== 'drop' || gated === undefined) return [faultText(gate)];
  const isRetried = lanes.some(({ calls }) => calls.some(({ id, name }) => id > gated.id && name === gated.name));
  return [faultText(gate), ...(isRetried ? [] : ['It was never sent again.'])];
}

function faultText({ action, from, to, name }: Gate): string {
  const step = stepName(name);
  if (action === 'drop') return `The connection from ${from} to ${to} broke, so ${step} never arrived.`;
  return action === 'kill'
    ? `${to} executed ${step}, but ${from} was killed before it got the reply.`
    : `${to} executed ${step}, but the connection broke before ${from} got the reply.`;
}
