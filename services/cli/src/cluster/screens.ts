/** The texts with which a local cluster guides its user. Each command is whole, and has a line of its own. */
import { commandName } from '../installation.ts';
import type { ShopService } from '../monitor/demo/demo-shop.ts';

/** Returns a sentence and the commands below it. `commands` lack the name of the program. */
export function describeCommands(lead: string, ...commands: readonly string[]): string {
  return `${lead}\n\n${commands.map((command) => `    ${commandName()} ${command}\n`).join('')}`;
}

export function describeWelcome(url: string, shop: readonly ShopService[]): string {
  const services = shop.map(({ name, node }) => (node === null ? name : `${name} on ${node}`));
  return [
    `\nOpen ${url}`,
    ...(shop.length === 0 ? [] : [`The shop runs as ${services.join(', ')}.`]),
    'The messages of the nodes appear in this terminal. Ctrl+C stops the cluster.',
    describeCommands('To look around, run these commands in a second terminal:', 'status', 'help'),
    'The nodes now learn what is usual. In less than a minute, you can break something.',
  ].join('\n');
}

/** Returns the command that breaks the shop. Only a node that watches the database can explain a hang. */
export function faultOfShop(shop: readonly ShopService[]): string | null {
  if (shop.length === 0) return null;
  return shop.some(({ node }) => node === null) ? 'demo kill database' : 'demo hang database';
}

export function describeInvitation(shop: readonly ShopService[], lastNode: string): string {
  const fault = faultOfShop(shop);
  return [
    '\nThe nodes are ready.',
    ...(fault === null ? [] : [describeCommands('To break the shop, run this in a second terminal:', fault)]),
    describeCommands('To lose a machine, run this in a second terminal:', `demo kill ${lastNode}`),
  ].join('\n');
}
