/** The largest number of checks in a policy. Records need this limit too, and they also run in the browser. */
export const maxChecks = 100;
