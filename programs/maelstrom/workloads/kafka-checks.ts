/**
 * Finds the anomalies for which Jepsen's Kafka checker rejects a history, under its names, in O(n log n).
 *
 * Offsets may be sparse, polls may be stale, and committed offsets are not checked. Every operation has one step, so the
 * only dependency cycle is a poll that returns a message before it is sent.
 */
import { unevaluated } from '../../../sim/base/diagnostics/undecided.ts';
import { canonicalJson, type Check, type Micros, type Operation } from '../../../sim/index.ts';
import { plural } from '../../../sim/base/text.ts';
import { describe, held, historyCheck, show, succeeded, violated } from './history-check.ts';
import type { Finding } from './history-check.ts';
import { logsOf, offsetOf, type Assignment, type Entry, type Log, type Logs } from './kafka-logs.ts';
import { FINAL_PHASE_LIMIT } from './workload.ts';

const place = ({ message, offset }: Entry): string => `message ${message.slice(0, 120)} at offset ${offset}`;

const report = (entry: Entry): string =>
  `${describe(entry.op)} ${entry.op.f === 'send' ? 'put' : 'returned'} ${place(entry)}`;

function anomaly(kind: string, log: Log, text: string, operations: readonly Operation[]): Finding {
  return violated(kind, `${kind} in key ${show(log.key)}: ${text}`, operations, { facts: { key: log.key } });
}

const conflict = (kind: string, first: Entry, second: Entry): Finding =>
  anomaly(kind, first.log, `${report(first)}, but ${report(second)}`, [first.op, second.op]);

/**
 * Compares each entry with the same client's previous one in that key. An assignment makes the client forget the keys
 * that it does not include.
 */
function inClientOrder(
  operations: readonly Operation[],
  entriesOf: (op: Operation) => readonly Entry[],
  compare: (previous: Entry, next: Entry) => Finding | undefined,
): Finding | undefined {
  const lastByClient = new Map<string, Map<string, Entry>>();
  for (const op of operations) {
    const last = lastByClient.get(op.client) ?? new Map<string, Entry>();
    lastByClient.set(op.client, last);
    if (op.f === 'assign' && op.outcome === 'ok') {
      const keys = new Set((op.input as Assignment).keys);
      for (const key of last.keys()) if (!keys.has(key)) last.delete(key);
    }
    for (const entry of entriesOf(op)) {
      const previous = last.get(entry.log.key);
      const finding = previous === undefined ? undefined : compare(previous, entry);
      if (finding !== undefined) return finding;
      last.set(entry.log.key, entry);
    }
    if (op.outcome === 'info') lastByClient.delete(op.client);
  }
  return undefined;
}

function checkOffsets({ operations, byKey, entries }: Logs): Finding {
  const all = [...entries.values()].flat();
  for (const entry of all) {
    const there = entry.log.byOffset.get(entry.offset) as Entry;
    if (there.message !== entry.message) return conflict('inconsistent-offsets', there, entry);
    const same = entry.log.byMessage.get(entry.message) as Entry;
    if (same.offset !== entry.offset) return conflict('duplicate', same, entry);
  }
  // A poll can reveal the offset of an indefinite send.
  const sent = (op: Operation): Entry[] => {
    const isSent = op.f === 'send' && op.outcome !== 'fail';
    const entry = isSent ? byKey.get(op.key)?.byMessage.get(canonicalJson(op.input)) : undefined;
    return entry === undefined ? [] : [{ ...entry, op }];
  };
  return (
    inClientOrder(operations, sent, (previous, next) =>
      next.offset > previous.offset ? undefined : conflict('nonmonotonic-send', previous, next),
    ) ??
    (all.length === 0
      ? unevaluated('no operation returned an offset')
      : held(`${plural(all.length, 'offset')}; committed offsets are not checked`))
  );
}

function pollAnomaly(previous: Entry, next: Entry): Finding | undefined {
  const isInternal = previous.op === next.op;
  const successor = previous.log.after(previous.offset);
  if (successor?.offset === next.offset) return undefined;
  const prefix = isInternal ? 'int-' : '';
  const text = `${report(previous)}, and then ${isInternal ? place(next) : report(next)}`;
  const polls = [previous.op, next.op];
  if (successor === undefined || next.offset <= previous.offset)
    return anomaly(`${prefix}nonmonotonic-poll`, next.log, text, polls);
  return anomaly(`${prefix}poll-skip`, next.log, `${text}, although ${report(successor)}`, [...polls, successor.op]);
}

