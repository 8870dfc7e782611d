/** Gives a worker the stack of Node's main thread, 984 KB, so that recursion has one limit. Node reserves 192 KB more. */
export const THREAD_STACK: { readonly stackSizeMb: number } = { stackSizeMb: (984 + 192) / 1_024 };
