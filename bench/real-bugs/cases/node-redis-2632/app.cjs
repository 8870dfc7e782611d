const { createClient } = require('@redis/client');

const log = (error) => console.log(error.message);
const store = createClient({ url: 'redis://proxy/1' }).on('error', log);
store.connect().catch(log);

setInterval(() => orrery.operation({ f: 'heartbeat' }, () => store.set('seen', Date.now())).catch(log), 1000);
