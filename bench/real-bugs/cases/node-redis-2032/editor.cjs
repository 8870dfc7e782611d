const Redis = require('ioredis-5.3.1');

const log = (error) => console.log(error.message);
const store = new Redis('redis://store').on('error', log);
setInterval(() => store.publish('pages', `<p>${'some text '.repeat(50)}</p>`).catch(log), 500);
