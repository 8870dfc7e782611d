/** A seeded sample of the laws of faults. fault-laws.validate.ts runs more. */
import { describe } from '@jest/globals';
import { testFaultLaws } from './fault-laws.ts';

describe('generated designs @slow', () => testFaultLaws(16));
