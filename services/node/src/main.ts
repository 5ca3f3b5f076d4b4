/** `starling-node`: checks what is needed to load the program, then runs it. */
import { requireOpenFiles } from '@starling/runtime/open-files';

/** Enough for the modules, the API, the metrics port and the files that are measured. Peers share one socket. */
const minOpenFiles = 256;

requireOpenFiles(minOpenFiles, 78);
void import('./run.ts');
