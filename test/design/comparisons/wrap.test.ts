/** A seeded sample. wrap.validate.ts runs more. */
import { testWrap } from './wrap-property.ts';

testWrap(3);
