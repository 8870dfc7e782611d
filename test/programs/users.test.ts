/** How the users of a load sign up, take roles and share steps. */
import { expect, test } from '@jest/globals';
import { httpLoad } from '../../entries/programs.ts';
import { simulate } from './simulate.ts';

const run = (setup, options?) => simulate('test/programs/users', `setups.ts#${setup}`, { duration: '8s', ...options });
const explore = (setup) => run(setup, { duration: '20s', sequences: 'explore' });
const unreached = ({ sessions }) => sessions[0].routes.flatMap(({ route, succeeded }) => (succeeded ? [] : route));
const SPONSOR = 'PUT /wishes/{id}/sponsor';

test("an admin changes its own resources and a reader's", async () => {
  const result = await explore('library');
  expect(unreached(result)).toEqual([SPONSOR]);
  const usersOf = (name) => result.explored.find(({ route }) => route === name).steps.map(({ user }) => user);
  expect(usersOf('DELETE /shelves/{id}')).toEqual(['admin', 'admin']);
  expect(usersOf('PATCH /wishes/{id}')).toEqual([undefined, 'admin']);
});

test.each(['named', 'unnamed', 'crashing'])(
  'an optional field that breaks the sign-up is left out: %s',
  async (setup) => {
    expect(unreached(await explore(setup))).toEqual([SPONSOR]);
  },
);

test.each([
  ['closed', '403 by invitation'],
  ['wrongCapture', '201 {"id":101}'],
  ['misspelt', "'admin'"],
])('the advice for %s has %s', async (setup, text) => {
  expect((await explore(setup)).sessions[0].advice[0]).toContain(text);
});

test.each(['inferred', 'listed', 'guests'])(
  'the users of steps share values, but no credentials: %s',
  async (setup) => {
    const result = await explore(setup);
    expect([unreached(result), result.sessions[0].advice]).toEqual([[], []]);
  },
);

test('steps have their users in a random load and in a schedule @slow', async () => {
  const sequences = [{ load: 'users', route: 'steps', steps: [], from: 0, until: 5e6 }];
  expect(unreached(await run('random'))).not.toContain(SPONSOR);
  expect(unreached(await run('inferred', { sequences }))).not.toContain(SPONSOR);
  expect(unreached(await run('oneGuest'))).toEqual(['POST /acceptances/{code}']);
});

test('a resource that another user cannot read is not lost', async () => {
  const result = await run('hidden');
  expect([unreached(result), result.status]).toEqual([['GET /wishes/{wish}'], 'held']);
});

test('experiments race the step of a second user without a login @slow', async () => {
  const perform = async (experiment) =>
    (await simulate('test/programs/users', 'setups.ts#guests', { experiment })).experimented;
  const { batches } = await perform({ stage: 'survey', plan: {} });
  const suspects = [];
  for (const { task } of batches) suspects.push(...(await perform(task)).suspects);
  expect(suspects).toContainEqual(expect.objectContaining({ oracle: 'race', route: 'POST /acceptances/{code}' }));
}, 60_000);

test.each([
  [{ login: [{ request: 'POST /login', user: 'other' }] }, 'login[0].user'],
  [{ steps: [{ request: 'POST /a', user: 2 }] }, 'steps[0].user'],
  [{ steps: [{ request: 'POST /a', user: 'first' }] }, 'steps[0].user'],
  [{ steps: [{ request: 'POST /a/{{other.userId}}' }] }, 'steps[0].request'],
])('%j is rejected', (options, place) => {
  expect(() => httpLoad({ url: 'http://api:3000', ...options } as never)).toThrow(place);
});
