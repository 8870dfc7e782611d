import { testInjectedOutages } from './outage-properties.ts';

testInjectedOutages(30);
