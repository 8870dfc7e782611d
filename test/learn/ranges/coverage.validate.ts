/** `ORRERY_SYSTEMS=100 npm run validate -- test/learn/ranges` runs a larger sample. */
import { testCoverage } from './coverage.ts';

testCoverage({
  first: Number(process.env['ORRERY_FIRST_SYSTEM'] ?? 1001),
  // Fewer than a third have queues, and the median width of their ranges needs more than a few.
  count: Number(process.env['ORRERY_SYSTEMS'] ?? 60),
  requests: 2000,
  report: (text) => process.stderr.write(`${text}\n`),
});
