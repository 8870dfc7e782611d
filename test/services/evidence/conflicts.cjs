// Each argument selects a program in which two parties can conflict. The tests find lines by their trailing comments.
const fs = require('node:fs/promises');
const { createServer } = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');
const { always } = require('orrery/assert');

const [name, ...args] = process.argv.slice(2);
const connectRedis = () => new (require('ioredis'))('redis://cache');
const database = { host: 'db', user: 'postgres' };

function serve(handle) {
  createServer(async (request, response) => {
    await handle(...request.url.split('/').slice(1));
    response.end();
  }).listen(80);
}

const programs = {
  /** Each argument is a time in milliseconds and a URL. */
  visitor() {
    for (const [at, url] of args.map((one) => one.split(' '))) setTimeout(() => fetch(url), Number(at));
  },
  async lease(start, work, key) {
    const redis = connectRedis();
    await sleep(Number(start));
    while (!(await redis.set(key, start, 'PX', 200, 'NX'))) await sleep(50); // acquire
    await sleep(Number(work));
    const owner = await redis.get(key); // verify
    always(owner === start, 'the lock is still held');
  },
  bank() {
    const pool = new (require('pg').Pool)(database);
    serve(async (id, amount) => {
      const { rows } = await pool.query('select balance from accounts where id = $1', [id]); // balance
      await sleep(100);
      await pool.query('update accounts set balance = $1 where id = $2', [rows[0].balance + Number(amount), id]); // deposit
    });
  },
  async shared() {
    const client = new (require('pg').Client)(database);
    await client.connect();
    process.on('uncaughtException', () => {});
    serve(async (action, id) => {
      if (action === 'open') return client.query('insert into accounts values ($1, 0)', [id]); // open
      await client.query('begin'); // begin
      if (action === 'fail') await client.query('delete from accounts where id = $1', [id]); // close
      await sleep(100);
      if (action === 'fail') return process.nextTick(() => null.write());
      if (action === 'commit') return client.query('commit'); // end
      await client.query('rollback'); // end
    });
  },
  reconnecting(mode) {
    const pool = new (require('pg').Pool)(database);
    serve(async () => {
      const client = await pool.connect();
      await client.query('begin'); // start
      await client.query('update accounts set balance = -5 where id = 1'); // debit
      client.release(true);
      if (mode === 'retry') await pool.query('begin');
      await pool.query('update accounts set balance = 5 where id = 2'); // credit
    });
  },
  async worker(delay, mode) {
    const redis = connectRedis();
    await sleep(Number(delay));
    const job = await redis.brpoplpush('waiting', 'active', 0); // fetch
    await redis.hgetall(`job:${job}`); // look
    await sleep(delay === '100' ? 1000 : 10);
    await redis.hset(`job:${job}`, 'state', 'done'); // complete
    const isRepeated = (await redis.sadd('done', job)) === 0;
    if (mode === 'publish') orrery.publish({ isRepeated });
    else always(!isRepeated, 'a job completes once');
  },
  async supervisor() {
    const redis = connectRedis();
    await redis.lpush('waiting', 7);
    await sleep(400);
    await redis.hset('job:8', 'state', 'new'); // unrelated
    await redis.rpoplpush('active', 'waiting'); // requeue
  },
  async saves(delay) {
    async function save(value, wait) {
      await fs.writeFile(`${value}.tmp`, value);
      await sleep(wait);
      await fs.rename(`${value}.tmp`, 'state'); // publish
    }
    await save('first', 0);
    if (delay === undefined) for (const value of ['new', 'old']) await save(value, 0);
    else await Promise.all([save('old', Number(delay)), save('new', 0)]);
    const state = await fs.readFile('state', 'utf8'); // load
    always(state === 'new', 'the file has the latest value');
  },
  async takeover() {
    await fs.mkdir('lock');
    let holders = 0;
    serve(async (delay) => {
      await fs.stat('lock'); // inspect
      await sleep(Number(delay));
      await fs.rmdir('lock'); // remove
      await fs.mkdir('lock'); // take
      always(++holders === 1, 'the lock has one holder');
    });
  },
  async batcher(mode) {
    const redis = new (require('ioredis'))('redis://cache', { autoResendUnfulfilledCommands: false });
    redis.on('error', () => {});
    await sleep(500);
    redis.rpush('log', 'first').catch(() => {}); // send
    await sleep(500);
    await redis.rpush('log', ...(mode === 'merge' ? ['first', 'second'] : ['second'])); // flush
  },
  /** Reports six numbered readings, or six equal heartbeats. It also counts its steps in a harmless race. */
  async reporter(mode) {
    const redis = connectRedis();
    const count = async () => redis.set('steps', Number(await redis.get('steps')) + 1); // count
    for (let n = Number(await redis.get('cursor')); n < 6; n++) {
      await Promise.all([count(), count()]);
      await redis.rpush('log', require('node:crypto').randomUUID(), mode === 'readings' ? n : 'alive'); // report
      await sleep(200);
      await redis.set('cursor', n + 1);
    }
  },
  /** Stores a value before it responds, unless the value is unchanged. */
  notebook() {
    let last;
    serve((value) => {
      if (value !== last) require('node:fs').writeFileSync('note', (last = value));
    });
  },
  wallet(mode) {
    const redis = connectRedis();
    const script = "redis.call('sadd', KEYS[1], ARGV[1]) redis.call('set', KEYS[2], ARGV[2])";
    let receipts = 0;
    serve(async (id) => {
      const visits = Number(await redis.get('visits'));
      await sleep(50);
      await redis.set('visits', visits + 1);
      const balance = mode === 'increment' ? 0 : Number(await redis.get('balance')); // read
      await sleep(50);
      if (mode === 'increment') await redis.multi().sadd('deposits', id).incr('balance').exec(); // add
      if (mode === 'script') await redis.eval(script, 2, 'deposits', 'balance', id, balance + 1); // store
      const commands = [
        ['sadd', 'deposits', id],
        ['set', 'balance', balance + 1],
      ];
      if (mode === 'transaction') await redis.multi(commands).exec(); // store
      await fs.appendFile(`receipt-${++receipts}`, id); // receipt
    });
  },
  /** Each argument is a time in milliseconds and the id of a deposit. */
  depositor() {
    for (const [at, id] of args.map((one) => one.split(' ')))
      setTimeout(() => fetch(`http://app/${id}`, { method: 'POST' }), Number(at));
  },
  async tolerant(event, code) {
    const redis = connectRedis();
    process.on(event, () => code && setTimeout(() => process.exit(Number(code)), 50));
    setTimeout(() => Promise.reject(new Error('dropped')), 300); // reject
    await sleep(500);
    await redis.set('state', 'wrong'); // wrong
  },
};

void programs[name](...args);
