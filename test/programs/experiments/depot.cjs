// A depot whose bugs show only in its behaviour, unless FIXED is set.
const { isFixed, redis, sql, lock, reject, pay, atomically, serve } = require('./base.cjs');

const inOne = (work) => (isFixed ? atomically(work) : work(sql));

setInterval(() => sql('update funds set cents = cents + 1 where id = 2').catch(() => {}), 60_000);

// It ends the hires that are stuck. Only the corrected version returns their pallet.
async function compensate(tx) {
  const hire = await tx(
    `update hires set phase = 'lapsed' where phase = 'begun' and began < now() - interval '3 s' returning id`,
  );
  if (hire === undefined) return;
  await pay('/credits', {}, `hire-${hire.id}`);
  if (isFixed) await tx('update pallets set spare = spare + 1 where id = 3');
}
setInterval(() => atomically(compensate).catch(() => {}), 30_000);

serve({
  // Two separate races, and a partial write.
  'POST /tills': () =>
    inOne(async (run) => {
      await run('update tills set takings = $1', (await run(`select takings from tills ${lock}`)).takings + 5);
      await run('update tills set receipts = $1', (await run('select receipts from tills')).receipts + 1);
    }),
  'POST /funds': () =>
    atomically(async (tx) => {
      const { cents } = await tx(`select cents from funds where id = 1 ${lock}`);
      await tx('update funds set cents = $1 where id = 1', cents + 5);
    }),
  'POST /permits': () =>
    atomically(async (tx) => {
      const permit = await tx(`select valid_to from permits ${lock}`);
      await tx('update permits set valid_to = $1', new Date(Math.max(permit.valid_to, Date.now()) + 300_000));
    }),
  'GET /rebates': () =>
    atomically(async (tx) => {
      if ((await tx(`select spent from rebates ${lock}`)).spent) await reject(410);
      await tx('update rebates set spent = true, claimed = claimed + 20');
    }),
  'POST /drivers': ({ body }) =>
    atomically(async (tx) => {
      if (isFixed) await tx('lock drivers');
      if ((await tx('select count(*)::int from drivers where nickname <> $1', body.nickname)).count >= 2)
        await reject(409);
      await tx('insert into drivers values ($1) on conflict do nothing', body.nickname);
    }),
  async 'POST /docks'() {
    const insert =
      'insert into docks select 1, $1 where not exists (select from docks) on conflict do nothing returning bay';
    return (await sql(insert, isFixed ? 1 : null)) ?? reject(409);
  },
  // A lock that is checked and then set, on a connection that all requests share.
  async 'POST /scales'() {
    if (!isFixed && (await redis.get('scales:busy'))) await reject(409);
    if (!(await redis.set('scales:busy', 'yes', 'EX', 60, ...(isFixed ? ['NX'] : [])))) await reject(409);
    await sql('update scales set weighed = $1', (await sql('select weighed from scales')).weighed + 1);
    await redis.del('scales:busy');
  },
  // Sales are only appended to, but they are no log.
  'POST /sales': () =>
    inOne(async (run) => {
      await run('update pallets set spare = spare - 40 where id = 1');
      await run('insert into sales (pieces) values (40)');
    }),
  'GET /sales': () => sql('select count(*) from sales'),
  // The number is 0 unless a fault occurs, but it is no retry counter.
  'POST /inspections': () =>
    inOne(async (run) => {
      await run('update pallets set earmarked = earmarked + 1, spare = spare - 1 where id = 2');
      await run('update pallets set earmarked = earmarked - 1 where id = 2');
    }),
  async 'POST /hires'() {
    const { id } = await atomically(async (tx) => {
      await tx('update pallets set spare = spare - 1 where id = 3');
      return tx(`insert into hires (phase) values ('begun') returning id`);
    });
    await pay('/debits', {}, `hire-${id}`);
    await sql(`update hires set phase = 'settled' where id = $1`, id);
  },
  'POST /crates': () => sql('insert into crates default values returning id'),
  'POST /crates/:id/goods': ({ id }) =>
    atomically(async (tx) => {
      if ((await tx(`select sealed_with from crates where id = $1 ${lock}`, id)).sealed_with) await reject(409);
      await tx('insert into goods (crate) values ($1)', id);
    }),
  'POST /crates/:id/seal': ({ id }) =>
    atomically(async (tx) => {
      await tx('select from crates where id = $1 for update', id);
      const { count } = await tx('select count(*)::int from goods where crate = $1', id);
      await (count === 0 ? reject(409) : tx('update crates set sealed_with = $2 where id = $1', id, count));
    }),
});
