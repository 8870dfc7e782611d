/** A cache with a hit rate also hits for keys whose value it does not know. Those reads say nothing about consistency. */
import { DECLINED, UNKNOWN_VALUE } from '../../models/base/component-request.ts';
import { withOperations, type Check } from '../../sim/index.ts';

/** Returns a check that ignores the reads for which a cache with a hit rate had no value. */
export const withoutUnknownReads = (check: Check): Check => ({
  ...check,
  begin: (view) =>
    check.begin(
      withOperations(view, (all) =>
        all.filter(({ f, output }) => output !== UNKNOWN_VALUE && !(f === 'read' && output === DECLINED)),
      ),
    ),
});
