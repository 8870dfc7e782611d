/** A seeded sample. count.validate.ts runs more. */
import { testCount } from './count-property.ts';

testCount(3);
