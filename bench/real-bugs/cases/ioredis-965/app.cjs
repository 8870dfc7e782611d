const Redis = require('ioredis');

const store = new Redis('redis://store').on('error', (error) => console.log(error.message));
const countHit = () => store.multi().incr('hits').expire('hits', 60).exec();

function report({ message }) {
  if (message.includes('without MULTI')) orrery.publish({ wrong: message });
  else console.log(message);
}
setInterval(() => orrery.operation({ f: 'hit' }, countHit).catch(report), 500);
