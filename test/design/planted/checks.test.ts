/** A seeded sample of designs with planted defects. checks.validate.ts runs more. */
import { describe } from '@jest/globals';
import { testInjectedDefects } from './check-property.ts';

describe('injected defects @slow', () => testInjectedDefects(150));
