#!/usr/bin/env node
/** `starling-gateway`: checks what is needed to load the program, then runs it. */
import { requireOpenFiles } from '@starling/runtime/open-files';

/** Enough for the modules, the pages and the connections to nodes. */
const minOpenFiles = 256;

requireOpenFiles(minOpenFiles, 78);
void import('./run.ts');
