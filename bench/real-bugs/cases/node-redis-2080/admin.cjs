const Redis = require('ioredis');

const log = (error) => console.log(error.message);
const store = new Redis('redis://store/1', { keepAlive: 5000 }).on('error', log);
setInterval(() => store.publish('gold', 100 + Math.random()).catch(log), 1000);
