/** A ShareDB server that keeps its documents in Redis, and accepts WebSocket clients. */
const { Duplex } = require('node:stream');
const { callbackify } = require('node:util');
const Redis = require('ioredis');
const ShareDB = require('sharedb');
const { WebSocketServer } = require('ws');

const COMMIT = `
  if redis.call('llen', KEYS[2]) + 1 ~= tonumber(ARGV[1]) then return 0 end
  redis.call('set', KEYS[1], ARGV[2])
  return redis.call('rpush', KEYS[2], ARGV[3])`;
const log = (error) => console.log(error.message);
const redis = new Redis('redis://store', { maxRetriesPerRequest: null }).on('error', log);

const db = Object.assign(new ShareDB.DB(), {
  commit: callbackify(async (_collection, id, op, snapshot) => {
    const values = [snapshot.v, JSON.stringify(snapshot), JSON.stringify(op)];
    return (await redis.eval(COMMIT, 2, id, `${id}:ops`, ...values)) > 0;
  }),
  getSnapshot: callbackify(async (_collection, id) => JSON.parse(await redis.get(id)) ?? { id, v: 0, type: null }),
  getOps: callbackify(async (_collection, id, from, to) => {
    const ops = await redis.lrange(`${id}:ops`, from, -1);
    return ops.map((op) => JSON.parse(op)).filter(({ v }) => v < (to ?? Infinity));
  }),
});
const backend = new ShareDB({ db });

new WebSocketServer({ port: 80 }).on('connection', (socket) => {
  const write = (message, _encoding, done) => {
    socket.send(JSON.stringify(message));
    done();
  };
  const stream = new Duplex({ objectMode: true, read() {}, write });
  socket.on('message', (text) => stream.push(JSON.parse(text)));
  socket.on('error', log).on('close', () => stream.push(null));
  backend.listen(stream);
});

module.exports = backend;
