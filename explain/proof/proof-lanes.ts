/** Assigns the calls of an experiment to its requests and to background work, and leaves out idle polling. */
import { NEVER, type Micros } from '../../sim/base/time.ts';
import type { EvidenceLane } from '../../sim/run/evidence.ts';
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import type { ExperimentEvidence } from '../../sim/world/clients/experiment.ts';
import { formatRequest } from '../base/operation-text.ts';
import { endOf, hasFailed, indexBy, isRead, isWrite, objectOf, textOf, type CallGraph } from '../calls/call-graph.ts';
import { isControl, transactionsOf } from '../calls/transactions.ts';

export interface Lane extends EvidenceLane {
  /** The client's call. Absent for background work. */
  readonly sent?: ProgramCall;
  readonly calls: readonly ProgramCall[];
}

const NOTHING = /^(?:(?:SELECT|UPDATE|DELETE|INSERT 0) 0|\(nil\)|\[\]|0)$/;
/** A background call that has the same result this often is a poll, if it finds nothing or also ran before the experiment. */
const POLLS = 3;
/** Any other one, such as a heartbeat, needs more repetitions than a job's retries usually make. */
const HEARTBEATS = 10;
const MIN_PERIOD: Micros = 1_000_000;

/** Later requests, such as a client's retry or the reads after a cache has been emptied, only test the outcome. */
export const endOfExperiment = ({ result }: CallGraph, { requests }: ExperimentEvidence): Micros =>
  result.operations[Math.max(...requests.map(({ operation }) => operation)) + 1]?.invokedAt ?? NEVER;

/** `marked` are the calls that the finding names, which are never left out. */
export function lanesOf(
  graph: CallGraph,
  experiment: ExperimentEvidence,
  marked: ReadonlySet<ProgramCall>,
): readonly Lane[] {
  const incoming = graph.calls.filter(({ operation, parent }) => operation !== undefined && parent === undefined);
  const end = endOfExperiment(graph, experiment);
  const recent = graph.calls.filter((call) => (call.at >= experiment.start && call.at < end) || marked.has(call));
  const requests = experiment.requests.map((request, i): Lane => {
    const sent = incoming.findLast(({ operation }) => operation === request.operation);
    const operation = graph.result.operations[request.operation];
    const text = sent?.text ?? (operation ? formatRequest(operation) : request.route);
    const calls = recent.filter((call) => call.operation === request.operation && call.parent !== undefined);
    const label = String.fromCodePoint(65 + i);
    return { label, request: { ...request, text }, calls, ...(sent && { sent, machine: sent.to }) };
  });
  // The calls of a WASI program have no causes, and a driver's queue can hide them in any program.
  const linked = new Set(graph.calls.flatMap(({ from, parent }) => (parent === undefined ? [] : from)));
  const ownerOf = (call: ProgramCall): Lane | undefined => {
    if (linked.has(call.from) && !(marked.has(call) && call.stack === undefined)) return undefined;
    const open = requests.filter(({ sent }) => sent?.to === call.from && sent.at <= call.at && call.at <= endOf(sent));
    return open.length === 1 ? open[0] : undefined;
  };
  const unlinked = recent.filter(({ operation }) => operation === undefined);
  const adopted = indexBy(unlinked, ownerOf);
  // A handler can continue after its response, so the request that prepared a job can still own its calls.
  const prepared = recent.filter(
    ({ operation, parent }) =>
      parent !== undefined && (graph.result.operations[operation ?? -1]?.invokedAt ?? Infinity) < experiment.start,
  );
  const background = [...unlinked.filter((call) => ownerOf(call) === undefined), ...prepared].sort(byId);
  const jobs = indexBy(withoutPolling(background, graph, experiment, marked), ({ from }) => from);
  return [
    ...requests.map((lane) => ({ ...lane, calls: [...lane.calls, ...(adopted.get(lane) ?? [])].sort(byId) })),
    ...[...jobs]
      .filter(([, calls]) => isInvolved(calls, experiment, marked))
      .map(([machine, calls]) => ({ label: machine, machine, calls })),
  ];
}

/** A job that only follows from a race would distract from it. */
function isInvolved(
  calls: readonly ProgramCall[],
  { oracle, cells }: ExperimentEvidence,
  marked: ReadonlySet<ProgramCall>,
): boolean {
  const contested = [cells[0]?.table, ...[...marked].map(objectOf)].filter((name) => name !== undefined);
  return (
    oracle !== 'race' ||
    calls.some((call) => marked.has(call) || (isWrite(call) && contested.includes(objectOf(call) ?? '')))
  );
}

const byId = (a: ProgramCall, b: ProgramCall): number => a.id - b.id;

/** A scheduled job repeats one statement at a fixed interval, which the retries after one fault do not. */
function isPeriodic(calls: readonly ProgramCall[]): boolean {
  const gaps = calls.slice(1).map(({ at }, i) => at - (calls[i] as ProgramCall).at);
  const [period = 0] = gaps;
  return (
    period >= MIN_PERIOD &&
    new Set(calls.map(textOf)).size === 1 &&
    gaps.every((gap) => Math.abs(gap - period) < period / 20)
  );
}

function withoutPolling(
  calls: readonly ProgramCall[],
  graph: CallGraph,
  { start, cells }: ExperimentEvidence,
  marked: ReadonlySet<ProgramCall>,
): readonly ProgramCall[] {
  const keyOf = ({ name, userFrame, result }: ProgramCall): string => `${name} ${userFrame} ${result}`;
  const alike = indexBy(graph.calls, (call) => (call.operation === undefined ? keyOf(call) : undefined));
  const located = new Set(graph.calls.flatMap(({ from, userFrame }) => (userFrame === undefined ? [] : from)));
  const isAboutCell = (call: ProgramCall): boolean =>
    cells.some(({ table }) => table === objectOf(call) || table.endsWith(call.name));
  const isWork = (call: ProgramCall): boolean => {
    if (marked.has(call)) return true;
    // The scripts and blocking reads of a queue library say nothing about the application.
    if (/^(?:EVAL|B[LRZ]|XREAD)/.test(call.name) && call.packageFrame !== undefined) return false;
    if (call.userFrame === undefined && located.has(call.from) && !isAboutCell(call)) return false;
    const same = alike.get(keyOf(call)) ?? [];
    if (hasFailed(call) || same.length < POLLS) return call.outcome !== 'unanswered';
    if (NOTHING.test(call.result ?? '') || isPeriodic(same)) return false;
    const later = same.filter(({ at }) => at >= start);
    const isOld = isRead(call) && same.some((other) => other.at < start && textOf(other) === textOf(call));
    return isOld ? later.length < POLLS : later.length < HEARTBEATS || isAboutCell(call);
  };
  const work = new Set(calls.filter((call) => (!isControl(call) || marked.has(call)) && isWork(call)));
  const transactions = transactionsOf(calls);
  return calls.filter(
    (call) => work.has(call) || (isControl(call) && transactions.get(call)?.some((other) => work.has(other)) === true),
  );
}
