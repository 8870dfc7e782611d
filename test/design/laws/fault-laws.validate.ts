/** `ORRERY_DESIGNS=2000 npm run validate -- fault-laws` runs the full proof. */
import { testFaultLaws } from './fault-laws.ts';

testFaultLaws(Number(process.env['ORRERY_DESIGNS'] ?? 200));
