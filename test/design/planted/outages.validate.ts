/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/planted/outages` runs the full proof. */
import { testInjectedOutages } from './outage-properties.ts';

testInjectedOutages(Number(process.env['ORRERY_DESIGNS'] ?? 200));
