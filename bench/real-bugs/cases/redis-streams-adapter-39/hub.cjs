const { randomUUID } = require('node:crypto');
const { createAdapter } = require('@socket.io/redis-streams-adapter');
const Redis = require('ioredis');
const { Server } = require('socket.io');

const redis = new Redis('redis://store', { maxRetriesPerRequest: null });
redis.on('error', (error) => console.log(error.message));
const hub = new Server(80, {
  adapter: createAdapter(redis),
  connectionStateRecovery: {},
  serveClient: false,
  pingInterval: 2000,
  pingTimeout: 2000,
});

setInterval(() => hub.emit('headline', { id: randomUUID() }), 2500);
