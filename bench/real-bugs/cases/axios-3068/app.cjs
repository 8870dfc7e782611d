const { Agent } = require('node:http');
const axios = require('axios');

const api = axios.create({ baseURL: 'http://api', timeout: 1000, httpAgent: new Agent({ keepAlive: true }) });
const log = (error) => console.log(error.message);

async function readPrice() {
  // Counts ticks instead of reading the clock, so that a stall of this process is not blamed on the request.
  let seconds = 0;
  const watchdog = setInterval(() => {
    if (++seconds === 5) orrery.publish({ wrong: 'a request outlasted its timeout of 1 s by 4 s' });
  }, 1000);
  try {
    return (await api.get('/price')).data;
  } finally {
    clearInterval(watchdog);
  }
}

setInterval(() => orrery.operation({ f: 'read' }, readPrice).catch(log), 1000);
