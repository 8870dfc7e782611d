import { get } from 'node:http';
import pThrottle from 'p-throttle';

const LIMIT = 5;
const starts = [];

function checkRate() {
  starts.push({ wall: Date.now(), monotonic: performance.now() });
  if (starts.length <= LIMIT) return;
  const first = starts.shift();
  // Both clocks must agree, so that a jump of the wall clock is not blamed on the package. Timers are exact to 10 ms.
  const span = Math.max(Date.now() - first.wall, performance.now() - first.monotonic);
  if (span < 990) orrery.publish({ wrong: `${LIMIT + 1} calls started within ${Math.round(span)} ms` });
}

const throttle = pThrottle({ limit: LIMIT, interval: 1000, strict: true });
const download = throttle((page) => {
  checkRate();
  return new Promise((resolve, reject) => {
    const options = { signal: AbortSignal.timeout(2000) };
    get(`http://api/pages/${page}`, options, (response) => response.resume().on('close', resolve)).on('error', reject);
  });
});

for (let page = 1; ; page++)
  await orrery
    .operation({ f: 'download', input: page }, () => download(page))
    .catch((error) => console.log(error.message));
