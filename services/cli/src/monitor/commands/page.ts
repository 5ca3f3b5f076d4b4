/** `starling page`: changes the address that the links in messages lead to. */
import { defineCommand } from '../../command.ts';
import { gatewayFlags } from '../../gateway-client.ts';
import { changeHosts, describeUnchanged, sshUserFlag } from '../../hosts/host-change.ts';
import { OperatorFolder, operatorFlags } from '../../hosts/operator-folder.ts';
import { isLoopbackUrl, isServedDirectly, pageUrlVariable, readPageFlag } from '../../hosts/page-address.ts';
import { announcePage } from '../hosts/page-entry.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const pageCommand = defineCommand({
  name: 'page',
  group: 'Messages',
  summary: 'change the address of the web UI in the messages of all senders',
  details:
    'The operator key signs the address, and all nodes learn it. Through ssh, hosts with --page are set to accept it, and restart. The exit code is 3 if a host lacks the change.',
  examples: ['page https://monitor.example.org/', 'page http://192.168.1.10:8080'],
  arguments: { address: { help: 'the address at which people open the web UI', required: true } },
  flags: { ...sshUserFlag, ...gatewayFlags, ...operatorFlags, ...jsonFlag },
  async run({ address, 'ssh-user': sshUser, url, from, dir, json }): Promise<number> {
    const folder = new OperatorFolder(dir);
    const network = folder.network();
    const pageUrl = readPageFlag(address, 'The address of the web UI');
    await announcePage(await MonitorClient.openAsOperator({ url, from, dir }), folder, pageUrl);
    folder.saveNetwork({ ...network, settings: { ...network.settings, [pageUrlVariable]: pageUrl } });
    const pageHosts = folder.admittedHosts(Date.now()).filter(({ pageKey }) => pageKey !== null);
    const outcome = await changeHosts(pageHosts, { cluster: network.cluster, pageUrl }, sshUser);
    const lines = [
      `Messages now link to ${pageUrl}`,
      describeRoute(pageUrl),
      ...describeUnchanged(outcome, 'invite such a host again with --page, so that its gateway accepts the address'),
    ];
    printResult(json, { url: pageUrl, ...outcome }, `${lines.join('\n')}\n`);
    return outcome.unchanged.length === 0 ? commandExitCodes.done : commandExitCodes.unhealthy;
  },
});

function describeRoute(pageUrl: string): string {
  if (isServedDirectly(pageUrl))
    return 'That address has no TLS, so use it only in a private network. A gateway whose gateway.env has STARLING_GATEWAY_LISTEN keeps that address.';
  if (isLoopbackUrl(pageUrl))
    return 'A gateway that listened on all addresses now listens only on the loopback address. Reach it with "ssh -L".';
  return 'Point a reverse proxy or a tunnel at the gateway of a host with --page. A port that is open without TLS stays open: to close it, delete STARLING_GATEWAY_LISTEN from gateway.env, and restart the gateway.';
}
