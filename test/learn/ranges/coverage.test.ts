import { describe } from '@jest/globals';
import { testCoverage } from './coverage.ts';

describe('learned ranges @slow @long', () => testCoverage({ first: 20, count: 10, requests: 300 }));
