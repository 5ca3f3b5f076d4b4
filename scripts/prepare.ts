/** npm runs this before it packs the checkout: for `npm pack`, and for an installation from a path or a git URL. */
import { realpathSync } from 'node:fs';
import { requireBuild } from './build.ts';
import { fail, requirePackages, root } from './setup.ts';

const { env } = process;
const isGlobal = env['npm_config_global'] === 'true';
const isPacking = ['pack', 'publish'].includes(env['npm_command'] ?? '');
const isCalledInCheckout = `${realpathSync(env['INIT_CWD'] ?? root)}/`.startsWith(`${root}/`);
/** npm first installs the dependencies of its temporary clone of a git URL, and then runs this script again to pack it. */
const isPreparingClone = env['_PACOTE_NO_PREPARE_'] !== undefined;

if (isPreparingClone && isGlobal && env['npm_config_install_links'] !== 'true')
  fail('Add --install-links to this command. Without it, npm links to a temporary clone and then deletes the clone.');

// npm also runs this script for `npm ci`, `npm install` and `npx starling` in the checkout, which need no build.
if (isPacking || isGlobal || !isCalledInCheckout) {
  requirePackages();
  await requireBuild();
}
