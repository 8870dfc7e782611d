/** Builds the evidence of an experiment's finding from the call log of its proof. It needs no further run. */
import type { Evidence, EvidenceEvent, EvidenceMark } from '../../sim/run/evidence.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import type { ExperimentEvidence } from '../../sim/world/clients/experiment.ts';
import { formatRequest, formatResponse } from '../base/operation-text.ts';
import { oneLine, waitText } from '../base/request-text.ts';
import { callEvent, failureOf } from '../calls/call-events.ts';
import { CallGraph, hasFailed, isWrite, objectOf, textOf } from '../calls/call-graph.ts';
import { accountOf, isSameSite, repeatedWrites, skippedWrites, stepName } from './proof-account.ts';
import { cacheMarks } from './proof-cache-calls.ts';
import { callSites } from '../calls/call-sites.ts';
import { endOfExperiment, lanesOf, type Lane } from './proof-lanes.ts';
import { loggedCall } from './proof-source.ts';
import { briefResult } from './statement-text.ts';
import { isControl } from '../calls/transactions.ts';

const MAX_CALLS = 60;
const MAX_SKIPPED = 3;
const MAX_PREPARATION = 50;
const GATE_MARKS = { hold: 'delayed', drop: 'dropped', 'lose reply': 'reply lost', kill: 'killed' } as const;

/**
 * The importance of calls. A twin is the same statement as a marked call, in another request or attempt.
 * A rival is the main write of a request in a race.
 */
const WEIGHT = {
  marked: 9,
  rival: 8,
  twin: 7,
  conflict: 6,
  lock: 5,
  failure: 4,
  write: 3,
  commit: 2,
  read: 1,
  other: 0,
} as const;

interface Proof {
  readonly graph: CallGraph;
  readonly experiment: ExperimentEvidence;
  readonly lanes: readonly Lane[];
  readonly gated: ProgramCall | undefined;
  readonly marks: ReadonlyMap<ProgramCall, readonly EvidenceMark[]>;
  readonly sitesOf: ReturnType<typeof callSites>;
}

export function proofEvidence(result: RunResult, experiment: ExperimentEvidence): Evidence {
  const graph = new CallGraph(result);
  const marks = new Map<ProgramCall, readonly EvidenceMark[]>();
  const mark = (call: ProgramCall | undefined, name: EvidenceMark): void =>
    void (call && marks.set(call, [...(marks.get(call) ?? []), name]));
  const { gate, staleRead, staleWrite } = experiment;
  const gated = gate && loggedCall(graph, gate);
  mark(staleWrite && loggedCall(graph, staleWrite), 'stale write');
  mark(staleRead && loggedCall(graph, staleRead), 'stale read');
  if (gate !== undefined) mark(gated, GATE_MARKS[gate.action]);
  const lanes = lanesOf(graph, experiment, new Set(marks.keys()));
  const repeated = repeatedWrites(lanes, experiment, gated);
  for (const call of repeated) mark(call, 'repeated');
  if (experiment.oracle === 'cache') for (const [call, name] of cacheMarks(lanes, experiment)) mark(call, name);
  const proof = { graph, experiment, lanes, gated, marks, sitesOf: callSites(graph) };
  const calls = lanes.flatMap((lane) => laneEvents(lane, proof));
  const shown = new Set(calls.toSorted((a, b) => (b.weight ?? 0) - (a.weight ?? 0)).slice(0, MAX_CALLS));
  const skipped = experiment.oracle === 'fault' ? skippedWrites(graph, lanes, gated) : [];
  const events = [
    ...lanes.flatMap((lane) => requestEvents(lane, result)),
    ...calls.filter((event) => shown.has(event)),
    ...holdEvents(proof),
    ...skipped.slice(0, MAX_SKIPPED).map((call) => skippedEvent(call, proof)),
    ...processEvents(proof),
  ].sort((a, b) => a.at - b.at);
  const focus = [...repeated, ...skipped, ...marks.keys()]
    .flatMap(proof.sitesOf)
    .find((frame) => frame.package === undefined);
  return {
    events,
    omitted: calls.length - shown.size,
    ...(focus && { focus }),
    proof: {
      experiment,
      lanes: lanes.map(({ calls: _calls, sent: _sent, ...lane }) => lane),
      account: accountOf(lanes, experiment, gated, { repeated, skipped }),
      preparation: preparationOf(graph, experiment),
    },
  };
}

const statementOf = (call: ProgramCall): string =>
  call.name.startsWith('EVAL ') ? stepName(call.name) : oneLine(call.sql?.bound ?? textOf(call));

/** The values of `call` are those of the retry, so only its name is shown. */
const skippedEvent = (call: ProgramCall, { lanes: [lane], experiment, sitesOf }: Proof): EvidenceEvent => ({
  at: Math.max(experiment.gate?.at ?? 0, ...(lane?.calls ?? []).map(({ at, receivedAt = at }) => receivedAt)),
  kind: 'call',
  where: `${lane?.machine ?? call.from} → ${call.to}`,
  text: stepName(call.name),
  marks: ['never sent'],
  frames: sitesOf(call),
  ...(lane && { lane: lane.label }),
  weight: WEIGHT.marked,
});

/** A race needs the writes of both requests, however many reads resemble the marked ones. */
function laneEvents(lane: Lane, proof: Proof): readonly EvidenceEvent[] {
  const events = lane.calls.map((call) => laneEvent(call, lane, proof));
  if (proof.experiment.oracle !== 'race') return events;
  const tables = proof.experiment.cells.map(({ table }) => table);
  const writes = lane.calls.filter(isWrite);
  const contested = writes.filter((call) => tables.includes(objectOf(call) ?? ''));
  const candidates = new Set(contested.length > 0 ? contested : writes);
  const [rival] = events
    .filter((_, i) => candidates.has(lane.calls[i] as ProgramCall))
    .sort((a, b) => (b.weight ?? 0) - (a.weight ?? 0));
  return events.map((event) =>
    event === rival && event.marks === undefined ? { ...event, weight: WEIGHT.rival } : event,
  );
}

