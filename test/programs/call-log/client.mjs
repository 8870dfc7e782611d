import { setTimeout as sleep } from 'node:timers/promises';

await sleep(500);
for (let n = 0; n < 8; n++) {
  orrery.operation({ f: 'write', input: n }, async () =>
    (await fetch(`http://api/${n}`, { method: 'POST', body: 'x' })).text(),
  );
  if (n === 3) await sleep(500);
}
await fetch('http://echo/unrelated');
