import { testCoverage } from './coverage.ts';

testCoverage({ first: 20, count: 10, requests: 300 });
