/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/planted/option-laws` runs the full proof. */
import { testOptionLaws } from './option-laws.ts';

testOptionLaws(Number(process.env['ORRERY_DESIGNS'] ?? 200));
