/** Formats a count with its noun: `1 epoch`, `2 epochs`. */
export const plural = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;
