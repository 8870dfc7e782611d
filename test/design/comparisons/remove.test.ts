/** A seeded sample. remove.validate.ts runs more. */
import { testRemove } from './remove-property.ts';

testRemove(6);
