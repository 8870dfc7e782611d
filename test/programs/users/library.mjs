/** Only an admin manages shelves and decides on wishes. With REJECTION, a sign-up or login with `next` gets that response. */
import { object, serve, text } from '../exploration/serve.mjs';

const { REJECTION, CLOSED } = process.env;
const members = [];
const shelves = [];
const wishes = [];
const account = (optional) => ({
  ...object({ email: text, password: text, ...optional }),
  required: ['email', 'password'],
});
const only = (role, handle) => (request) =>
  request.role === role ? handle(request) : [403, { message: `${role} only` }];
const change = (list) => only('admin', ({ key }) => [list[key - 101] ? 200 : 404]);

serve({
  'POST /signup': [
    account({ next: text, role: { enum: ['reader', 'admin'] } }),
    ({ body }) => {
      if (CLOSED) return [403, { message: 'by invitation' }];
      return REJECTION && body.next ? JSON.parse(REJECTION) : [201, { id: members.push(body) }];
    },
  ],
  'POST /login': [
    account({ next: text }),
    ({ body }) => {
      if (REJECTION && body.next) return [403, { message: 'bad next' }];
      const member = members.find(({ email }) => email === body.email);
      return member ? [200, { token: `${member.email}~${member.role ?? 'reader'}` }] : [401];
    },
  ],
  'POST /shelves': [undefined, only('admin', () => [201, { id: 100 + shelves.push({}) }])],
  'PATCH /shelves/{id}': [object({ title: text }), change(shelves)],
  'DELETE /shelves/{id}': [undefined, change(shelves)],
  'POST /wishes': [undefined, only('reader', ({ body, user }) => [201, { id: 100 + wishes.push({ ...body, user }) }])],
  'GET /wishes/{id}': [undefined, ({ key, user }) => [wishes[key - 101]?.user === user ? 200 : 404]],
  'PATCH /wishes/{id}': [object({ title: text }), change(wishes)],
  'PUT /wishes/{id}/sponsor': [
    undefined,
    ({ key, user, body }) => {
      const wish = wishes[key - 101] ?? {};
      const isInvited = wish.to === user && wish.user !== user && wish.code === body.code;
      return [isInvited && members[body.owner - 1]?.email === wish.user ? 200 : 409];
    },
  ],
});
