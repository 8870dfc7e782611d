/** The cuts and joins of bodies, and the step that shows one. */
import { expect, test } from '@jest/globals';
import { withSteps } from '../../explain/reruns/recorded-steps.ts';
import { always, inOwnTurn, pause, run } from '../../sim/index.ts';
import { notesOf, now, scenarioOf, sleep } from '../async/play.ts';

const ids = ['server', 'client'];
const SEEDS = Array.from({ length: 40 }, (_, i) => `${i}`);
const TEXT = 'é\r\nabcd';

const lengthsOf = async ({ body }) => (await Array.fromAsync(body)).map(({ length }) => length);

const lines = (count) =>
  new ReadableStream({
    pull: (body) => sleep(50).then(() => (count-- > 0 ? body.enqueue(Buffer.from('12345\n')) : body.close())),
  });

async function readWith(respond, read, setting = {}) {
  const main = async ({ id, serve }, note) =>
    id === 'server' ? serve({ fetch: respond }) : note(await read((init) => fetch('http://server/', init)));
  const all = [];
  for (const seed of SEEDS) all.push(...(await notesOf(main, { ids, seed, ...setting })));
  return all;
}

const repeated = (work) => async (get) => {
  const results = [];
  for (let i = 0; i < 5; i++) results.push(await work(get));
  return results;
};

test.each([
  ['response', () => new Response(TEXT), (get) => get().then(lengthsOf)],
  [
    'request',
    async (request) => Response.json(await lengthsOf(request)),
    async (get) => (await get({ method: 'POST', body: TEXT })).json(),
  ],
])('the body of a %s is cut at every byte or at none, and keeps its length', async (_, respond, read) => {
  const bodies = (await readWith(respond, repeated(read))).flat();
  expect([...new Set(bodies.map(([first]) => first))].sort()).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  expect([...new Set(bodies.map((lengths) => lengths.reduce((sum, length) => sum + length)))]).toEqual([8]);
});

test('a chunk has at most 64 KiB', async () => {
  const bodies = await readWith(
    () => new Response('x'.repeat(70_000)),
    (get) => get().then(lengthsOf),
  );
  expect(Math.max(...bodies.flat())).toBe(65_536);
});

test('chunks are joined only if they arrive together, and the content stays the same', async () => {
  const respond = () => new Response(lines(4));
  const read = async (get) => (await Array.fromAsync((await get()).body)).map((chunk) => Buffer.from(chunk).toString());
  const apart = await readWith(respond, read);
  const together = await readWith(respond, read, { faults: [pause({ node: 'client', at: '20ms', for: '1s' })] });
  const isJoined = (chunks) => chunks.some((chunk) => /\n./.test(chunk));
  expect([apart.some(isJoined), together.some(isJoined), together.every(isJoined)]).toEqual([false, true, false]);
  expect([...new Set([...apart, ...together].map((chunks) => chunks.join('')))]).toEqual(['12345\n'.repeat(4)]);
});

test('a proxy passes on a body that has arrived whole in one message', async () => {
  const echo = (request) => new Response(request.body);
  const read = async (get) => (await get({ method: 'POST', body: TEXT })).headers.get('content-length');
  expect([...new Set(await readWith(echo, read))]).toEqual(['8']);
});

/** Returns the result of a reader whose state is wrong once `isWrong` is true for a chunk. */
function explained(isWrong) {
  async function main({ id, serve, show }) {
    if (id === 'server') return serve({ fetch: () => new Response(lines(40)) });
    const state = { isWrong: false };
    show(() => state);
    for await (const chunk of (await fetch('http://server/')).body)
      state.isWrong ||= isWrong(Buffer.from(chunk).toString());
  }
  const scenario = scenarioOf(main, { ids, checks: () => [always('right', (view) => !view.state('client')?.isWrong)] });
  return inOwnTurn(() => withSteps(run(scenario, { seed: '1' }), scenario, undefined, {}));
}

test('a step shows the cut that a failure needs, and none of the others', async () => {
  const needing = await explained((text) => now() > 1_000 && !text.endsWith('\n'));
  const cutsOf = ({ steps, freedoms }) =>
    freedoms.filter(({ at, text }) => steps.some((step) => step.at === at && step.text.includes(text)));
  expect(cutsOf(needing)).toEqual([needing.freedoms.find(({ at }) => at > 1_000_000)]);
  expect(needing.steps[0].text).toContain(cutsOf(needing)[0].text);
  const other = await explained(() => now() > 1_000);
  expect([other.status, other.freedoms.length > 0, cutsOf(other)]).toEqual(['violated', true, []]);
});
