/** Finds the calls of an experiment in the call log, and the source lines behind them. */
import type { RunResult } from '../../sim/run/result.ts';
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import type { ExperimentCall } from '../../sim/world/clients/experiment.ts';
import { CallGraph } from '../calls/call-graph.ts';

/** The gate dates a call by its arrival, and the log by its departure. A dropped call has no arrival in the log. */
export function loggedCall({ calls }: CallGraph, { from, to, name, at }: ExperimentCall): ProgramCall | undefined {
  const sent = calls.filter((call) => call.name === name && call.from === from && call.to === to && call.at <= at);
  return (
    sent.findLast(({ receivedAt }) => receivedAt === at) ??
    sent.findLast(({ receivedAt = Infinity }) => receivedAt > at) ??
    sent.at(-1)
  );
}

/**
 * Returns a key that is the same wherever these calls come from the same code. For two calls, that is the function which
 * makes both, and all that it calls for them. Two handlers that each use one repository therefore have different keys.
 */
export function culpritLines(result: RunResult, culprits: readonly ExperimentCall[]): string | undefined {
  const graph = new CallGraph(result);
  const frames = result.callLog?.frames ?? [];
  const calls = [...new Set(culprits.flatMap((one) => loggedCall(graph, one) ?? []))];
  const ownFrames = (call: ProgramCall): readonly number[] => {
    const { stack = [], userFrame, packageFrame } = call;
    const origins = [packageFrame, userFrame].filter((index) => index !== undefined);
    const other = calls.find((one) => one !== call)?.stack;
    if (other === undefined || origins.length === 0) return origins;
    // An `await` can cut off the outer frames of one stack, so the first caller that both have ends them.
    const parting = stack.findIndex((index) => !other.includes(index));
    const meeting = stack.findIndex((index, depth) => parting >= 0 && depth > parting && other.includes(index));
    return meeting < 0 ? stack : stack.slice(0, meeting);
  };
  const places = calls.map((call) =>
    ownFrames(call).map((index) => `${frames[index]?.file}:${frames[index]?.line}:${frames[index]?.column}`),
  );
  if (places.length === 0 || places.some((one) => one.length === 0)) return undefined;
  return JSON.stringify([culprits.map(({ name }) => name), places]);
}