const polledEntries = ({ entries }: Logs): Entry[] => [...entries].flatMap(([op, own]) => (op.f === 'poll' ? own : []));

const heldForPolled = (count: number): Finding =>
  count === 0 ? unevaluated('no poll returned a message') : held(plural(count, 'polled message'));

function checkPollOrder(logs: Logs): Finding {
  const polled = (op: Operation): readonly Entry[] => (op.f === 'poll' ? (logs.entries.get(op) ?? []) : []);
  return inClientOrder(logs.operations, polled, pollAnomaly) ?? heldForPolled(polledEntries(logs).length);
}

function checkUnexpected(logs: Logs): Finding {
  const polled = polledEntries(logs);
  for (const entry of polled) {
    const { log, message, op } = entry;
    const send = log.sends.get(message);
    if (send === undefined || send.invoked > op.completed)
      return anomaly('unexpected message', log, `${report(entry)}, which no client had sent`, [op]);
    if (send.outcome === 'fail')
      return anomaly('G1a', log, `${report(entry)}, although ${describe(send)} failed with ${send.error}`, [send, op]);
  }
  return heldForPolled(polled.length);
}

/**
 * Returns a poll of each log that has stalled: in the second half of the final phase, a client waited at the end of what
 * had been read, and no poll got further. A log that is still being read when the run ends proves nothing.
 */
function stalledPolls({ operations, byKey }: Logs): Map<Log, Operation> {
  const rewind = operations.find(({ f, input }) => f === 'assign' && (input as Assignment).rewinds);
  const from: Micros = (rewind?.invokedAt ?? Infinity) + FINAL_PHASE_LIMIT / 2;
  const polls = new Map<Log, Operation>();
  for (const poll of succeeded(operations, 'poll').filter(({ invokedAt }) => invokedAt >= from)) {
    for (const [key, position] of Object.entries(poll.input as object)) {
      const log = byKey.get(key);
      const last = log?.highestPolled;
      if (log !== undefined && (last === undefined || (last.op.invokedAt < from && offsetOf(position) > last.offset)))
        polls.set(log, poll);
    }
  }
  return polls;
}

function checkLost(logs: Logs): Finding {
  const acknowledged = [...logs.entries].flatMap(([op, own]) => (op.f === 'send' ? own : []));
  if (acknowledged.length === 0) return unevaluated('no send succeeded');
  const unseen = acknowledged.filter(({ log, message }) => !log.polled.has(message));
  if (unseen.length === 0) return held(`polls returned all of ${plural(acknowledged.length, 'acknowledged message')}`);
  const loss = (kind: string, entry: Entry, evidence: string, poll: Operation): Finding => {
    const others = unseen.length > 1 ? `; no poll returned ${unseen.length} acknowledged messages` : '';
    const sentence = `${kind} in key ${show(entry.log.key)}: ${report(entry)}, which no poll returned, ${evidence}${others}`;
    const lost = { operation: entry.op.id, count: unseen.length, acknowledged: acknowledged.length };
    return violated(kind, sentence, [entry.op, poll], { facts: { key: entry.log.key }, lost });
  };
  for (const entry of unseen) {
    const later = entry.log.highestPolled;
    if (later !== undefined && later.offset >= entry.offset)
      return loss('lost-write', entry, `although ${report(later)}`, later.op);
  }
  const stalled = stalledPolls(logs);
  for (const entry of unseen) {
    const poll = stalled.get(entry.log);
    if (poll !== undefined) return loss('unseen', entry, `not even ${describe(poll)} in the final phase`, poll);
  }
  return unevaluated(`the final polls did not finish, and no poll returned ${plural(unseen.length, 'message')}`);
}

const logCheck = (name: string, promise: string, decide: (logs: Logs) => Finding): Check =>
  historyCheck(name, promise, (view) => decide(logsOf(view.operations)));

export const kafkaChecks = (): Check[] => [
  logCheck(
    'sends and polls agree on offsets',
    "each offset has one message, each message has one offset, and a client's sends get increasing offsets",
    checkOffsets,
  ),
  logCheck('polls are in order', "a client's polls neither skip nor repeat a message", checkPollOrder),
  logCheck('no message is lost', 'some poll returns each acknowledged message', checkLost),
  logCheck('no message is unexpected', 'polls return only messages that a client may have sent', checkUnexpected),
];
