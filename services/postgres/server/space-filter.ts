/** Hides the results of the calls that check for disk space around a statement. */
import { fieldsOf, typeOf } from '../engine/wire.ts';
import { SPACE_FUNCTION } from '../sql/disk-space.ts';

/** In the extended protocol, the number of replies to `statementMessages` on each side of its RowDescription. */
const EXTENDED_REPLIES = 4;
/** In a simple query, a DataRow and a CommandComplete follow it. */
const SIMPLE_REPLIES = 2;

export class SpaceFilter {
  #remaining = 0;

  /** Returns whether to hide a message. It also removes from `output` what the client must not get. */
  hides(one: Buffer, output: Buffer[], isExtended: boolean): boolean {
    const type = typeOf(one);
    if (type === 'T' && one.indexOf(`${SPACE_FUNCTION}\0`) === 7) {
      if (isExtended) output.splice(-EXTENDED_REPLIES);
      this.#remaining = isExtended ? EXTENDED_REPLIES : SIMPLE_REPLIES;
      return true;
    }
    if (this.#remaining === 0 || !'DC3E'.includes(type)) return false;
    this.#remaining = type === 'E' ? 0 : this.#remaining - 1;
    // The statement has failed after all, so its completion and its rows are withdrawn.
    if (type === 'E' && fieldsOf(one)['C'] === '53100')
      output.length = output.slice(0, -1).findLastIndex((earlier) => typeOf(earlier) !== 'D') + 1;
    return type !== 'E';
  }
}
