/**
 * Its batch deletion accepts any id, its sign-up needs an optional field, only a moderated board
 * accepts topics, and two routes switch it off.
 */
import { integer, object, serve, text } from './serve.mjs';

const posts = new Set();
const boards = [];
const topics = [];
let next = 0;
let isOff = false;
const unlessOff = (handle) => (request) => (isOff ? [503] : handle(request));
const switchOff = () => [200, { off: (isOff = true) }];
const accepted = [undefined, unlessOff(() => [200])];
const ending = [
  undefined,
  unlessOff(({ key }) => (topics[key - 1] === 'open' ? [200, { state: (topics[key - 1] = 'ended') }] : [409])),
];

serve({
  'POST /auth/register': [
    { ...object({ email: text, password: text, roleId: integer }), required: ['email', 'password'] },
    ({ body }) => (body.roleId === undefined ? [500] : [201, { token: 'someone~user' }]),
  ],
  'POST /maintenance': [undefined, switchOff],
  'POST /posts': [undefined, unlessOff(() => [201, { id: posts.add(++next) && next }])],
  ...(process.env.TRAP && { 'POST /halt': [undefined, switchOff], 'POST /a': accepted, 'POST /b': accepted }),
  'DELETE /posts/batch': [
    object({ ids: { type: 'array', items: integer } }),
    unlessOff(({ body }) => {
      if (body.ids.some((id) => posts.delete(id))) console.log('deleted');
      return [200];
    }),
  ],
  'POST /units': [undefined, unlessOff(() => [201, { id: 'u1' }])],
  'POST /units/{id}/readings': [undefined, unlessOff(({ key }) => [key === 'u1' ? 201 : 404])],
  'POST /boards': [
    object({ isModerated: { type: 'boolean' } }),
    unlessOff(({ body }) => [201, { id: boards.push(body.isModerated) }]),
  ],
  'POST /boards/{id}/topics': [
    undefined,
    unlessOff(({ key }) =>
      boards[key - 1] ? [201, { id: topics.push('open') }] : [409, { message: 'The board is not moderated' }],
    ),
  ],
  'POST /topics/{id}/resolve': ending,
  'POST /topics/{id}/cancel': ending,
  'DELETE /flags/{id}': accepted,
});
