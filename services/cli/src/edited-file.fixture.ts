import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Returns the path of a file that lasts until the end of the test. */
export function fileWith(content: string | Buffer): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'starling-edit-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  fs.writeFileSync(join(folder, 'policy.yaml'), content);
  return join(folder, 'policy.yaml');
}
