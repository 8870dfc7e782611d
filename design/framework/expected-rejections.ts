/** Expected rejections are valid responses, but `recovery` also looks at the requests without them. */
import { isSet } from '../core/field.ts';
import { EXPECTED } from './call-fields.ts';
import type { Topology } from './site.ts';

export const hasExpectedRejections = ({ components }: Topology): boolean =>
  [...components.values()].some((one) => one.calls.some((call) => isSet(call, EXPECTED)));
