/** Brute-force oracles that say whether harm occurred. They read raw calls, the raw history and final states, and import nothing from the checks. */
import { run } from '../../../sim/index.ts';
import { scenarioFrom } from '../../support/short-timers.ts';

const isOf = (component, node) => node.split(/[.-]/)[0] === component;

/** Runs a design, and records its calls, the growth of the logs of `target`, the rows that its restarts changed, and its final states. */
export function recordRun(text, seed) {
  const scenario = scenarioFrom(text);
  const calls = new Map();
  const states = new Map();
  const logged = {};
  const tables = new Map();
  const reverted = [];
  const recorder = {
    name: 'recorder',
    kind: 'history',
    promise: '',
    watches: ({ nodes }) => nodes.map(({ id }) => id).filter((id) => isOf('target', id)),
    begin(view) {
      for (const { id } of view.nodes)
        view.observe(id, (event, call, at, reply) => {
          if (event === 'sent')
            calls.set(call, { ...call.payload, from: call.callerNode.id, to: id, message: call.message });
          Object.assign(calls.get(call), { [event]: at }, event === 'replied' && { reply });
        });
      return {
        handled({ id, life }) {
          const before = tables.get(id);
          const state = view.state(id);
          if (state !== undefined) tables.set(id, { life, state });
          if (state !== undefined && before !== undefined && before.life !== life) {
            const rows = new Map(rowsOf(state));
            for (const [key, value] of rowsOf(before.state))
              if (rows.get(key) !== value) reverted.push({ key, to: rows.get(key), at: view.now });
          }
          const times = (logged[id] ??= []);
          while (times.length < view.state(id)?.log?.length) times.push(view.now);
        },
        finish() {
          for (const { id } of view.nodes) if (view.state(id) !== undefined) states.set(id, view.state(id));
          return { check: 'recorder', kind: 'history', status: 'held', message: '' };
        },
      };
    },
  };
  // A repeat of the run would add to the recording.
  const checks = (...args) => [...scenario.checks(...args), recorder];
  const result = run({ ...scenario, checks }, { seed, reruns: false });
  const callsTo = (name) => [...calls.values()].filter(({ from, to }) => isOf(name, to) && !isOf(name, from));
  const writesTo = (name) => callsTo(name).filter(({ op }) => op === 'write' || op === 'do');
  return {
    result,
    logged,
    reverted,
    callsTo,
    sentBy: (name) => [...calls.values()].filter(({ from }) => isOf(name, from)),
    writesTo,
    acknowledgedBy: (name) => writesTo(name).filter(({ succeeded }) => succeeded !== undefined),
    state: (node) => states.get(node),
    statesOf: (name) => [...states].flatMap(([node, state]) => (isOf(name, node) ? [state] : [])),
    requests: result.operations.filter(({ client }) => client.startsWith('users')),
  };
}

