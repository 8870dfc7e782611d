/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/comparisons` runs the full proof. */
import { testRemove } from './remove-property.ts';

testRemove(Number(process.env['ORRERY_DESIGNS'] ?? 60));
