import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, request } from 'undici';

const { CERT: cert, KEY: key } = process.env;

for (let i = 0; i < 5; i++) {
  await sleep(800);
  const dispatcher = new Agent({ connect: { cert, key } });
  const answer = request(`https://server/${i}`, { dispatcher }).then(({ body }) => body.text());
  console.log(await Promise.race([answer.catch(() => 'failed'), sleep(100, 'failed')]));
  await dispatcher.destroy();
}
