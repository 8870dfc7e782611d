/** A seeded sample. longer.validate.ts runs more. */
import { testLonger } from './longer-property.ts';

testLonger(3);
