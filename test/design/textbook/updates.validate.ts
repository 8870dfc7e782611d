/** Locks and versions hold on every seed, with timeouts, retries and crashes. */
import { expect, test } from '@jest/globals';
import { booking, STORES, updating } from './booking.ts';
import { simulate } from './yaml.ts';

const faults = `{ pause: api.1, at: 1500ms, for: 400ms }, { crash: api.2, at: 2s, for: 200ms },
  { clog: db -> api, at: 2400ms, for: 300ms }, { crash: db, at: 3s, for: 100ms }, { clog: api -> db, at: 4500ms, for: 300ms }`;

test.each([...STORES, 'kv store, deduplication: no'])('a %s loses only unprotected updates', (store) => {
  for (let seed = 1; seed <= 10; seed++) {
    const statuses = ['unprotected', 'lock', 'version'].map((how) => {
      const text = booking(store, updating(`${how}, timeout: 150ms, retries: 3`), { faults, duration: '6s', rate: 25 });
      return simulate(text, { seed: String(seed) }).status;
    });
    expect([seed, ...statuses]).toEqual([seed, 'violated', 'held', 'held']);
  }
});
