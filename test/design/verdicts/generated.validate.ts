/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/verdicts/generated` runs the full proof. */
import { testGeneratedDesigns } from './design-properties.ts';
import { testOpenNetworks } from './open-networks.ts';

const designs = Number(process.env['ORRERY_DESIGNS'] ?? 60);

testGeneratedDesigns(designs);
testOpenNetworks(designs);
