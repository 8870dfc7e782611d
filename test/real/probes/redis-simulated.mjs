/** Observes every case in the simulation, where a fault causes the event of phase N at N × 4 s. */
import { setTimeout as sleep } from 'node:timers/promises';
import { CASES, observe } from './redis-cases.mjs';

const awaitFault = (_, phase) => sleep(phase * 4000 + 1000 - performance.now());
await Promise.all(Object.keys(CASES).map((name, i) => observe(name, { host: `cache${i}`, port: 6379 }, awaitFault)));
