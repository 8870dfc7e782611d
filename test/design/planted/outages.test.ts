import { testPlantedOutages } from './outage-properties.ts';

testPlantedOutages(30);
