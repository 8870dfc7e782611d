/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/comparisons` runs the full proof. */
import { testWrap } from './wrap-property.ts';

testWrap(Number(process.env['ORRERY_DESIGNS'] ?? 60));
