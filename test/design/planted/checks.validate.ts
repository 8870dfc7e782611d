/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/planted/checks` runs the full proof. */
import { testPlantedDefects } from './check-property.ts';

testPlantedDefects(Number(process.env['ORRERY_DESIGNS'] ?? 600));
