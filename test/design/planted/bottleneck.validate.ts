/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/planted/bottleneck` runs the full proof. */
import { testPlantedBottlenecks } from './bottleneck-property.ts';

testPlantedBottlenecks(Number(process.env['ORRERY_DESIGNS'] ?? 160));
