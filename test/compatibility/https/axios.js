import { setTimeout as sleep } from 'node:timers/promises';
import axios from 'axios';

for (let i = 0; i < 5; i++) {
  await sleep(800);
  const request = axios.get(`https://server/${i}`, { timeout: 100 });
  console.log(await request.then(({ data }) => data).catch(() => 'failed'));
}
