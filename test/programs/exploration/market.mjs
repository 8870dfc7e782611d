/** Three services. Only `accounts` has a login, only sellers add articles, and a checkout names no cart. */
import { integer, object, serve, text } from './serve.mjs';

const users = [];
const articles = [];
const carts = new Map();
const orders = [];
const wallets = [];
const charged = new Set();
const signedIn = (handle) => (request) => (request.user === undefined ? [401] : handle(request));

const accounts = {
  'POST /auth/register': [
    object({ email: text, password: text, role: { enum: ['buyer', 'seller'] } }),
    ({ body }) => [201, { id: users.push(body), email: body.email }],
  ],
  'POST /auth/login': [
    object({ email: text, password: text }),
    ({ body }) => {
      const id = users.findIndex(({ email }) => email === body.email) + 1;
      return id === 0
        ? [401]
        : [200, { token: `${id}~${users[id - 1].role}`, user: { id, email: body.email, teamId: `t${id}` } }];
    },
  ],
  'POST /teams/{id}/notes': [undefined, signedIn(({ key, user }) => [key === `t${user}` ? 201 : 403])],
  'POST /wallets': [undefined, signedIn(({ user }) => [201, { id: wallets.push({ user, balance: 0 }) }])],
  'POST /wallets/{id}/deposits': [
    object({ amount: integer }),
    signedIn(({ key, body }) =>
      wallets[key - 1] ? [201, { balance: (wallets[key - 1].balance += body.amount) }] : [404],
    ),
  ],
  'POST /gifts': [
    object({ recipientEmail: { type: 'string', format: 'email' } }),
    signedIn(({ user, body }) => {
      const id = users.findIndex(({ email }) => email === body.recipientEmail) + 1;
      return [id === 0 || String(id) === user ? 404 : 201];
    }),
  ],
  'POST /charges': [undefined, signedIn(({ user }) => setTimeout(() => charged.add(user), 700) && [202])],
  'POST /payouts': [undefined, signedIn(({ user }) => [charged.has(user) ? 201 : 409])],
  'POST /transfers': [
    object({ fromWalletId: integer, toUserId: integer, amount: integer }),
    signedIn(({ user, body: { fromWalletId, toUserId, amount } }) => {
      const wallet = wallets[fromWalletId - 1];
      if (wallet?.user !== user || String(toUserId) === user || !users[toUserId - 1]) return [400, { message: 'no' }];
      return wallet.balance < amount ? [409, { message: 'no funds' }] : [201, { left: (wallet.balance -= amount) }];
    }),
  ],
};

const catalogue = {
  'POST /articles': [
    object({ label: { type: 'string', example: 'Garden hose' } }),
    signedIn(({ role, body: { label } }) => {
      if (role !== 'seller') return [403];
      if (process.env.LABEL && label !== process.env.LABEL) return [400, { message: 'label is invalid' }];
      if (articles.some((one) => one.label === label)) return [409];
      articles.push({ label, art_no: `A${Math.floor(Math.random() * 1e6)}` });
      return [201, articles.at(-1)];
    }),
  ],
  'GET /articles/{id}': [undefined, ({ key }) => [articles.some((one) => one.art_no === key) ? 200 : 404]],
};

const shop = {
  'POST /checkout': [
    undefined,
    signedIn(({ user }) => (carts.delete(user) ? [201, { id: orders.push(user) }] : [409, { message: 'empty' }])),
  ],
  'POST /cart/lines': [
    object({ articleId: text }),
    signedIn(async ({ user, body }) => {
      const { ok } = await fetch(`http://catalogue:3000/articles/${body.articleId}`);
      return ok && carts.set(user, body) ? [201] : [404];
    }),
  ],
};

serve({ accounts, catalogue, shop }[process.argv[2]]);
