/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/comparisons` runs the full proof. */
import { testLonger } from './longer-property.ts';

testLonger(Number(process.env['ORRERY_DESIGNS'] ?? 60));
