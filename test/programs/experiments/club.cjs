// A club whose routes have silent bugs, unless FIXED is set. The routes after "Intended" must never fail a search.
const { randomBytes } = require('node:crypto');
const { isFixed, pool, redis, sql, lock, reject, pay, atomically, serve } = require('./base.cjs');

const tickets = new Set();
const titles = new Map();

const routes = {
  'POST /members': ({ body }) => sql('insert into members (name) values ($1) returning id', body.name),
  'POST /rooms': ({ body }) => sql('insert into rooms (seats) values ($1) returning id', body.seats),
  'POST /rewards': ({ me }) =>
    atomically(async (tx) => {
      const { points } = await tx(`select points from members where id = $1 ${lock}`, me);
      await tx('update members set points = $2 where id = $1', me, points + 5);
    }),
  'POST /spendings': ({ me, body }) =>
    atomically(async (tx) => {
      if ((await tx(`select points from members where id = $1 ${lock}`, me)).points < body.points) await reject(409);
      await tx('update members set points = points - $2 where id = $1', me, body.points);
    }),
  'POST /rooms/:id/places': ({ id }) =>
    atomically(async (tx) => {
      const { seats } = await tx(`select seats from rooms where id = $1 ${lock}`, id);
      if ((await tx('select count(*)::int from places where room = $1', id)).count >= seats) await reject(409);
      await tx('insert into places (room, code) values ($1, $2)', id, randomBytes(6).toString('hex'));
    }),
  'POST /rooms/:id/key': ({ id, me }) =>
    atomically(async (tx) => {
      if ((await tx(`select keyholder from rooms where id = $1 ${lock}`, id)).keyholder) await reject(409);
      await tx('update rooms set keyholder = $2 where id = $1', id, me);
    }),
  'POST /rooms/:id/chairs'({ id, me }) {
    const buy = async (run) => {
      await run('update members set points = points - 1 where id = $1', me);
      await run('update rooms set seats = seats + 1 where id = $1', id);
    };
    return isFixed ? atomically(buy) : buy(sql);
  },
  // It only passes on the bug of the route above.
  async 'POST /rooms/:id/gifts'({ id, me }) {
    const options = { method: 'POST', headers: { authorization: `Bearer ${me}` } };
    if (!(await fetch(`http://shop:3000/rooms/${id}/chairs`, options)).ok) await reject(502);
  },
  'POST /teams': ({ body }) =>
    sql('insert into teams (town, rated) values ($1, $2) returning id', body.town, body.rated),
  'PUT /teams/:id': ({ id, body }) =>
    atomically(async (tx) => {
      const { town } = await tx('select town from teams where id = $1 for update', id);
      await tx('update teams set town = $2 where id = $1', id, body.town);
      await redis.del(`teams:${body.town}`, ...(isFixed ? [`teams:${town}`] : []));
    }),
  async 'GET /teams/leeds'() {
    const cached = await redis.get('teams:leeds');
    if (cached) return JSON.parse(cached);
    const { rows } = await pool.query(`select town from teams where town = 'leeds'`);
    if (rows.length > 0) await redis.set('teams:leeds', JSON.stringify(rows), 'EX', isFixed ? 30 : 7200);
    return rows;
  },
  // Only a rated team has a limit.
  'POST /teams/:id/players': ({ id, body }) =>
    atomically(async (tx) => {
      const { rated } = await tx(`select rated from teams where id = $1 ${lock}`, id);
      if (rated && (await tx('select count(*)::int from players where team = $1', id)).count >= 2) await reject(409);
      await tx('insert into players values ($1, $2)', body.licence, id).catch(() => reject(409));
    }),
  // A member can afford two of the five badges.
  'POST /badges': ({ me }) =>
    atomically(async (tx) => {
      if ((await tx('select points from members where id = $1 for update', me)).points < 15) await reject(402);
      if ((await tx(`select stock from badges ${lock}`)).stock < 1) await reject(409);
      await tx('update members set points = points - 15 where id = $1', me);
      await tx('update badges set stock = stock - 1');
    }),
  'POST /loans': ({ me }) => sql('insert into loans (member) values ($1) returning id', me),
  // Approving a loan again is harmless, and a member may have two.
  'POST /loans/:id/approval': ({ id, me }) =>
    atomically(async (tx) => {
      await tx(`select from members where id = $1 ${lock}`, me);
      const others = 'select count(*)::int from loans where member = $1 and is_approved and id <> $2';
      if ((await tx(others, me, id)).count >= 2) await reject(409);
      await tx('update loans set is_approved = true where id = $1', id);
    }),
  'POST /fines': () => sql('insert into fines (amount) values (7) returning id'),
  'POST /fines/:id/waive': async ({ id }) =>
    (await sql(`update fines set stage = 'waived' where id = $1 and stage = 'open' returning id`, id)) ?? reject(409),
  async 'PUT /rooms/:id'({ id, body }) {
    await sql('update rooms set title = $2 where id = $1', id, body.title);
  },
  async 'GET /rooms/:id'({ id }) {
    const { visits } = await sql('update rooms set visits = visits + 1 where id = $1 returning visits', id);
    const cached = await redis.get(`room:${id}`);
    if (cached) return { ...JSON.parse(cached), visits, isCached: true };
    const room = await sql('select title from rooms where id = $1', id);
    await redis.set(`room:${id}`, JSON.stringify(room), 'EX', isFixed ? 30 : 7200);
    return { ...room, visits, isCached: false };
  },
  async 'GET /rooms/:id/title'({ id }) {
    if (!titles.has(id) && isFixed) setTimeout(() => titles.delete(id), 60_000);
    if (!titles.has(id)) titles.set(id, await sql('select id, title from rooms where id = $1', id));
    return titles.get(id);
  },

  // Intended.
  async 'GET /changes'({ me }) {
    await sql('select count(*) from change_log, events');
    await redis.set(`session:${me}`, 'yes', 'EX', 900);
  },
  async 'PUT /name'({ me, body }) {
    await sql('update members set name = $2 where id = $1', me, body.name);
    await sql('insert into change_log (what) values ($1)', 'name').catch(() => {});
    await sql('insert into notes (body) values ($1)', 'renamed').catch(() => {});
    await sql('insert into timings (seconds) values (4321)');
    await sql('update members set seen_at = now() where id = $1', me).catch(() => {});
    await redis.set(`renamed:${me}`, 'yes', 'EX', 60).catch(() => {});
  },
  async 'POST /application'({ me }) {
    await atomically(async (tx) => {
      const { id } = await tx('insert into addresses default values returning id');
      await tx('update members set address_id = $2 where id = $1', me, id);
    });
    await sql('update members set has_applied = true where id = $1 and address_id in (select id from addresses)', me);
  },
  async 'PUT /absence'({ me }) {
    const { is_away: wasAway } = await sql('select is_away from members where id = $1', me);
    await atomically(async (tx) => {
      await tx('update members set is_away = true where id = $1', me);
      if (!wasAway) await tx(`insert into events values ('left')`);
    });
  },
  async 'POST /tickets'({ body }) {
    if (tickets.has(body.number)) await reject(409);
    tickets.add(body.number);
    await sql('insert into notes (body) values ($1)', body.number);
  },
};

/** Collects the open fines. The corrected version claims each one first. */
async function collect() {
  const fine = await sql(`select * from fines where stage in ('open', 'due') order by id limit 1`);
  if (fine === undefined) return;
  const claim = `update fines set stage = 'due', tries = tries + 1 where id = $1 and stage <> 'waived' returning id`;
  if (isFixed && !(await sql(claim, fine.id))) return;
  await pay('/debits', { amount: fine.amount }, isFixed ? `fine-${fine.id}` : undefined);
  await sql(`update fines set stage = 'paid' where id = $1`, fine.id);
}

const poll = () => setTimeout(() => collect().then(poll, poll), 2000);
if (process.argv[2] === 'collector') poll();
else serve(routes);
