/** A seeded sample of designs with planted defects. checks.validate.ts runs more. */
import { testInjectedDefects } from './check-property.ts';

testInjectedDefects(150);
