const { request } = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');

const log = (error) => console.log(error.message);

const order = (id) =>
  new Promise((resolve, reject) => {
    const options = { method: 'PUT', signal: AbortSignal.timeout(2000) };
    request(`http://server/orders/${id}`, options, (response) => {
      response.resume();
      if (response.statusCode === 200) resolve();
      else reject(new Error(`status ${response.statusCode}`));
    })
      .on('error', reject)
      .end();
  });

async function shop(user) {
  for (let number = 1; ; number++) {
    await sleep(Math.random() * 2000);
    await orrery.operation({ f: 'order' }, () => order(`${user}-${number}`)).catch(log);
  }
}

for (const user of ['ann', 'bob', 'cat', 'dan']) shop(user);
