/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/planted/outages` runs the full proof. */
import { testPlantedOutages } from './outage-properties.ts';

testPlantedOutages(Number(process.env['ORRERY_DESIGNS'] ?? 200));
