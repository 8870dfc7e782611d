const Redis = require('ioredis');

const store = new Redis({
  name: 'mymaster',
  // The default of 60 s is longer than the run.
  sentinelReconnectStrategy: () => 500,
  sentinels: ['store-sentinel-1', 'store-sentinel-2', 'store-sentinel-3'].map((host) => ({ host, port: 26379 })),
});
const log = (error) => console.log(error.message);
store.on('error', log);
// This avoids a different bug: the client ends permanently if a failover is announced while it reconnects.
store.on('end', () => store.connect().catch(log));

setInterval(() => orrery.operation({ f: 'heartbeat' }, () => store.set('seen', Date.now())).catch(log), 1000);
