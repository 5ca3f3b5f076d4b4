/** Stands for whatever has been dropped. */
export const gap = '***';
