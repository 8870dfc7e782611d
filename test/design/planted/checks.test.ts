/** A seeded sample of designs with planted defects. checks.validate.ts runs more. */
import { testPlantedDefects } from './check-property.ts';

testPlantedDefects(150);
