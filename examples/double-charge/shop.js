/** Charges one purchase at a time, and retries if there is no response within 300 ms. */
import { setTimeout as sleep } from 'node:timers/promises';

const PURCHASES = 30;
const CHARGES = 'http://bank/charges';

async function fetchWithRetry(options) {
  for (;;) {
    try {
      const response = await fetch(CHARGES, { ...options, signal: AbortSignal.timeout(300) });
      if (response.ok) return await response.json();
    } catch (error) {
      console.log(`retrying: ${error.message}`);
    }
    await sleep(100);
  }
}

for (let purchase = 1; purchase <= PURCHASES; purchase++) {
  await fetchWithRetry({ method: 'POST', body: JSON.stringify({ purchase, amount: 10 }) });
  await sleep(100);
}
console.log(`${PURCHASES} purchases, ${(await fetchWithRetry({})).length} charges`);