/** A component that does not deduplicate stores each attempt under an id of its own. */
const withoutAttempt = (id) => id?.replace(/\/#\d+$/, '');
const keyOf = ({ key, operation }) => key ?? operation;
const valueOf = ({ value, operation }) => value ?? operation;
const requestOf = (id) => id.split('/')[0];
const earliest = (calls, event) => Math.min(...calls.map((call) => call[event] ?? Infinity));

/** The keys and values in the state of any store. A log also has the overwritten ones. */
function rowsOf(state) {
  if (state.log !== undefined)
    return state.role === 'primary'
      ? state.log.flatMap(({ command, rows = [] }) => (command ? [[command.key, command.value]] : rows))
      : [];
  if (state.events !== undefined) return [...state.events.values()].map(({ stream, data }) => [stream, data]);
  if (state.table !== undefined) return [...state.table.rows].map(([key, versions]) => [key, versions.at(-1)?.value]);
  return [...(state.values ?? [])];
}

export const rowsIn = (recording, store) => recording.statesOf(store).flatMap(rowsOf);

export function hasLostWrite(recording, store, overwrites) {
  const rows = rowsIn(recording, store);
  const writes = recording.writesTo(store);
  const isStored = (write) => rows.some(([key, value]) => key === keyOf(write) && value === valueOf(write));
  const attempts = (write) => writes.filter(({ operation }) => operation === write.operation);
  const mayReplace = (other, write) =>
    keyOf(other) === keyOf(write) && earliest(attempts(other), 'succeeded') >= earliest(attempts(write), 'sent');
  const isUndone = (write) =>
    recording.reverted.some(
      ({ key, to, at }) =>
        key === keyOf(write) &&
        write.replied < at &&
        !writes.some((other) => valueOf(other) === to && mayReplace(other, write)),
    );
  const isLost = (write) =>
    overwrites
      ? isUndone(write) || !writes.some((other) => mayReplace(other, write) && isStored(other))
      : !isStored(write);
  return recording.acknowledgedBy(store).some(isLost);
}

/** With unique values, a register is not linearizable if each of two values was in use before a use of the other began. */
function isStale(uses) {
  const values = new Map();
  for (const { key, value, start, end } of uses) {
    const known = values.get(`${key} ${value}`) ?? { firstEnd: value === null ? -1 : Infinity, lastStart: 0 };
    values.set(`${key} ${value}`, {
      key,
      firstEnd: Math.min(known.firstEnd, end),
      lastStart: Math.max(known.lastStart, start),
    });
  }
  const all = [...values.values()];
  return all.some((a) =>
    all.some((b) => a !== b && a.key === b.key && a.firstEnd < b.lastStart && b.firstEnd < a.lastStart),
  );
}

/** The values that `copy` supplied: as a cache, or else in its responses. */
const valuesFrom = (recording, copy) =>
  recording.callsTo(copy).flatMap(({ key, operation, reply, sent: start, succeeded: end }) => {
    const value = reply?.hit === undefined ? reply?.value : (reply.hit.value ?? null);
    return value === undefined || end === undefined ? [] : { key, operation, value, start, end };
  });

/** `copies` are the components that hold copies of the store's values. With `isAwaited`, clients wait for the store. */
export function hasStaleRead(recording, store, writtenAt, { copies, returnsValues, isAwaited }) {
  const writes = recording.writesTo(writtenAt);
  const reads = recording.callsTo(store).filter(({ op, succeeded }) => op === 'read' && succeeded !== undefined);
  const atStore = [
    ...reads.map(({ key, reply, sent, succeeded }) => ({ key, value: reply.value, start: sent, end: succeeded })),
    ...writes.map(({ key, value, operation, succeeded = Infinity }) => {
      const attempts = writes.filter((other) => other.operation === operation);
      return { key, value, start: earliest(attempts, 'sent'), end: succeeded };
    }),
  ];
  const atClients = recording.requests
    .filter(({ f, outcome, input, output }) =>
      f === 'read' ? outcome === 'ok' && output !== undefined : writes.some(({ operation }) => operation === input),
    )
    .map((op) => ({
      key: op.key,
      value: op.input ?? op.output,
      start: op.invokedAt,
      end: op.outcome === 'ok' ? op.completedAt : Infinity,
    }));
  const requestFor = (operation) => {
    const call = recording.sentBy('users').find((one) => one.operation === requestOf(operation));
    return { key: call.key, start: call.sent, end: call.succeeded ?? Infinity };
  };
  const copied = copies.flatMap((copy) => valuesFrom(recording, copy));
  const completed = atStore
    .slice(reads.length)
    .map((write, i) => ({ ...write, end: Math.max(write.end, requestFor(writes[i].operation).end) }));
  const awaited = [...writes, ...valuesFrom(recording, store), ...copied].flatMap(
    ({ key, value, operation, ...own }) => {
      if (operation === undefined) return key.includes('/') ? [] : { key, value, ...own };
      const request = requestFor(operation);
      return request.key === key ? { ...request, value } : [];
    },
  );
  return (
    isStale(atStore) ||
    isStale([...copied, ...completed]) ||
    (isAwaited && isStale(returnsValues ? atClients : awaited))
  );
}

/** A queue without deduplication appends a random number to the id of a message. */
export const processedBy = ({ result }, queue) =>
  result.operations
    .filter(({ key, outcome }) => key === queue && outcome === 'ok')
    .map(({ input }) => input.replace(/\/\d{3,}$/, ''));

/** Whether `entry`, or a buffer before it, has acknowledged a request that got no further. The designs leave time to work off any backlog. */
export function hasDropped(recording, buffers, entry, done) {
  const isPassedOn = (id, out) =>
    recording.acknowledgedBy(out).some(({ operation }) => operation === id) || done.includes(id);
  return (
    recording.acknowledgedBy(entry).some(({ operation }) => !done.includes(operation)) ||
    buffers.some(({ name, out }) => recording.acknowledgedBy(name).some(({ operation }) => !isPassedOn(operation, out)))
  );
}

export const hasDuplicate = (ids) => new Set(ids).size < ids.length;

export const repeated = (counts) => [...counts].flatMap(([id, times]) => Array(times).fill(id));

export const isChargedTwice = (charges) => hasDuplicate(charges.map(requestOf));

export const messagesOf = (recording, log, topic) =>
  recording
    .statesOf(log)
    .flatMap(({ replicas = {} }) => Object.entries(replicas))
    .filter(([partition, { role }]) => partition.startsWith(topic) && role === 'leader')
    .flatMap(([, replica]) =>
      replica.log.map(({ message }) => ({
        ...message,
        id: withoutAttempt(message.id),
        body: withoutAttempt(message.body),
      })),
    );

export function hasWrongPage({ result }) {
  const lists = result.operations
    .filter(({ f, outcome }) => f === 'browse' && outcome === 'ok')
    .map(({ output }) => output);
  return lists.slice(1).some((list, i) => lists[i].some((row) => list.filter((shown) => shown === row).length !== 1));
}

export function hasLateLockHolder(recording) {
  const writes = recording.writesTo('target').filter(({ replied }) => replied !== undefined);
  return writes.some((late) => writes.some((early) => early.token > late.token && early.arrived < late.arrived));
}

/** The duration of each request of the clients, or of each call to `target`. It is infinite after a failure. */
export const durations = (recording, ofCalls) =>
  ofCalls
    ? recording
        .callsTo('target')
        .flatMap(({ sent, succeeded, failed }) =>
          failed === undefined ? (succeeded === undefined ? [] : succeeded - sent) : Infinity,
        )
    : recording.requests.map(({ outcome, invokedAt, completedAt }) =>
        outcome === 'ok' ? completedAt - invokedAt : Infinity,
      );

/** The time from the arrival of each message at `target` to its first delivery. */
export const queueDelays = (recording) =>
  recording.acknowledgedBy('target').map(({ operation }) => {
    const calls = recording.callsTo('target');
    const deliveries = calls.filter(({ reply }) => (reply?.body?.operation ?? reply?.id) === operation);
    return (
      earliest(deliveries, 'replied') -
      earliest(
        calls.filter((call) => call.operation === operation && call.replied),
        'arrived',
      )
    );
  });

/** The time from the arrival of each message at `target` to the end of its first successful job. */
export const completionTimes = (recording) =>
  recording.acknowledgedBy('target').map(({ operation }) => {
    const jobs = recording.result.operations.filter(
      ({ f, key, input, outcome }) => f === 'process' && key === 'target' && input === operation && outcome === 'ok',
    );
    const publishes = recording.callsTo('target').filter((call) => call.operation === operation && call.replied);
    return earliest(jobs, 'completedAt') - earliest(publishes, 'arrived');
  });

/** The time from the acknowledgement of each write to its arrival in the log of the replica. */
export const replicationLags = (recording) =>
  recording.acknowledgedBy('target').map((write) => {
    const index = recording
      .state('target.2')
      .log.findIndex(({ command }) => command && withoutAttempt(command.operation) === write.operation);
    return (recording.logged['target.2'][index] ?? Infinity) - write.replied;
  });
