import { describe } from '@jest/globals';
import { testInjectedOutages } from './outage-properties.ts';

describe('injected outages @slow', () => testInjectedOutages(30));
