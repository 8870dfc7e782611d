/** Reference servers for the workloads. Each is correct, and as weak as its workload allows, unless it gets a bug. */
import { SERVICES } from '../../../../programs/maelstrom/services/index.ts';
import { s } from '../../../../sim/index.ts';

const ok = ({ type }, fields = {}) => ({ type: `${type}_ok`, ...fields });

export const echoServer = (bug) => (random) => (body) => {
  if (bug === 'silent' && random.chance(0.1)) return undefined;
  return ok(body, { echo: bug === 'wrong' && random.chance(0.1) ? 'other' : body.echo });
};

/** The ids differ only beyond the precision of a double, or only in their type. */
export const idServer = (bug) => () => {
  let next = 0;
  const forms = [(n) => n, String, (n) => `${n}n`, (n) => [n], (n) => `[${n}]`, (n) => ({ n }), (n) => [`${n}n`]];
  return (body) => {
    const i = next++ % (bug === 'wraps' ? 100 : Infinity);
    const id = forms[i % forms.length](2n ** 62n + BigInt(Math.floor(i / forms.length)));
    return ok(body, {
      id: [null, 'null', false, 0, '0', ''][i] === undefined ? id : [null, 'null', false, 0, '0', ''][i],
    });
  };
};

/** Each update reaches each node after its own delay. */
function replicated(random, bug) {
  const updates = [];
  return {
    add(value, now) {
      const due = Object.fromEntries(['n0', 'n1', 'n2'].map((node) => [node, now + random.int(s(3))]));
      if (bug === 'one node misses' && random.chance(0.2)) due.n1 = Infinity;
      updates.push({ value, due });
    },
    at: (node, now) => updates.filter(({ due }) => due[node] <= now).map(({ value }) => value),
  };
}

export const setServer = (field, bug) => (random) => {
  const set = replicated(random, bug);
  return (body, { node, now, isFinal }) => {
    if (body.type !== 'read') {
      set.add(body.message ?? body.element, now);
      return bug === 'fails but adds' && random.chance(0.1) ? { type: 'error', code: 14 } : ok(body);
    }
    const values = random.shuffle(set.at(node, now));
    if (bug === 'forgets' && isFinal) values.pop();
    if (bug === 'invents') values.push(-1);
    return ok(body, {
      [field]: values.length === 0 ? null : [...values, values[0]].slice(0, isFinal ? -1 : undefined),
    });
  };
};

export const counterServer = (bug) => (random) => {
  const deltas = replicated(random, bug);
  return (body, { node, now }) => {
    if (body.type === 'read')
      return ok(body, { value: deltas.at(node, now).reduce((a, b) => a + b, bug === 'off by one' ? 1 : 0) });
    deltas.add(body.delta, now);
    return ok(body);
  };
};

export const kvServer = (service) => (random) => {
  const store = SERVICES[service](random);
  return (body, { node }) => store.handle(node, body);
};

/** Offsets are sparse, and polls are short and stale. */
export const kafkaServer =
  (bug, first = 0n) =>
  (random) => {
    const logs = new Map();
    const isBuggy = (name) => bug === name && random.chance(0.3);
    function send({ key, msg }, now) {
      if (!logs.has(key)) logs.set(key, { next: first + 1000n, entries: [] });
      const log = logs.get(key);
      if (!isBuggy('reuses offsets')) log.next += bug === 'counts down' ? -1n : BigInt(1 + random.int(3));
      const offset = log.next;
      const isHidden = bug === 'hides the tail' && log.entries.length >= 3;
      if (!isBuggy('drops') && !isHidden) log.entries.push({ offset, msg, due: now + s(1) });
      if (isBuggy('appends twice')) log.entries.push({ offset: ++log.next, msg, due: now + s(1) });
      if (isBuggy('invents')) log.entries.push({ offset: ++log.next, msg: `x${msg}`, due: now + s(1) });
      return isBuggy('fails but appends') ? { type: 'error', code: 14 } : { type: 'send_ok', offset };
    }
    function poll(key, from, now) {
      const all = (logs.get(key)?.entries ?? []).filter(({ due }) => due <= now);
      let pairs = all.filter(({ offset }) => offset >= from).map(({ offset, msg }) => [offset, msg]);
      if (isBuggy('repeats')) pairs = all.map(({ offset, msg }) => [offset, msg]);
      if (isBuggy('skips between polls') && from > 0) pairs.shift();
      if (isBuggy('skips within a poll') && pairs.length > 2) return pairs.toSpliced(1, 1);
      if (isBuggy('stutters')) return pairs.flatMap((pair) => [pair, pair]);
      return random.chance(0.1) ? null : pairs.slice(0, random.int(6));
    }
    return (body, { now }) => {
      if (body.type === 'send') return send(body, now);
      if (body.type === 'commit_offsets') return ok(body);
      if (body.type === 'list_committed_offsets') return ok(body, { offsets: {} });
      const msgs = Object.entries(body.offsets).map(([key, from]) => [key, poll(key, from, now)]);
      return ok(body, { msgs: Object.fromEntries(msgs) });
    };
  };

/** Runs each transaction at once. With `isolated nodes`, each node has its own data, which is read committed. */
export const txnServer = (mode) => (random) => {
  const stores = new Map();
  return (body, { node }) => {
    const name = mode === 'isolated nodes' ? node : 'all';
    if (!stores.has(name)) stores.set(name, new Map());
    const store = stores.get(name);
    const txn = body.txn.map(([f, key, value]) => {
      if (f === 'r') return [f, key, store.get(key) ?? (mode === 'reads zero' ? 0 : null)];
      store.set(key, f === 'w' ? value : [...(store.get(key) ?? []), value]);
      return [f, key, value];
    });
    return mode === 'aborts but writes' && random.chance(0.2) ? { type: 'error', code: 30 } : ok(body, { txn });
  };
};
