// The application that each framework serves. Its handlers reject the first bad field, and never name it.
const accounts = new Map();
const teams = [];
const isText = (value) => typeof value === 'string' && value !== '';
const REJECTED = [400, { error: 'no' }];

const guarded = (handle) => (request) =>
  accounts.has(request.header('x-session-token')) ? handle(request) : [401, {}];

exports.signUp = ({ body }) => {
  if (!isText(body.nickname) || !isText(body.email) || !isText(body.password)) return REJECTED;
  accounts.set(body.email, body.password);
  return [201, {}];
};

exports.logIn = ({ body }) => (accounts.get(body.email) === body.password ? [200, { token: body.email }] : [401, {}]);

exports.addTeam = guarded(({ body }) => {
  if (!isText(body.motto) || !Number.isInteger(body.league) || !isText(body.home?.town)) return REJECTED;
  return [201, { id: teams.push(body.motto) }];
});

exports.addPlayer = guarded(({ id, query, header }) => {
  if (teams[id - 1] === undefined) return [404, {}];
  return isText(query('season')) && isText(header('x-club')) ? [201, {}] : REJECTED;
});

exports.closed = () => [409, { error: 'closed' }];
