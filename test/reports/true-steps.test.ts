/** Evaluates the values and remarks of steps against the recorded states, at each step's own event. */
import { describe, expect, test } from '@jest/globals';
import { DEEP_BUGS } from '../../bench/deep-bugs/index.ts';
import { ASYNC_SYSTEMS } from '../../bench/steps/async-systems.ts';
import { explainFailure, shrunkFinding } from '../../bench/steps/runs.ts';
import { statesAt } from '../../reports/page/engine/states-at.ts';
import { StateHistory } from '../../reports/views/state-history.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { always, crash, defineActor, defineScenario, holds, inOwnTurn, replay, run } from '../../sim/index.ts';
import { asyncNodes, constant, duplicate, linearizable, linkDelay, register } from '../../sim/index.ts';
import { readParams } from '../../sim/run/params.ts';
import batch from '../fixtures/protocols/batch.ts';
import stream from '../fixtures/protocols/stream.ts';
import { oneIn } from '../support/one-in.ts';

const PATH = String.raw`([A-Za-z_][\w.[\]-]*)`;
const VALUE = String.raw`(-?\d+|true|false)`;
const OUTPUTS = ['send', 'invoke', 'complete', 'note', 'phase', 'write', 'wake', 'duplicate', 'hold'];

/** A key can contain dots, so every way to split the path is tried. */
function valueAt(value, path) {
  if (path === '') return value;
  const entries = value instanceof Map ? [...value] : Object.entries(value ?? {});
  for (const [key, item] of entries)
    for (const start of [`${key}`, `.${key}`, `[${key}]`]) {
      const rest = path.slice(start.length);
      const found = path.startsWith(start) && /^($|[.[])/.test(rest) ? valueAt(item, rest) : undefined;
      if (found !== undefined) return found;
    }
  return undefined;
}

const shown = (value) => (typeof value === 'number' ? String(Math.round(value)) : String(value));
const sizeOf = (list) => String(list?.size ?? list?.length);

/** Each rule returns whether its claim is true of the states before the event, after it and at the violation. */
const RULES = [
  [
    `${PATH}: ${VALUE} → ${VALUE}`,
    ({ before, after }, path, a, b) => shown(valueAt(before, path)) === a && shown(valueAt(after, path)) === b,
  ],
  [`${PATH} = ${VALUE}`, ({ after }, path, value) => shown(valueAt(after, path)) === value],
  [
    `${PATH} stays ${VALUE}`,
    ({ before, after }, path, value) => [before, after].every((state) => shown(valueAt(state, path)) === value),
  ],
  [
    `${PATH} is deleted .*`,
    ({ before, after }, path) => valueAt(before, path) !== undefined && valueAt(after, path) === undefined,
  ],
  [
    String.raw`${PATH} (?:gains|loses) .* \(length (\d+) → (\d+)\)`,
    ({ before, after }, path, a, b) => sizeOf(valueAt(before, path)) === a && sizeOf(valueAt(after, path)) === b,
  ],
  [
    String.raw`\d+ times.*, also from (.*?)(?: and \d+ more)?(?: \(values vary\))?`,
    ({ senders }, names) => names.split(', ').every((name) => senders.includes(name)),
  ],
  ['its state does not change', ({ changes }) => changes === 0],
  ['no reply yet from (.*)', ({ repliedBy }, names) => names.split(', ').every((name) => !repliedBy.includes(name))],
].map(([pattern, isTrue]) => [new RegExp(`^${pattern}$`), isTrue]);

function factsAt({ trace }, history, { row, node }, violation) {
  const index = trace.nodes.indexOf(node);
  const kindAt = (one) => trace.kinds[trace.kind[one - 1]];
  let end = row;
  for (let next = row + 1; trace.at[next - 1] === trace.at[row - 1]; next++) {
    if (trace.node[next - 1] !== index) continue;
    if (!OUTPUTS.includes(kindAt(next))) break;
    end = next;
  }
  // The boot of an async node includes its loading, which follows from it without a message or a timer.
  for (let next = end + 1; kindAt(row) === 'boot' && next <= trace.at.length; next++) {
    if (trace.node[next - 1] !== index) continue;
    if (trace.changes?.[next] !== undefined || ['timer', 'crash'].includes(kindAt(next))) break;
    end = next;
  }
  // The event that sent the request of a reply is the cause of its cause.
  const askedBy = (reply) => {
    let cause = trace.sending[reply - 1];
    while (cause > 0 && trace.node[cause - 1] !== index) cause = trace.sending[cause - 1] || trace.cause[cause - 1];
    return `${trace.at[cause - 1]} ${trace.label[cause - 1]}`;
  };
  const repliedBy = [];
  for (let one = Math.max(1, row - 500); one <= row && kindAt(row) === 'deliver'; one++)
    if (kindAt(one) === 'deliver' && trace.label[one - 1] === trace.label[row - 1] && trace.node[one - 1] === index)
      if (askedBy(one) === askedBy(row)) repliedBy.push(trace.nodes[trace.peer[one - 1]]);
  const rows = Array.from({ length: end - row + 1 }, (_, i) => row + i).filter((one) => trace.node[one - 1] === index);
  return {
    before: history.at(index, row - 1),
    after: history.at(index, end),
    last: history.at(index, trace.at.findLastIndex((at) => at <= violation.at) + 1),
    changes: rows.filter((one) => trace.changes?.[one] !== undefined).length,
    repliedBy,
    senders: trace.label.flatMap((label, i) =>
      label === trace.label[row - 1] && kindAt(i + 1) === 'deliver' ? trace.nodes[trace.peer[i]] : [],
    ),
  };
}

/** Returns the claims of a run's steps, each with whether it is true. */
function claimsOf(result) {
  const { steps, trace } = result;
  const history = new StateHistory(trace);
  const violation = steps.find(({ kind }) => kind === 'violation');
  const events = steps.filter(({ kind, row }) => (kind === 'event' || kind === 'phase') && row > 0);
  const lines = events.flatMap((step) =>
    (step.changes ?? []).flatMap((line) =>
      RULES.flatMap(([pattern, isTrue]) => {
        const [, ...parts] = pattern.exec(line) ?? [];
        if (!pattern.test(line)) return [];
        return { line: `${step.number}. ${line}`, isTrue: isTrue(factsAt(result, history, step, violation), ...parts) };
      }),
    ),
  );
  const isInvariant = result.verdicts.some(({ kind, status }) => kind === 'always' && status === 'violated');
  const values = [...violation.text.matchAll(new RegExp(`[:,] ${PATH} = ${VALUE}(?=,|$)`, 'g'))];
  const ofViolation = values.flatMap(([line, path, value]) => {
    const node = trace.nodes.find((name) => path.startsWith(`${name}.`));
    if (node === undefined) return [];
    const facts = factsAt(result, history, { row: violation.row, node }, violation);
    const states = isInvariant ? [facts.after] : [facts.last];
    return { line, isTrue: states.some((state) => shown(valueAt(state, path.slice(node.length + 1))) === value) };
  });
  return [...lines, ...ofViolation, ...events.flatMap((step) => pageClaims(trace, history, step))];
}

/** The HTML report must show each step's simple changes too, and no change that leaves a value as it is. */
function pageClaims(trace, history, { number, row, lastRow, node, changes = [] }) {
  const shown = statesAt(history, trace, { row, lastRow, since: 0, nodes: [node] });
  const assigned = changes.flatMap(
    (line) => new RegExp(`^(\\w+): ${VALUE} → (?:true|false|\\d{1,9})$`).exec(line)?.[1] ?? [],
  );
  return [
    ...assigned.map((field) => ({
      line: `${number}. the report shows ${field} as changed`,
      isTrue: shown.changes.some(({ path }) => path === field),
    })),
    ...shown.changes.map(({ path, before, after }) => ({
      line: `${number}. ${path} ${before} → ${after}`,
      isTrue: before !== after || before.includes('…'),
    })),
  ];
}

const explained = (scenario) => explainFailure(scenario, { result: run(scenario) });
const falseClaims = (result) => claimsOf(result).flatMap(({ line, isTrue }) => (isTrue ? [] : line));

describe('the evaluation of steps', () => {
  test('finds claims, and rejects one that is changed', () => {
    const result = explained(stream);
    expect(claimsOf(result).length).toBeGreaterThan(5);
    const steps = result.steps.map((step) => ({
      ...step,
      changes: step.changes?.map((line) => line.replace('3 → 29', '3 → 28')),
    }));
    expect(falseClaims({ ...result, steps })).toEqual([expect.stringContaining('3 → 28')]);
  });
});

test.each([stream, batch].map((one) => [one.name, one]))('the steps of %s are true', (_name, scenario) => {
  expect(falseClaims(explained(scenario))).toEqual([]);
});

test('a violation shows the state of its own event, and not that of a later one at the same instant', () => {
  const actor = defineActor({
    role: 'counter',
    init: () => ({ count: 0 }),
    start(_state, ctx) {
      for (const [name, at] of Object.entries({ over: '1s', back: '1s', later: '2s' })) ctx.setTimer(name, at);
    },
    timers: {
      over: (state) => void (state.count = 9),
      back: (state) => void (state.count = 1),
      later: (state) => void (state.count = 2),
    },
  });
  const scenario = defineScenario({
    name: 'instant',
    question: 'Does it stay small?',
    duration: '3s',
    build: ({ world }) => void world.node('n', { actor }),
    checks: () => [always('it is small', (view) => view.state('n').count < 5)],
    expect: holds(),
  });
  expect(explained(scenario).steps.at(-1).text).toMatch(/n\.count = 9$/);
});

test('a write that a crash has lost does not stand for the same write on other nodes', () => {
  const replica = defineActor({
    role: 'replica',
    init: () => ({ value: null }),
    on: {
      copy(state, { value }, ctx) {
        state.value = value;
        ctx.disk.write('value', value);
        return {};
      },
      read: ({ value }) => ({ value }),
    },
  });
  const writerTo = (replicas) =>
    defineActor({
      role: 'writer',
      init: () => ({ missing: null }),
      start: (_state, ctx) =>
        ctx.spawn(function* () {
          for (let n = 1; n <= 20; n++) yield* ctx.all(replicas.map((to) => ctx.call(to, 'copy', { value: `v${n}` })));
          yield* ctx.sleep('500ms');
          for (const to of replicas) if ((yield* ctx.call(to, 'read', {})).value === null) ctx.state.missing = 'v20';
        }),
    });
  const scenario = defineScenario({
    name: 'copies',
    question: 'Do all replicas keep the value?',
    duration: '1s',
    build({ world }) {
      const replicas = ['p1', 'p2', 'p3'].map((id) => world.node(id, { actor: replica }));
      world.node('w', { actor: writerTo(replicas) });
    },
    faults: () => [crash({ node: 'p2', at: '300ms', for: '1ms' })],
    checks: () => [always('all have it', (view) => view.state('w').missing === null || 'a replica has lost v20')],
    expect: holds(),
  });
  const steps = explained(scenario).steps.map(({ text, changes = [] }) => [text, ...changes].join());
  const lost = steps.filter((text) => /not synced/.test(text)).join();
  expect(new Set(lost.match(/\bp\d/g))).toEqual(new Set(['p2']));
});

test.each([
  ['request', { from: ['c'], to: ['r1'] }, 'r1, r1 again'],
  ['reply', { from: ['r1'], to: ['c'] }, 'r1, r1 again (a duplicate)'],
])('a quorum that counts a peer twice, after a duplicated %s, is a step of a later round', async (_, link, peers) => {
  const replicas = ['r1', 'r2', 'r3'];
  const client = async ({ send, listen, operation }) => {
    let onReply;
    listen((message, { round }) => onReply(round));
    const quorum = (round) =>
      new Promise((resolve) => {
        let count = 0;
        onReply = (own) => own === round && ++count === 2 && resolve();
        for (const to of replicas) send(to, round, { round });
      });
    await operation({ f: 'write', key: 'x', input: 'new' }, () => {});
    await operation({ f: 'read', key: 'x' }, () => quorum('query').then(() => quorum('store').then(() => 'old')));
  };
  const scenario = defineScenario({
    name: 'twice',
    question: 'Is a read fresh?',
    duration: '1s',
    build({ world }) {
      asyncNodes(world, 'replica', replicas, ({ listen, send }) =>
        listen((_message, body, from) => send(from, 'ack', body)),
      );
      asyncNodes(world, 'client', ['c'], (node) =>
        new Promise((resolve) => setTimeout(resolve, 100, node)).then(client),
      );
    },
    faults: () => [
      duplicate({ ...link, probability: 1, at: 0, for: '120ms' }),
      linkDelay({ from: ['c'], to: ['r2', 'r3'], extra: constant('50ms'), at: 0 }),
      linkDelay({ from: ['r1'], to: ['c'], extra: constant('15ms'), at: 0 }),
    ],
    checks: () => [linearizable(register())],
    expect: holds(),
  });
  const { steps } = await inOwnTurn(() => explained(scenario));
  expect(steps.map(({ text }) => / has `ack` .*query.* from ([^:]*)/.exec(text)?.[1] ?? []).flat()).toEqual([peers]);
});

oneIn(3, [...ASYNC_SYSTEMS])(
  'the steps of the async system %s are true @slow',
  async (_name, file) => {
    const { default: scenario } = await import(`../../${file}`);
    const claims = await inOwnTurn(() => {
      const finding = ['1', '2', '3'].reduce(
        (found, seed) => found ?? shrunkFinding(scenario, seed, { bug: true }),
        undefined,
      );
      return claimsOf(explainFailure(scenario, { result: replay(scenario, finding.repro).result, finding }));
    });
    expect(claims.filter(({ isTrue }) => !isTrue)).toEqual([]);
  },
  120_000,
);

const failures = bundledScenarios.filter((one) => one.expect(readParams(one.params, {})).kind === 'violates');

oneIn(
  8,
  [...DEEP_BUGS, ...failures].map((scenario) => [scenario.name, scenario]),
)('the steps of %s are true @slow', (_name, scenario) => {
  expect(falseClaims(explained(scenario))).toEqual([]);
});
