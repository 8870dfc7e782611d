/**
 * Assertions for the code of a program, an async node or an actor. They never throw, and do nothing outside a simulation.
 *
 * @module orrery/assert
 */

const host = globalThis as {
  readonly orrery?: { assert?(kind: string, condition: unknown, message: string, details?: unknown): void };
};

/** Asserts that `condition` is truthy on every call. The constant `message` names the check, and a violation shows `details`. */
export function always(condition: unknown, message: string, details?: unknown): void {
  host.orrery?.assert?.('always', condition, message, details);
}

/** Asserts that `condition` is truthy at least once in a search, which aims faults at that moment. */
export function sometimes(condition: unknown, message: string): void {
  host.orrery?.assert?.('sometimes', condition, message);
}

/** Asserts that this line never runs. The constant `message` names the check, and a violation shows `details`. */
export function unreachable(message: string, details?: unknown): void {
  host.orrery?.assert?.('unreachable', false, message, details);
}
