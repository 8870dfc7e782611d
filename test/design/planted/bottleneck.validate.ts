/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/planted/bottleneck` runs the full proof. */
import { testInjectedBottlenecks } from './bottleneck-property.ts';

testInjectedBottlenecks(Number(process.env['ORRERY_DESIGNS'] ?? 160));
