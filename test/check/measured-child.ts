/**
 * Checks one large history twice in a separate process, and prints the CPU time and the peak memory of the first check.
 */
import { writeSync } from 'node:fs';
import { peakMemory } from '../../bench/base/memory.ts';
import { checkRegister } from '../../sim/check/linearizability/linearizable-register.ts';
import { checkTransactions } from '../../sim/check/transactions/check-transactions.ts';
import { cpuTime, pace } from '../support/pace.ts';
import { LARGE, largeHistory } from './large-histories.ts';
import { randomHistory, type Shape } from './register-histories.ts';
import { largeTransactions } from './transaction-histories.ts';

const BUSY: Shape = {
  operations: 2_000,
  clients: 20,
  values: 5,
  reads: 50,
  cas: 10,
  indefinite: 2,
  failed: 0,
  wrong: 0,
  indefiniteAtMost: 14,
};

/** Generates a history and returns a function that checks it. */
function prepared(name: string): () => string {
  if (name === 'transactions') {
    const operations = largeTransactions(1, 100_000, 10);
    return () => checkTransactions(operations, 'strict serializable').status;
  }
  if (name === 'busy register') {
    const histories = Array.from({ length: 10 }, (_, seed) => randomHistory(seed, BUSY));
    return () => [...new Set(histories.map((operations) => checkRegister(operations).status))].join(' ');
  }
  const large = LARGE[name];
  if (large === undefined) throw new Error(`no history ${name}`);
  const operations = largeHistory(large, 200_000);
  return () => large.specification.decide(operations).status;
}

const check = prepared(process.argv[2] ?? '');
const begin = cpuTime();
const status = check();
const milliseconds = cpuTime() - begin;
const mebibytes = peakMemory();
const slower = pace();
const again = cpuTime();
check();
const best = Math.min(milliseconds, cpuTime() - again);
writeSync(1, JSON.stringify({ status, milliseconds, best, mebibytes, slower }));
