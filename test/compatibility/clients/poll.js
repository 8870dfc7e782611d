/** Requests the URL in its argument at 1 s, 2.5 s and 4 s, and prints each response on one line. */
import { setTimeout as sleep } from 'node:timers/promises';

const [url, body] = process.argv.slice(2);
const request = body === undefined ? {} : { method: 'POST', body, headers: { 'content-type': 'application/json' } };

for (const at of [1000, 2500, 4000]) {
  await sleep(at - performance.now());
  try {
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(200) });
    console.log(response.status, (await response.text()).replaceAll('\n', ' '));
  } catch {
    console.log('failed');
  }
}
