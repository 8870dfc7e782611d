/** Reports whose code is running, so that a timeout can tell a slow run from code that never yields. */

/** `handler` is the scenario's own code. `start-up` and `callback` are a program's. `simulator` includes services. */
export type Activity = 'simulator' | 'handler' | 'start-up' | 'callback';

export interface ActivityListener {
  begins(activity: Activity): void;
}

/** The listener of each run, by its world. */
export const activityListeners: WeakMap<object, ActivityListener> = new WeakMap();
