/** Requests `URL` with fetch and with https at each of the `SECONDS`, and prints the results. */
import { once } from 'node:events';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { URL = 'https://api/', SECONDS = '0' } = process.env;

for (const second of SECONDS.split(' ')) {
  await sleep(Math.max(10, second * 1000 - performance.now()));
  const fetched = await fetch(URL).then(
    (response) => response.text(),
    (error) => error.cause.code,
  );
  const got = await once(https.get(URL), 'response').then(
    ([response]) => text(response),
    (error) => error.code,
  );
  console.log(fetched, got);
}
