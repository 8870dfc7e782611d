/** Says in plain words what an experiment did to a call, and what the program did next. */
import type { ProgramCall } from '../../../sim/trace/call-log.ts';
import type { ExperimentEvidence } from '../../../sim/world/experiment.ts';
import { length } from '../../base/quantity.ts';
import { isWrite, textOf } from '../call-graph.ts';
import type { Lane } from './lanes.ts';
import { transactionsOf } from './transactions.ts';

type Gate = NonNullable<ExperimentEvidence['gate']>;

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

const isSameSite = (a: ProgramCall, b: ProgramCall): boolean =>
  a.name === b.name && a.stack !== undefined && a.stack.join() === b.stack?.join();

export function accountOf(
  lanes: readonly Lane[],
  { gate }: ExperimentEvidence,
  gated: ProgramCall | undefined,
  repeated: readonly ProgramCall[],
): readonly string[] {
  if (gate === undefined) return [];
  const lane = lanes.find(({ calls }) => gated !== undefined && calls.includes(gated));
  if (gate.action === 'hold') {
    const delay = gate.until === undefined ? '' : ` by ${length(gate.until - gate.at)}`;
    return [
      `The experiment delayed ${lane?.label ?? gate.from}'s ${stepName(gate.name)}${delay}, as a slow network can.`,
    ];
  }
  const names = [...new Set(repeated.map(({ name }) => stepName(name)))];
  if (names.length > 0) return [faultText(gate), `Then ${names.join(' and ')} ran again.`];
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
