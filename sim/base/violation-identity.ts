/** Identifies the way in which a check is violated, whatever the wording of its message. */
export interface ViolationIdentity {
  /** A stable kebab-case code, such as `two-leaders`. */
  readonly code: string;
  /** The values that distinguish violations with this code, such as `subject`, `data` or `key`. */
  readonly [field: string]: string | number | undefined;
}

/** The stable name of a hang. The simulator of a report needs no other, and so omits their table. */
export const NAME_OF_HANG = 'it did not end';
