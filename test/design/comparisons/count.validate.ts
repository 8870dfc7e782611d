/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/comparisons` runs the full proof. */
import { testCount } from './count-property.ts';

testCount(Number(process.env['ORRERY_DESIGNS'] ?? 60));
