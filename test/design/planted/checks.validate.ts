/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/planted/checks` runs the full proof. */
import { testInjectedDefects } from './check-property.ts';

testInjectedDefects(Number(process.env['ORRERY_DESIGNS'] ?? 600));