/** A call is dated by the time at which its service began to execute it, so that the order is that of the effects. */
function laneEvent(call: ProgramCall, lane: Lane, proof: Proof): EvidenceEvent {
  const { graph, experiment, gated } = proof;
  const gate = call === gated ? experiment.gate : undefined;
  const { notes: _notes, isBad, ...event } = callEvent(graph, call, []);
  const locks = (graph.requestOf(call)?.waits ?? []).filter(({ isLock }) => isLock);
  const notes = locks.map((wait) => {
    // Requests take turns on the connections of a pool, so the holder is the lane that used the connection last.
    const last = graph.calls.findLast(({ at, session = '' }) => at <= wait.at && wait.holders?.includes(session));
    const holder = proof.lanes.find(({ calls }) => last !== undefined && calls.includes(last));
    return waitText(wait) + (holder ? ` held by ${holder.label}` : '');
  });
  const marks = proof.marks.get(call);
  const hasReply = call.outcome === 'answered' || call.outcome === 'error';
  return {
    ...event,
    at: locks.at(-1)?.until ?? gate?.until ?? gate?.at ?? call.receivedAt ?? call.at,
    text: statementOf(call),
    outcome: hasReply ? briefResult(oneLine(call.result || 'ok')) : failureOf(call),
    ...(isBad && { isBad }),
    ...(call.outcome === 'reset' && call.kind !== 'connect' && { isConnectionLost: true }),
    ...(marks && { marks, isKey: true }),
    notes,
    frames: proof.sitesOf(call),
    lane: lane.label,
    weight: weightOf(call, locks.length > 0, proof),
  };
}

function weightOf(call: ProgramCall, hasWaited: boolean, { marks, experiment }: Proof): number {
  if (marks.has(call)) return WEIGHT.marked;
  if (experiment.oracle === 'cache' && marks.size > 1) return WEIGHT.other;
  const marked = [...marks.keys()].filter((other) => !isControl(other));
  if (marked.some((other) => isSameSite(other, call) || textOf(other) === textOf(call))) return WEIGHT.twin;
  const objects = [...marked.map(objectOf), ...experiment.cells.map(({ table }) => table)];
  if (isWrite(call) && objects.includes(objectOf(call))) return WEIGHT.conflict;
  if (hasWaited) return WEIGHT.lock;
  if (hasFailed(call)) return WEIGHT.failure;
  if (isWrite(call)) return WEIGHT.write;
  if (isControl(call)) return call.name === 'COMMIT' ? WEIGHT.commit : WEIGHT.other;
  return objects.includes(objectOf(call)) ? WEIGHT.read : WEIGHT.other;
}

/** Returns the start of a request and its response. */
function requestEvents({ label: lane, request, sent }: Lane, { operations }: RunResult): readonly EvidenceEvent[] {
  const operation = operations[request?.operation ?? -1];
  if (request === undefined || operation === undefined) return [];
  const common = { kind: 'operation', where: sent?.to ?? operation.client, lane } as const;
  const start = { ...common, at: operation.invokedAt, text: request.text };
  if (operation.outcome === 'pending') return [start];
  const { status } = request;
  const response = status === undefined ? 'no response' : `responds ${sent?.result ?? status}`;
  const at = sent?.repliedAt ?? operation.completedAt;
  return [start, { ...common, at, text: oneLine(response), ...((status ?? 500) >= 500 && { isBad: true }) }];
}

function holdEvents({ experiment: { gate }, lanes, gated }: Proof): readonly EvidenceEvent[] {
  if (gate?.action !== 'hold') return [];
  const lane = lanes.find(({ calls }) => gated !== undefined && calls.includes(gated))?.label;
  const text = `${stepName(gate.name)} is delayed`;
  return [{ at: gate.at, kind: 'fault', where: gate.from, text, ...(lane && { lane }) }];
}

/** Returns the uncaught errors and the restarts of programs during the experiment. */
function processEvents({ graph, experiment, lanes }: Proof): readonly EvidenceEvent[] {
  const end = endOfExperiment(graph, experiment);
  return (graph.result.callLog?.events ?? []).flatMap(({ kind, at, node, message }): EvidenceEvent[] => {
    const lane = lanes.findLast(({ machine }) => machine === node)?.label;
    if (at <= experiment.start || at >= end || lane === undefined) return [];
    if (kind === 'start') return [{ at, kind: 'restart', where: node, text: `${node} restarts`, lane }];
    if (kind !== 'exit' || message === undefined) return [];
    const text = `${node} exits with ${oneLine(message)}`;
    return [{ at, kind, where: node, text, isBad: true, lane, weight: WEIGHT.lock }];
  });
}

function preparationOf({ calls, result }: CallGraph, { start, requests }: ExperimentEvidence): EvidenceEvent[] {
  const earlier = result.operations.filter(
    ({ id, invokedAt }) => invokedAt <= start && requests.every(({ operation }) => operation !== id),
  );
  return earlier.slice(-MAX_PREPARATION).map((operation) => {
    const call = calls.findLast((one) => one.operation === operation.id && one.parent === undefined);
    return {
      at: operation.invokedAt,
      kind: 'operation',
      where: call?.to ?? operation.client,
      text: call?.text ?? formatRequest(operation),
      outcome: call?.result ?? formatResponse(operation),
    };
  });
}
